import type { AlterLinkRequestReturn } from '../../protocol/generated/alter-link.ts';
import { invalid } from '../transitions.ts';
import type { LinkedTopic } from '../types.ts';

// A link records how far each partition has gone back, in one value for each topic. The source itself cannot tell:
// compaction and retention remove returned records there.

const KEY_PREFIX = 'return:';

type StoredPartition = [partition: number, endOffset: number, sourceEndOffset: number, records: number];
type Stored = [topicId: string, partitions: StoredPartition[]];

export function recordedReturns(values: ReadonlyMap<string, string>): AlterLinkRequestReturn[] {
  return [...values]
    .filter(([key]) => key.startsWith(KEY_PREFIX))
    .map(([key, text]) => {
      const [topicId, stored] = JSON.parse(text) as Stored;
      const partitions = stored.map(([partition, endOffset, sourceEndOffset, records]) => ({
        partition,
        endOffset,
        sourceEndOffset,
        records,
      }));
      return { topic: key.slice(KEY_PREFIX.length), topicId, partitions };
    });
}

/** The values of a link that replace what it has recorded for these topics. Throws ApiError. */
export function valuesOfReturns(
  returns: readonly AlterLinkRequestReturn[],
  topics: readonly LinkedTopic[],
): Map<string, string> {
  const promoted = new Set(topics.filter(({ state }) => state === 'promoted').map(({ name }) => name));
  return new Map(
    returns.map(({ topic, topicId, partitions }) => {
      if (!promoted.has(topic)) throw invalid(`Cannot record a return of ${topic}: the link has not promoted it.`);
      const stored = partitions.map(
        (each): StoredPartition => [each.partition, each.endOffset, each.sourceEndOffset, each.records],
      );
      return [KEY_PREFIX + topic, JSON.stringify([topicId, stored] satisfies Stored)];
    }),
  );
}
