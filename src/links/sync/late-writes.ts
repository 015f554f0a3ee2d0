import {
  groupByLeader,
  type KafkaClient,
  LATEST,
  offsetsAt,
  partitionKey,
  type TopicPartition,
} from '../../client/index.ts';
import { offsetForLeaderEpochApi } from '../../protocol/generated/offset-for-leader-epoch.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { truncationOf } from '../mirror/source-epochs.ts';
import type { Finding } from '../source/scope.ts';
import { isOtherTopic } from '../source/source-topics.ts';
import type { PartitionEnd } from '../types.ts';
import type { Sides } from './sides.ts';

/** Reports promoted topics whose source has received records that are not here. */
export async function lateWrites(sides: Sides): Promise<Finding[]> {
  const promoted = new Map([...sides.topics()].filter(([, { promotion }]) => promotion !== undefined));
  if (promoted.size === 0) return [];
  const { source } = sides;
  const present = (await source.metadata([...promoted.keys()])).topics;
  const ids = new Map(present.map(({ name, topicId }) => [name, topicId]));
  const partitions = present.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex: partition }) => ({ topic: name!, partition })),
  );
  const ends = await offsetsAt(source, partitions, LATEST);
  const copiedOf = ({ topic, partition }: TopicPartition): PartitionEnd | undefined => {
    const { promotion, sourceTopicId } = promoted.get(topic)!;
    // A forgotten producer may have made the source create the topic again.
    return isOtherTopic(sourceTopicId, ids.get(topic)!) ? undefined : promotion!.partitions[partition];
  };
  const losses = await lostSince(source, partitions, copiedOf);
  return [...Map.groupBy(partitions, ({ topic }) => topic)].flatMap(([topic, same]) => {
    const { isFailover } = promoted.get(topic)!;
    const late = same.flatMap((each) => {
      const end = ends.get(partitionKey(each));
      const { endOffset = 0, sourceEndOffset = 0, reason, stopOffset } = copiedOf(each) ?? {};
      const known = isFailover ? Math.max(endOffset, sourceEndOffset) : endOffset;
      const from = reason === 'truncated' ? stopOffset! : (losses.get(partitionKey(each)) ?? known);
      return typeof end === 'number' && end > from ? [{ ...each, from, count: end - from }] : [];
    });
    if (late.length === 0) return [];
    const count = late.reduce((sum, each) => sum + each.count, 0);
    const since = isFailover ? 'that the failover did not know of' : 'since the promotion';
    const message = `the source has ${count} more ${count === 1 ? 'offset' : 'offsets'} ${since}, such as ${late[0]!.from} in partition ${late[0]!.partition}. They are not copied: move the producer that writes there, unless you have gone back with "chronik link return"`;
    return [{ kind: 'late-writes', subject: topic, message }];
  });
}

/**
 * Returns the offsets from which the source has lost mirrored records, by `partitionKey`. Its records there are newer.
 */
async function lostSince(
  source: KafkaClient,
  partitions: readonly TopicPartition[],
  copiedOf: (partition: TopicPartition) => PartitionEnd | undefined,
): Promise<ReadonlyMap<string, number>> {
  const losses = new Map<string, number>();
  const known = partitions.filter((each) => copiedOf(each)?.lastEpoch !== undefined);
  if (known.length === 0) return losses;
  for (const [leader, led] of await groupByLeader(source, known, () => {})) {
    const topics = [...Map.groupBy(led, ({ topic }) => topic)].map(([topic, same]) => ({
      topic,
      partitions: same.map((each) => ({ partition: each.partition, leaderEpoch: copiedOf(each)!.lastEpoch![0] })),
    }));
    const response = await (await source.broker(leader)).ask(offsetForLeaderEpochApi, { replicaId: -1, topics });
    for (const { topic, partitions: answers } of response.topics)
      for (const answer of answers.filter(({ errorCode }) => errorCode === ErrorCode.NONE)) {
        const at = { topic, partition: answer.partition };
        const { lastEpoch, endOffset } = copiedOf(at)!;
        const lost = truncationOf(lastEpoch!, endOffset, answer);
        if (lost !== undefined) losses.set(partitionKey(at), lost);
      }
  }
  return losses;
}
