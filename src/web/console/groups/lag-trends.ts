import type { GroupSummary } from './summaries.ts';

/** Distance of the kept points, and their number: five minutes. */
const SPACING_MS = 10_000;
const POINTS_MAX = 30;
/** For a trend, the points must be so far apart: consumers commit every few seconds. */
const TREND_MS_MIN = 8_000;
/** A group that has committed nothing for this long, although there are records, does not read. */
const STILL_MS = 60_000;
/** Consumers that left longer ago are no news. */
const SEEN_MS_MAX = 3_600_000;
const GROUPS_MAX = 20_000;

interface Point {
  readonly ms: number;
  readonly lag: number;
  readonly committed: number;
}

/** The last minutes of the total lag of all groups, noted while somebody looks at the list. */
export class LagTrends {
  #points = new Map<string, readonly Point[]>();
  /** When a group that has none now was last seen with members. */
  #members = new Map<string, number>();
  #notedMs = 0;

  note(ms: number, groups: readonly GroupSummary[]): void {
    if (ms <= this.#notedMs) return;
    this.#notedMs = ms;
    const next = new Map<string, readonly Point[]>();
    const members = new Map<string, number>();
    for (const { group, lag, committed, members: count } of groups.slice(0, GROUPS_MAX)) {
      const seenMs = count > 0 ? ms : this.#members.get(group);
      if (seenMs !== undefined && ms - seenMs < SEEN_MS_MAX) members.set(group, seenMs);
      if (lag === null) continue;
      const known = (this.#points.get(group) ?? []).filter((each) => ms - each.ms <= SPACING_MS * POINTS_MAX);
      const [beforeLast, last] = [known.at(-2), known.at(-1)];
      // The newest point moves until it is far enough from the one before it.
      const isMoving = beforeLast !== undefined && last !== undefined && last.ms - beforeLast.ms < SPACING_MS;
      next.set(group, [...(isMoving ? known.slice(0, -1) : known), { ms, lag, committed }]);
    }
    this.#points = next;
    this.#members = members;
  }

  /** Total lag at the last moments, oldest first. */
  lagsOf(group: string): readonly number[] {
    return this.#points.get(group)?.map(({ lag }) => lag) ?? [];
  }

  /** When the group was last seen with members, within the last hour. */
  membersSeenMs(group: string): number | undefined {
    return this.#members.get(group);
  }

  /** Whether the group had records to read for a minute, and has committed none. */
  isStill(group: string): boolean {
    const points = this.#points.get(group) ?? [];
    const last = points.at(-1);
    const since = points.findLast((each) => last !== undefined && last.ms - each.ms >= STILL_MS);
    if (last === undefined || since === undefined) return false;
    return points.every((each) => each.ms < since.ms || (each.lag > 0 && each.committed === last.committed));
  }

  /** By how many records a second the lag has grown lately; negative while the group catches up. Null: not known yet. */
  perSecond(group: string): number | null {
    const points = this.#points.get(group) ?? [];
    const last = points.at(-1);
    const first = points.find(({ ms }) => last !== undefined && last.ms - ms <= 60_000);
    if (last === undefined || first === undefined || last.ms - first.ms < TREND_MS_MIN) return null;
    return ((last.lag - first.lag) * 1_000) / (last.ms - first.ms);
  }
}
