import { type LagSums, LEFT_MS_MAX, ratesOf } from '../../../diagnosis/index.ts';
import type { GroupSummary } from './summaries.ts';

/** Spacing and number of the retained points, which cover five minutes. */
const SPACING_MS = 10_000;
const POINTS_MAX = 30;
const GROUPS_MAX = 20_000;

/** The last minutes of each group's total lag, recorded while the list is being viewed. */
export class LagTrends {
  #points = new Map<string, readonly LagSums[]>();
  /** When each group was last seen with members. */
  #members = new Map<string, number>();
  #notedMs = 0;

  note(ms: number, groups: readonly GroupSummary[]): void {
    if (ms <= this.#notedMs) return;
    this.#notedMs = ms;
    const next = new Map<string, readonly LagSums[]>();
    const members = new Map<string, number>();
    for (const { group, lag, committed, members: count } of groups.slice(0, GROUPS_MAX)) {
      const seenMs = count > 0 ? ms : this.#members.get(group);
      if (seenMs !== undefined && ms - seenMs < LEFT_MS_MAX) members.set(group, seenMs);
      if (lag === null) continue;
      const known = (this.#points.get(group) ?? []).filter((each) => ms - each.ms <= SPACING_MS * POINTS_MAX);
      const [beforeLast, last] = [known.at(-2), known.at(-1)];
      // Replace the newest point until it is far enough from the previous one.
      const isMoving = beforeLast !== undefined && last !== undefined && last.ms - beforeLast.ms < SPACING_MS;
      next.set(group, [...(isMoving ? known.slice(0, -1) : known), { ms, lag, committed, end: committed + lag }]);
    }
    this.#points = next;
    this.#members = members;
  }

  /** A group's recent total lags, oldest first. */
  lagsOf(group: string): readonly number[] {
    return this.#points.get(group)?.map(({ lag }) => lag) ?? [];
  }

  /** When the group was last seen with members, within the last hour. */
  membersSeenMs(group: string): number | undefined {
    return this.#members.get(group);
  }

  /** Recent lag growth in records per second; negative while the group catches up, null if not yet known. */
  perSecond({ group, members }: GroupSummary): number | null {
    return ratesOf(this.#points.get(group) ?? [], members > 0).lagPerSecond;
  }
}
