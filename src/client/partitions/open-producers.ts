import { describeProducersApi } from '../../protocol/generated/describe-producers.ts';
import { writeTxnMarkersApi } from '../../protocol/generated/write-txn-markers.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { describeSettings, ResourceType } from '../admin/resource-settings.ts';
import { transactionState } from '../admin/transactions.ts';
import { ExplainedError, KafkaError } from '../errors.ts';
import { byTopicAndPartition } from '../groups/group-state.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { existingTopics, groupByLeader, groupByTopic, type TopicPartition } from './partition-offsets.ts';

const LINK_SOURCE = 'link.source';

/** A producer with an open transaction in a partition. */
export interface OpenProducer extends TopicPartition {
  readonly startOffset: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** -1: the partition has no marker of this producer yet. */
  readonly coordinatorEpoch: number;
  readonly lastWriteMs: number;
}

/** The open transactions of partitions, the oldest of each partition first. */
export function openProducers(client: KafkaClient, partitions: readonly TopicPartition[]): Promise<OpenProducer[]> {
  return client.retry(async () => {
    const byLeader = await groupByLeader(client, partitions, ({ topic, partition }, { code }) => {
      throw new KafkaError(code, undefined, `${topic}-${partition}`);
    });
    const answers = await Promise.all(
      [...byLeader].map(async ([leader, led]) => {
        const topics = [...groupByTopic(led)].map(([name, partitionIndexes]) => ({ name, partitionIndexes }));
        return (await client.broker(leader)).ask(describeProducersApi, { topics });
      }),
    );
    const found = answers.flatMap(({ topics }) =>
      topics.flatMap(({ name: topic, partitions: answered }) =>
        answered.flatMap(({ partitionIndex: partition, errorCode, errorMessage, activeProducers }) => {
          if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, errorMessage, `${topic}-${partition}`);
          return activeProducers
            .filter(({ currentTxnStartOffset }) => currentTxnStartOffset >= 0)
            .map(({ producerId, producerEpoch, coordinatorEpoch, lastTimestamp, currentTxnStartOffset }) => ({
              topic,
              partition,
              startOffset: currentTxnStartOffset,
              producerId,
              producerEpoch,
              coordinatorEpoch,
              lastWriteMs: lastTimestamp,
            }));
        }),
      ),
    );
    return found.sort((a, b) => byTopicAndPartition(a, b) || a.startOffset - b.startOffset);
  });
}

/** Whether the coordinator has this partition in an open transaction of the producer, which it will end. */
export async function isCoordinated(
  client: KafkaClient,
  transactionalId: string,
  producer: OpenProducer,
): Promise<boolean> {
  const transaction = await transactionState(client, transactionalId);
  if (transaction === undefined || transaction.producerId !== producer.producerId) return false;
  return transaction.partitions.some(
    ({ topic, partition }) => topic === producer.topic && partition === producer.partition,
  );
}

/** Leaves out the transactions of mirrors, which their link ends, unless the client may not read the topic's settings. */
export async function withoutMirrors<Open extends TopicPartition>(
  client: KafkaClient,
  open: readonly Open[],
): Promise<Open[]> {
  const mirrors = new Set<string>();
  for (const topic of new Set(open.map((each) => each.topic))) {
    const resource = { resourceType: ResourceType.Topic, resourceName: topic };
    const [settings] = await describeSettings(client, [resource], [LINK_SOURCE]).catch((error: unknown) => {
      if (error instanceof KafkaError && error.is(ErrorCode.TOPIC_AUTHORIZATION_FAILED)) return [];
      throw error;
    });
    if (settings?.some(({ name, value }) => name === LINK_SOURCE && (value ?? '') !== '')) mirrors.add(topic);
  }
  return open.filter(({ topic }) => !mirrors.has(topic));
}

/** Aborts a hanging transaction in one partition by writing the marker that its coordinator will not send. */
export function abortInPartition(client: KafkaClient, producer: OpenProducer): Promise<void> {
  const { topic, partition, producerId, producerEpoch, coordinatorEpoch } = producer;
  const topics = [{ name: topic, partitionIndexes: [partition] }];
  const marker = { producerId, producerEpoch, transactionResult: false, topics };
  return client.retry(async () => {
    const leaders = await groupByLeader(client, [producer], (_, error) => {
      throw error;
    });
    const leader = await client.broker([...leaders.keys()][0]!);
    // A producer that never ended a transaction here has no coordinator epoch yet; 0 is not newer than any.
    const markers = [{ ...marker, coordinatorEpoch: Math.max(0, coordinatorEpoch) }];
    const answer = await leader.ask(writeTxnMarkersApi, { markers });
    const { errorCode } = answer.markers[0]!.topics[0]!.partitions[0]!;
    if (errorCode === ErrorCode.POLICY_VIOLATION)
      throw new ExplainedError(
        errorCode,
        `${topic}-${partition} is a read-only copy: its link or restore ends the transaction, with the outcome that it has at the source`,
      );
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, undefined, `${topic}-${partition}`);
  });
}

/** Every partition of topics that must exist. */
export async function partitionsOf(client: KafkaClient, names: readonly string[]): Promise<TopicPartition[]> {
  const topics = await existingTopics(client, names);
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex: partition }) => ({ topic: name ?? '', partition })),
  );
}
