import { sleep } from '../../base/index.ts';
import { isConnectionError, type KafkaClient } from '../../client/index.ts';
import type { MetadataResponse } from '../../protocol/index.ts';
import { securityOf } from '../connection/command-config.ts';
import { withKafka } from '../connection/with-kafka.ts';
import { CommandError, explain } from '../failure.ts';
import { terminal } from '../output/terminal.ts';
import type { Flags } from './flags.ts';

/** default.api.timeout.ms of Kafka's admin client. Init steps rely on it to wait for a broker that still starts. */
const ADMIN_WAIT_MS = 60_000;
const POLL_MS = 250;

export interface Target {
  readonly bootstrap: string;
  /** A client's properties, for TLS and SASL. */
  readonly file?: string | undefined;
  readonly waitMs: number;
  readonly brokersMin?: number;
}

export function kafkaTarget(flags: Flags, waitMs = ADMIN_WAIT_MS): Target {
  return { bootstrap: flags.required('bootstrap-server'), file: flags.text('command-config'), waitMs };
}

/** Waits for the brokers, runs `work`, and prints the lines that it returns. Throws CommandError if either fails. */
export async function withBrokers(
  target: Target,
  work: (client: KafkaClient, cluster: MetadataResponse) => readonly string[] | Promise<readonly string[]>,
): Promise<void> {
  const { bootstrap, file } = target;
  const security = await securityOf(file, undefined);
  await withKafka({ bootstrap, security, output: 'table' }, async (client) => {
    try {
      for (const line of await work(client, await awaitBrokers(client, target))) terminal().stdout.write(`${line}\n`);
    } catch (error) {
      // The stand-ins have other flags than the one that the explanation suggests.
      throw new CommandError(explain(error, bootstrap, security).replace(/ Choose another with .*/, ''));
    }
  });
}

export async function awaitBrokers(
  client: KafkaClient,
  { waitMs, brokersMin = 1 }: Pick<Target, 'waitMs' | 'brokersMin'>,
): Promise<MetadataResponse> {
  const endMs = client.clock.monotonicMs() + waitMs;
  for (;;) {
    try {
      const cluster = await client.metadata([]);
      if (cluster.brokers.length >= brokersMin) return cluster;
      throw new CommandError(`Expected ${brokersMin} brokers but found only ${cluster.brokers.length}.`);
    } catch (error) {
      const isPassing = error instanceof CommandError || isConnectionError(error);
      if (!isPassing || client.clock.monotonicMs() >= endMs) throw error;
    }
    await sleep(client.clock, POLL_MS);
  }
}
