import type { AuditValue } from '../api/index.ts';
import type { Clock } from '../base/index.ts';

/** After this pause, a further commit of a connection is recorded like its first one. */
const PAUSE_MS_MAX = 60_000;
/** Partitions remembered for one connection; beyond this, all are forgotten. */
const PARTITIONS_MAX = 20_000;

/** Offsets by `topic-partition`. */
export type Commit = ReadonlyMap<string, number>;

/** Adds an entry for offsets that have advanced since their last entry. */
export type Report = (group: string, values: readonly AuditValue[]) => void;

interface Position {
  /** The offset in the last entry of the audit. */
  readonly recorded: number;
  readonly offset: number;
  readonly ms: number;
}

/**
 * The commits of one connection. A consumer that assigns its own partitions commits with the same request as a tool
 * that resets offsets, but does so again and again, and never backwards. Such a series gets one entry when it ends.
 */
export class RecentCommits {
  readonly #clock: Clock;
  readonly #report: Report;
  readonly #groups = new Map<string, Map<string, Position>>();
  #size = 0;
  #isWatching = false;

  constructor(clock: Clock, report: Report) {
    this.#clock = clock;
    this.#report = report;
  }

  continuesSeries(group: string, commit: Commit): boolean {
    const [positions, nowMs] = [this.#groups.get(group), this.#clock.monotonicMs()];
    return [...commit].every(([key, offset]) => {
      const last = positions?.get(key);
      return last !== undefined && offset >= last.offset && nowMs - last.ms <= PAUSE_MS_MAX;
    });
  }

  /** Notes a successful commit. If it gets an entry of its own, the series before it is reported first. */
  note(group: string, commit: Commit, hasEntry: boolean): void {
    if (commit.size === 0) return;
    if (this.#size > PARTITIONS_MAX) this.#forgetUntil(Number.POSITIVE_INFINITY);
    const positions = this.#groups.getOrInsertComputed(group, () => new Map<string, Position>());
    if (hasEntry)
      this.#reportAll(
        group,
        [...positions].filter(([key]) => commit.has(key)),
      );
    const ms = this.#clock.monotonicMs();
    for (const [key, offset] of commit) {
      const last = positions.get(key);
      if (last === undefined) this.#size++;
      positions.set(key, { recorded: hasEntry ? offset : (last?.recorded ?? -1), offset, ms });
    }
    if (!this.#isWatching) this.#watch();
  }

  #watch(): void {
    this.#isWatching = this.#size > 0;
    if (!this.#isWatching) return;
    this.#clock.setTimer(PAUSE_MS_MAX, () => {
      this.#forgetUntil(this.#clock.monotonicMs() - PAUSE_MS_MAX);
      this.#watch();
    });
  }

  /** Ends the series whose last commit was at or before this time. */
  #forgetUntil(untilMs: number): void {
    for (const [group, positions] of this.#groups) {
      const ended = [...positions].filter(([, { ms }]) => ms <= untilMs);
      this.#reportAll(group, ended);
      for (const [key] of ended) positions.delete(key);
      this.#size -= ended.length;
      if (positions.size === 0) this.#groups.delete(group);
    }
  }

  #reportAll(group: string, positions: readonly (readonly [string, Position])[]): void {
    const values = positions
      .filter(([, { recorded, offset }]) => recorded !== offset)
      .map(([name, { recorded, offset }]) => ({
        name,
        before: recorded < 0 ? null : String(recorded),
        after: String(offset),
      }));
    if (values.length > 0) this.#report(group, values);
  }
}
