import { UsageError } from '../failure.ts';
import { Flags, numberOf } from './flags.ts';
import { withBrokers } from './with-brokers.ts';

const OPTIONS = {
  bootstrap_broker_list: { type: 'string', short: 'b' },
  config: { type: 'string', short: 'c' },
} as const;
const USAGE = 'Use cub kafka-ready -b BROKER:PORT [-c FILE] BROKERS SECONDS.';

/** Stands in for the command kafka-ready of Confluent's utility belt. */
export async function cub([command = '', ...args]: readonly string[]): Promise<number> {
  if (command !== 'kafka-ready') throw new UsageError(`"${command}" is not supported. ${USAGE}`);
  const flags = new Flags(args, OPTIONS, USAGE);
  if (flags.words.length !== 2) throw new UsageError(`two numbers are needed. ${USAGE}`);
  const target = {
    bootstrap: flags.required('bootstrap_broker_list'),
    file: flags.text('config'),
    brokersMin: numberOf(flags.words[0], 'the number of brokers', 0),
    waitMs: numberOf(flags.words[1], 'the timeout', 0) * 1000,
  };
  await withBrokers(target, () => []);
  return 0;
}
