import type { Clock } from '../base/index.ts';

/** After this pause, a further commit of a connection is recorded like its first one. */
const PAUSE_MS_MAX = 60_000;
/** Partitions remembered for one connection; beyond this, all are forgotten. */
const PARTITIONS_MAX = 20_000;

/**
 * Tells progress from resets. A consumer that assigns its own partitions commits with the same request as a tool that
 * resets offsets, but does so again and again on one connection, and never backwards.
 */
export class RecentCommits {
  readonly #clock: Clock;
  readonly #connections = new WeakMap<object, Map<string, { readonly offset: number; readonly ms: number }>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  isProgress(connection: object, key: string, offset: number): boolean {
    const last = this.#connections.get(connection)?.get(key);
    return last !== undefined && offset >= last.offset && this.#clock.monotonicMs() - last.ms <= PAUSE_MS_MAX;
  }

  note(connection: object, key: string, offset: number): void {
    let commits = this.#connections.get(connection);
    if (commits === undefined || commits.size > PARTITIONS_MAX) {
      commits = new Map();
      this.#connections.set(connection, commits);
    }
    commits.set(key, { offset, ms: this.#clock.monotonicMs() });
  }
}
