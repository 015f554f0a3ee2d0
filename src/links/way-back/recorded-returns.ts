import type { AlterLinkRequestReturn } from '../../protocol/generated/alter-link.ts';
import { invalid } from '../transitions.ts';
import type { LinkedTopic } from '../types.ts';

// A link records what has gone back, in one value for each topic. The source itself cannot tell: compaction and
// retention remove returned records there, and groups read on.

const KEY_PREFIX = 'return:';

type StoredPartition = [partition: number, endOffset: number, sourceEndOffset: number, records: number];
type StoredOffset = [group: string, partition: number, offset: number];
type Stored = [StoredPartition[], StoredOffset[]];

export function recordedReturns(values: ReadonlyMap<string, string>): AlterLinkRequestReturn[] {
  return [...values]
    .filter(([key]) => key.startsWith(KEY_PREFIX))
    .map(([key, text]) => {
      const stored = JSON.parse(text) as Stored;
      const partitions = stored[0].map(([partition, endOffset, sourceEndOffset, records]) => ({
        partition,
        endOffset,
        sourceEndOffset,
        records,
      }));
      const offsets = stored[1].map(([group, partition, offset]) => ({ group, partition, offset }));
      return { topic: key.slice(KEY_PREFIX.length), partitions, offsets };
    });
}

/** The values of a link that replace what it has recorded for these topics. Throws ApiError. */
export function valuesOfReturns(
  returns: readonly AlterLinkRequestReturn[],
  topics: readonly LinkedTopic[],
): Map<string, string> {
  const promoted = new Set(topics.filter(({ state }) => state === 'promoted').map(({ name }) => name));
  return new Map(
    returns.map(({ topic, partitions, offsets }) => {
      if (!promoted.has(topic)) throw invalid(`Cannot record a return of ${topic}: the link has not promoted it.`);
      const stored: Stored = [
        partitions.map((each) => [each.partition, each.endOffset, each.sourceEndOffset, each.records]),
        offsets.map((each) => [each.group, each.partition, each.offset]),
      ];
      return [KEY_PREFIX + topic, JSON.stringify(stored)];
    }),
  );
}
