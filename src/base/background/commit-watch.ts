/** A commit is late if it takes this factor of a quick one, plus `LATE_MS`. */
const LATE_FACTOR = 2;
const LATE_MS = 2;
/** Each commit moves the estimate of a quick one by these factors, which balance at the 10th percentile. */
const QUICK_RISE = 1.002;
const QUICK_FALL = 0.982;
const QUICK_MS_MIN = 0.05;
/** Yielding lasts this many times as long as a commit was late, so that fewer than 1 % of records meet such delays. */
const YIELD_FACTOR = 200;
const YIELD_MS_MAX = 5_000;
const RATE_WINDOW_MS = 1_000;

/**
 * What the commits of the write-ahead log say about the load of a node. Their time includes waits for the disk, for a
 * processor and for the event loop, so it shows whichever of these is scarce.
 */
export class CommitWatch {
  #quickMs: number | undefined;
  #yieldUntilMs = Number.NEGATIVE_INFINITY;
  #bytesPerSecond = 0;
  #notedMs = Number.NEGATIVE_INFINITY;

  note(bytes: number, tookMs: number, nowMs: number): void {
    this.#bytesPerSecond = this.bytesPerSecond(nowMs) + (bytes * 1_000) / RATE_WINDOW_MS;
    this.#notedMs = nowMs;
    const quickMs = this.#quickMs ?? tookMs;
    this.#quickMs = Math.max(QUICK_MS_MIN, quickMs * (tookMs > quickMs ? QUICK_RISE : QUICK_FALL));
    const lateMs = tookMs - LATE_FACTOR * quickMs - LATE_MS;
    if (lateMs > 0)
      this.#yieldUntilMs = Math.min(nowMs + YIELD_MS_MAX, Math.max(nowMs, this.#yieldUntilMs) + YIELD_FACTOR * lateMs);
  }

  /** Whether commits were late a moment ago, and clients still write. */
  isDelayed(nowMs: number): boolean {
    return nowMs < this.#yieldUntilMs && nowMs < this.#notedMs + RATE_WINDOW_MS;
  }

  /** The moving average of committed bytes. */
  bytesPerSecond(nowMs: number): number {
    return this.#bytesPerSecond * Math.exp((this.#notedMs - nowMs) / RATE_WINDOW_MS);
  }
}
