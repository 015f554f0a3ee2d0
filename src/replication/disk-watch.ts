/**
 * A disk that finishes no write for this long hangs. Its node applies no metadata, so it would lead with outdated
 * settings and never learn of a move.
 */
const HUNG_AFTER_MS = 20_000;
/** A longer time between two looks is a pause of the process, which says nothing about the disk. */
const LOOK_INTERVAL_MS_MAX = 2_000;

/** Measures how long one commit of the write-ahead log has been waiting. */
export class DiskWatch {
  #commit: number | undefined;
  #waitedMs = 0;
  #lookedMs = 0;

  get isHung(): boolean {
    return this.#waitedMs >= HUNG_AFTER_MS;
  }

  /** `commit`: see LogManager.awaitedCommit. */
  look(commit: number | undefined, nowMs: number): void {
    const isWaiting = commit !== undefined && commit === this.#commit;
    this.#waitedMs = isWaiting ? this.#waitedMs + Math.min(nowMs - this.#lookedMs, LOOK_INTERVAL_MS_MAX) : 0;
    this.#commit = commit;
    this.#lookedMs = nowMs;
  }
}
