import { LRUCache } from 'lru-cache';
import type { Clock } from '../../base/index.ts';

/** Memory limits: 64,000 joins at most. The group whose last join is the oldest is forgotten first. */
const GROUPS_MAX = 2_000;
const JOINS_MAX = 32;
/** Joins from one host within this time count once: threads start together, and clients retry. */
const SAME_START_MS = 3_000;

/** A consumer has joined a group as a new member. */
export interface Join {
  readonly timeMs: number;
  readonly host: string;
}

/** The latest joins of each group, which reveal consumers that crash and restart. Kept in memory only. */
export class RecentJoins {
  readonly #clock: Clock;
  readonly #groups = new LRUCache<string, readonly Join[]>({ max: GROUPS_MAX });

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  note(group: string, host: string): void {
    const timeMs = this.#clock.wallMs();
    const joins = this.of(group);
    if (joins.some((each) => each.host === host && timeMs - each.timeMs < SAME_START_MS)) return;
    this.#groups.set(group, [...joins.slice(1 - JOINS_MAX), { timeMs, host }]);
  }

  /** Oldest first. */
  of(group: string): readonly Join[] {
    return this.#groups.peek(group) ?? [];
  }
}
