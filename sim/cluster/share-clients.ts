import { listOffsetsApi } from '../../src/protocol/generated/list-offsets.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { NoAnswer } from '../client/broker-connection.ts';
import type { ClusterHistory } from '../client/history.ts';
import type { KafkaClient } from '../client/kafka-client.ts';
import { ShareConsumer } from '../client/share-consumer.ts';
import { EVENTS } from '../client/topic-names.ts';
import { SeededRandom } from '../world/random.ts';
import type { MakeActor } from './actor.ts';
import type { ClusterPlan } from './cluster-plan.ts';

const LIST_VERSION = 7;
const LATEST_TIMESTAMP = -1;
const GROUP = 'workers';

/** The consumers of the share group of a run, by name. */
export function makeShareClients({ load }: ClusterPlan, history: ClusterHistory): [string, MakeActor][] {
  return Array.from({ length: load.shareConsumers ?? 0 }, (_, at) => [
    `share consumer ${at + 1}`,
    (client, random) =>
      new ShareConsumer(client, history, random, {
        group: GROUP,
        topic: EVENTS,
        maxWaitMs: random.pick([50, 500]),
        recordsMax: random.pick([1, 10, 500]),
        releasePermille: random.pick([0, 50]),
        forgetPermille: random.pick([0, 50]),
        backoffMs: load.shareBackoffMs ?? 0,
      }),
  ]);
}

/** Consumes what the share group has left, until every record was accepted. Does not return before. */
export async function verifyShares(client: KafkaClient, history: ClusterHistory): Promise<void> {
  const consumer = new ShareConsumer(client, history, new SeededRandom(1), {
    group: GROUP,
    topic: EVENTS,
    maxWaitMs: 50,
    recordsMax: 500,
    releasePermille: 0,
    forgetPermille: 0,
    backoffMs: 0,
  });
  await consumer.join();
  const topic = client.topic(EVENTS)!;
  for (const partition of topic.partitions.keys()) {
    const records = history.partition(topic, partition);
    for (;;) {
      const end = await endOf(client, EVENTS, partition);
      const share = history.share(GROUP, topic, partition);
      if (end !== undefined && share.missing(records.deletedTo, end) === undefined) break;
      await consumer.poll();
      await client.sleep(50);
    }
  }
}

async function endOf(client: KafkaClient, topic: string, partition: number): Promise<number | undefined> {
  const { leaderId } = client.partition(topic, partition);
  if (leaderId < 0) return undefined;
  const partitions = [{ partitionIndex: partition, timestamp: LATEST_TIMESTAMP }];
  const request = { replicaId: -1, isolationLevel: 0, topics: [{ name: topic, partitions }] };
  try {
    const answer = await client.call(leaderId, listOffsetsApi, LIST_VERSION, request);
    const found = answer.topics[0]!.partitions[0]!;
    return found.errorCode === ErrorCode.NONE ? found.offset : undefined;
  } catch (error) {
    if (!(error instanceof NoAnswer)) throw error;
    return undefined;
  }
}
