import { UsageError } from '../failure.ts';
import { note } from '../output/output.ts';
import { cub } from './cub.ts';
import { kafkaBrokerApiVersions, kafkaCluster } from './kafka-brokers.ts';
import { kafkaTopics } from './kafka-topics.ts';
import { nc } from './nc.ts';
import { rpk } from './rpk.ts';

/** Each returns its exit code, or throws an error with a message for the user. */
const STAND_INS: ReadonlyMap<string, (args: readonly string[]) => Promise<number>> = new Map([
  ['cub', cub],
  ['kafka-broker-api-versions', kafkaBrokerApiVersions],
  ['kafka-cluster', kafkaCluster],
  ['kafka-topics', kafkaTopics],
  ['nc', nc],
  ['rpk', rpk],
]);

/**
 * Runs the stand-in for a tool that health checks and init steps expect in a container image of Kafka. Scripts depend
 * on standard output and the exit code, so these follow the tool. Standard error has our own explanations.
 */
export async function runStandIn([name = '', ...args]: readonly string[]): Promise<number> {
  try {
    const standIn = STAND_INS.get(name);
    if (standIn === undefined) throw new UsageError(`there are only ${[...STAND_INS.keys()].join(', ')}`);
    return await standIn(args);
  } catch (error) {
    note(`${name} (Chronik's stand-in): ${(error as Error).message}`);
    return name === 'cub' && error instanceof UsageError ? 2 : 1;
  }
}
