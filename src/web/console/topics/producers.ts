import { counted } from '../../../base/index.ts';
import { groupByLeader, type KafkaClient } from '../../../client/index.ts';
import { describeProducersApi } from '../../../protocol/generated/describe-producers.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { TopicSnapshot } from '../snapshot/index.ts';

/** Maximum producers shown. A broker may remember a producer for a week, so a topic can have many. */
const SHOWN_MAX = 2_000;

/** The idempotent and transactional producers that the leaders of a topic remember, the latest first. */
export async function producersOf(client: KafkaClient, { name, partitions }: TopicSnapshot) {
  const asked = partitions.map(({ partition }) => ({ topic: name, partition }));
  const byLeader = await groupByLeader(client, asked, () => {});
  const answers = await Promise.all(
    [...byLeader].map(async ([leader, led]) => {
      const request = { topics: [{ name, partitionIndexes: led.map(({ partition }) => partition) }] };
      return (await client.broker(leader)).ask(describeProducersApi, request);
    }),
  );
  const answered = answers.flatMap(({ topics }) => topics.flatMap((topic) => topic.partitions));
  const found = answered
    .flatMap(({ partitionIndex, activeProducers }) =>
      activeProducers.map((producer) => ({
        partition: partitionIndex,
        // A string, because ids can exceed 2^53.
        producerId: String(producer.producerId),
        epoch: producer.producerEpoch,
        lastSequence: producer.lastSequence,
        lastTimestampMs: producer.lastTimestamp,
        /** First offset of the producer's open transaction; null without one. */
        transactionStartOffset: producer.currentTxnStartOffset < 0 ? null : producer.currentTxnStartOffset,
      })),
    )
    .sort((a, b) => b.lastTimestampMs - a.lastTimestampMs);
  const missing = partitions.length - answered.filter(({ errorCode }) => errorCode === ErrorCode.NONE).length;
  const warnings =
    missing === 0
      ? []
      : [
          `the producers of ${counted(missing, 'partition')} are unknown: there is no leader, or you may not read the topic`,
        ];
  return { total: found.length, producers: found.slice(0, SHOWN_MAX), warnings };
}
