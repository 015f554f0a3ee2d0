import { type GroupDescription, topicsOf } from '../../../client/index.ts';
import type { ClusterSnapshot, GroupSnapshot } from '../snapshot/index.ts';

/** A group in the list. */
export interface GroupSummary {
  readonly group: string;
  readonly type: string;
  readonly state: string;
  readonly protocolType: string;
  readonly coordinator: number;
  readonly members: number;
  readonly topics: readonly string[];
  /** Null where nothing is read from partitions, as by a group of Connect workers. */
  readonly lag: number | null;
  /** Sum of the committed offsets: grows while the group reads. */
  readonly committed: number;
  /** A partition with records to read that no member has. */
  readonly orphan: string | null;
}

/** Figures of all groups, from what was asked for all of them at once. */
export function summariesOf(
  snapshot: ClusterSnapshot,
  described: ReadonlyMap<string, GroupDescription>,
): GroupSummary[] {
  return [...snapshot.groups.values()].map((group) => summaryOf(group, snapshot, described.get(group.id)));
}

function summaryOf(
  group: GroupSnapshot,
  snapshot: ClusterSnapshot,
  description: GroupDescription | undefined,
): GroupSummary {
  const members = description?.members ?? [];
  const subscribed = new Set(members.flatMap(topicsOf));
  const topics = new Set([...group.committed.keys(), ...subscribed]);
  const owned = new Set(
    members.flatMap(({ assigned }) => (assigned ?? []).map(({ topic, partition }) => `${topic}:${partition}`)),
  );
  let lag: number | null = null;
  let read = 0;
  let orphan: string | undefined;
  for (const topic of topics) {
    const known = new Map(group.committed.get(topic)?.map((each) => [each.partition, each]));
    const partitions = snapshot.topics.get(topic)?.partitions ?? [];
    for (const { partition, startOffset, endOffset } of partitions) {
      const committed = known.get(partition);
      // Before the first commit, everything that the partition has. Where a share group will start, nobody can tell.
      const unread = group.type === 'share' ? 0 : distance(startOffset, endOffset);
      const behind = committed === undefined ? unread : committed.lag;
      lag = (lag ?? 0) + (behind ?? 0);
      read += committed?.offset ?? 0;
      if ((behind ?? 0) > 0 && subscribed.has(topic) && !owned.has(`${topic}:${partition}`))
        orphan ??= `${topic}-${partition}`;
    }
  }
  return {
    group: group.id,
    type: group.type,
    state: group.state,
    protocolType: group.protocolType,
    coordinator: group.coordinator,
    members: members.length,
    topics: [...topics].sort(),
    lag,
    committed: read,
    orphan: orphan ?? null,
  };
}

function distance(start: number | null, end: number | null): number | null {
  return start === null || end === null ? null : Math.max(0, end - start);
}
