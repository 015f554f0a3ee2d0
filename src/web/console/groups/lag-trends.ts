import { type LagSums, ratesOf } from '../../../diagnosis/index.ts';
import type { GroupSummary } from './summaries.ts';

/** Spacing and number of the retained points, which cover five minutes. */
const SPACING_MS = 10_000;
const POINTS_MAX = 30;
const GROUPS_MAX = 20_000;

/** The last minutes of each group's total lag, recorded while the list is being viewed. */
export class LagTrends {
  #points = new Map<string, readonly LagSums[]>();
  #notedMs = 0;

  note(ms: number, groups: readonly GroupSummary[]): void {
    if (ms <= this.#notedMs) return;
    this.#notedMs = ms;
    const next = new Map<string, readonly LagSums[]>();
    for (const { group, lag, committed } of groups.slice(0, GROUPS_MAX)) {
      if (lag === null) continue;
      const known = (this.#points.get(group) ?? []).filter((each) => ms - each.ms <= SPACING_MS * POINTS_MAX);
      const [beforeLast, last] = [known.at(-2), known.at(-1)];
      // Replace the newest point until it is far enough from the previous one.
      const isMoving = beforeLast !== undefined && last !== undefined && last.ms - beforeLast.ms < SPACING_MS;
      next.set(group, [...(isMoving ? known.slice(0, -1) : known), { ms, lag, committed, end: committed + lag }]);
    }
    this.#points = next;
  }

  /** A group's recent total lags, oldest first. */
  lagsOf(group: string): readonly number[] {
    return this.#points.get(group)?.map(({ lag }) => lag) ?? [];
  }

  /** Recent lag growth in records per second; negative while the group catches up, null if not yet known. */
  perSecond({ group, members }: GroupSummary): number | null {
    return ratesOf(this.#points.get(group) ?? [], members > 0).lagPerSecond;
  }
}
