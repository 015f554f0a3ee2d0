import { describeProducersApi } from '../../protocol/generated/describe-producers.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { partitionsOf } from '../partitions/open-producers.ts';
import { groupByLeader, groupByTopic } from '../partitions/partition-offsets.ts';

/** Returns the topics in which a producer has ended a transaction, as far back as the leaders remember producers. */
export async function transactionalTopics(client: KafkaClient, names: readonly string[]): Promise<string[]> {
  if (names.length === 0) return [];
  const byLeader = await groupByLeader(client, await partitionsOf(client, names), (_, error) => {
    throw error;
  });
  const found = new Set<string>();
  for (const [leader, led] of byLeader) {
    const topics = [...groupByTopic(led)].map(([name, partitionIndexes]) => ({ name, partitionIndexes }));
    for (const { name, partitions } of (await (await client.broker(leader)).ask(describeProducersApi, { topics }))
      .topics)
      for (const { errorCode, activeProducers } of partitions) {
        if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, undefined, name);
        if (activeProducers.some(({ coordinatorEpoch }) => coordinatorEpoch >= 0)) found.add(name);
      }
  }
  return names.filter((name) => found.has(name));
}
