import type { DescribedLink } from './links.ts';

type Topic = DescribedLink['topics'][number];
type Partition = Topic['partitions'][number];

/**
 * Totals of a link; null if a value is unknown for any partition. For promoted topics, lag is what was never mirrored.
 */
export function linkTotals(topics: readonly Topic[]) {
  const partitions = topics.flatMap((topic) => topic.partitions);
  const copying = partitions.filter(({ state }) => state !== 'fenced');
  const sum = (value: (partition: Partition) => number): number =>
    partitions.reduce((total, each) => total + value(each), 0);
  const lagRecords = partitions.some((each) => each.lagRecords < 0) ? null : sum((each) => each.lagRecords);
  const lagMs = copying.some((each) => each.lagMs < 0)
    ? null
    : copying.reduce((most, each) => Math.max(most, each.lagMs), 0);
  const copied = sum(({ startOffset, endOffset }) => Math.max(0, endOffset - Math.max(0, startOffset)));
  const progress = lagRecords === null ? null : lagRecords === 0 ? 1 : copied / (copied + lagRecords);
  return { lagRecords, lagMs, progress };
}
