import { topicsOf } from '../../../client/index.ts';
import { totalLagOf } from '../../../protocol/index.ts';
import type { GroupSnapshot } from '../snapshot/index.ts';

/** A group in the list. */
export interface GroupSummary {
  readonly group: string;
  readonly type: string;
  readonly state: string;
  readonly protocolType: string;
  readonly coordinator: number;
  readonly members: number;
  readonly topics: readonly string[];
  /** Null if it is unknown, or if the group reads no partitions, as one of Connect workers. */
  readonly lag: number | null;
  /** Partitions that `lag` leaves out, because they have no commit or no leader. */
  readonly unknownLagCount: number;
  /** Sum of the committed offsets: grows while the group reads. */
  readonly committed: number;
}

export function summaryOf({ id, coordinator, description, partitions }: GroupSnapshot): GroupSummary {
  const { type, state, protocolType, members } = description;
  const topics = new Set([...partitions.map(({ topic }) => topic), ...members.flatMap(topicsOf)]);
  let committed = 0;
  for (const each of partitions) committed += each.committed ?? 0;
  return {
    group: id,
    type,
    state,
    protocolType,
    coordinator,
    members: members.length,
    topics: [...topics].sort(),
    lag: partitions.length === 0 ? null : totalLagOf(partitions),
    unknownLagCount: partitions.filter(({ lag }) => lag === null).length,
    committed,
  };
}
