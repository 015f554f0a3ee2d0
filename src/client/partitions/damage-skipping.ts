import { type SkipDamageResponse, skipDamageApi } from '../../protocol/generated/skip-damage.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { KafkaConnection } from '../connection/broker-connection.ts';
import { ExplainedError, KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { groupByLeader, type TopicPartition } from './partition-offsets.ts';

/** The leader may read the whole partition, and copies each damaged segment. */
const TIMEOUT_MS = 6 * 3_600_000;

export interface LostOffsets extends TopicPartition {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly offsets: number;
}

export interface DamageAnswer {
  readonly lost: readonly LostOffsets[];
  readonly isCompacted: boolean;
  /** Why the leader did not finish. */
  readonly error: KafkaError | undefined;
}

/** The offsets that `skipDamage` would give up. */
export function findDamage(client: KafkaClient, partition: TopicPartition): Promise<DamageAnswer> {
  return client.retry(async () => {
    const answer = await ask(await leaderOf(client, partition), partition, true);
    if (answer.error !== undefined) throw answer.error;
    return answer;
  });
}

/** Never repeats the request: a second response would not name what the first has given up. */
export async function skipDamage(client: KafkaClient, partition: TopicPartition): Promise<DamageAnswer> {
  return await ask(await client.retry(() => leaderOf(client, partition)), partition, false);
}

async function leaderOf(client: KafkaClient, partition: TopicPartition): Promise<KafkaConnection> {
  const leaders = await groupByLeader(client, [partition], (_, error) => {
    throw error;
  });
  const leader = await client.broker([...leaders.keys()][0]!);
  if (leader.versionOf(skipDamageApi) !== undefined) return leader;
  const message = `${leader.address} cannot skip damaged records: only Chronik can, from release 0.5 on`;
  throw new ExplainedError(ErrorCode.UNSUPPORTED_VERSION, message);
}

async function ask(leader: KafkaConnection, where: TopicPartition, validateOnly: boolean): Promise<DamageAnswer> {
  const { topic, partition } = where;
  const response: SkipDamageResponse = await leader.ask(
    skipDamageApi,
    { topic, partition, validateOnly },
    0,
    TIMEOUT_MS,
  );
  const { errorCode, errorMessage, isCompacted, ranges } = response;
  const lost = ranges.map(({ firstOffset, lastOffset }) => {
    return { topic, partition, firstOffset, lastOffset, offsets: lastOffset + 1 - firstOffset };
  });
  const error =
    errorCode === ErrorCode.NONE ? undefined : new KafkaError(errorCode, errorMessage, `${topic}-${partition}`);
  return { lost, isCompacted, error };
}
