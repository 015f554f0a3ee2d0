import { familyHead, familyText, labelsText, runInSteps, sampleText, withTimeout } from '../../base/index.ts';
import type { GroupCoordinator } from '../../coordinator/index.ts';
import type { MetricsQuery } from '../../http/index.ts';
import { lagOf } from '../../protocol/index.ts';
import type { PartitionDirectory } from '../../replication/index.ts';

/** Above this number of committed offsets, their metrics are shown by group; above this number of groups, as one sum. */
const SERIES_MAX = 20_000;
/** Committed offsets that are read before the generator yields, so that other work can run. */
const OFFSETS_AT_ONCE = 64;

/** A scrape waits this long for the leaders of partitions, and then leaves out their lag. */
const LEADERS_MS_MAX = 1_000;

export type EndOffsets = (topic: string, partition: number) => number | null;

const LAG = {
  name: 'chronik_group_lag_records',
  help: 'High watermark minus committed offset. Partitions without a commit have no series.',
  type: 'gauge',
} as const;

const COMMITTED = {
  name: 'chronik_group_committed_offset',
  help: 'Offset that a group has committed.',
  type: 'gauge',
} as const;

/** Null leaves the partition out. */
type OffsetValue = (offset: number, topic: string, partition: number) => number | null;

/** The high watermarks that a scrape needs: from the local replica, and from the leader where there is none. */
export async function endOffsetsFor(
  groups: GroupCoordinator,
  partitions: Pick<PartitionDirectory, 'get'>,
  { names, topics }: MetricsQuery,
): Promise<EndOffsets> {
  const { clock } = groups.runtime;
  const elsewhere = new Map<string, { readonly topic: string; readonly partition: number }>();
  function* findMissing(): Iterable<void> {
    let looked = 0;
    for (const { topic, partition } of groups.committedOffsets()) {
      if (++looked % OFFSETS_AT_ONCE === 0) yield;
      if ((topics.size === 0 || topics.has(topic)) && partitions.get(topic, partition) === undefined)
        elsewhere.set(`${topic}/${partition}`, { topic, partition });
    }
  }
  if (names.size === 0 || names.has(LAG.name)) await runInSteps(clock, findMissing());
  const asked = groups.shareStates.endOffsets([...elsewhere.values()]);
  const remote = await withTimeout(clock, LEADERS_MS_MAX, asked, () => undefined);
  return (topic, partition) =>
    partitions.get(topic, partition)?.status.highWatermark ?? remote?.get(`${topic}/${partition}`) ?? null;
}

/** The metrics of the groups that this node coordinates. */
export function* groupText(groups: GroupCoordinator, endOffsets: EndOffsets, query: MetricsQuery): Iterable<string> {
  const { names, topics } = query;
  yield* offsetsText(LAG, groups, (offset, topic, partition) => lagOf(offset, endOffsets(topic, partition)), query);
  yield* offsetsText(COMMITTED, groups, (offset) => offset, query);
  if (topics.size > 0 || (names.size > 0 && !names.has('chronik_groups'))) return;
  yield* familyText({
    name: 'chronik_groups',
    help: 'Groups by state.',
    type: 'gauge',
    *collect() {
      for (const [state, value] of groups.countByState()) yield { labels: { state }, value };
    },
  });
}

/** Collects the series and their sums in one pass, and drops the series as soon as there are more than SERIES_MAX. */
function* offsetsText(
  family: typeof LAG | typeof COMMITTED,
  groups: GroupCoordinator,
  valueAt: OffsetValue,
  { names, topics, partitions: wanted }: MetricsQuery,
): Iterable<string> {
  if (names.size > 0 && !names.has(family.name)) return;
  const isBounded = topics.size === 0 && wanted !== 'all';
  let pieces: string[] | undefined = wanted === 'none' && isBounded ? undefined : [];
  let text = familyHead(family);
  let series = 0;
  let looked = 0;
  let sum = 0;
  const sums = new Map<string, number>();
  for (const { group, topic, partition, offset } of groups.committedOffsets()) {
    if (++looked % OFFSETS_AT_ONCE === 0) {
      if (isBounded) pieces?.push(text);
      // Without a limit on the series, the text is sent immediately instead of being held.
      yield isBounded ? '' : text;
      text = '';
    }
    if (topics.size > 0 && !topics.has(topic)) continue;
    const value = offset < 0 ? null : valueAt(offset, topic, partition);
    if (value === null) continue;
    series++;
    if (pieces !== undefined) text += sampleText(family.name, labelsText({ group, topic, partition }), value);
    if (!isBounded) continue;
    if (series > SERIES_MAX) pieces = undefined;
    sum += value;
    if (sums.size <= SERIES_MAX) sums.set(group, (sums.get(group) ?? 0) + value);
  }
  if (pieces !== undefined) {
    yield* pieces;
    yield text;
  } else if (sums.size > SERIES_MAX) {
    yield familyHead({ ...family, help: `${family.help} Sum of all groups.` }) + sampleText(family.name, '', sum);
  } else {
    yield familyHead({ ...family, help: `${family.help} Sum of each group.` });
    for (const [group, value] of sums) yield sampleText(family.name, labelsText({ group }), value);
  }
}
