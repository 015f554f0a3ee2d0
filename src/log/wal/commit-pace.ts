import type { Clock } from '../../base/index.ts';
import type { WalItem } from './wal-item.ts';

/** Commits are delayed only if at least this many logs, or this many producers, have written within a window. */
const LOGS_MIN = 64;
const PRODUCERS_MIN = 32;
const WINDOW_MS = 100;
/** A commit with so many frames or bytes gains nothing by waiting for more. */
const FRAMES_ENOUGH = 32;
const BYTES_ENOUGH = 256 << 10;
const INTERVAL_MS = 2;

/**
 * When many logs or producers write a record now and then, a write for each record would cost more CPU than everything
 * else. Small commits then begin 2 ms apart, much as with PostgreSQL's commit_delay and commit_siblings. A few busy
 * writers never wait, since each may be waiting for its last record.
 */
export class CommitPace {
  readonly #clock: Clock;
  readonly #logs = new Set<object>();
  readonly #producers = new Set<number>();
  #windowStartMs = 0;
  #wasCrowded = false;
  #beganMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether a commit of this size is worth its write at any time. */
  isEnough(frames: number, bytes: number): boolean {
    return frames >= FRAMES_ENOUGH || bytes >= BYTES_ENOUGH;
  }

  /** How long a smaller commit waits, in whole milliseconds. */
  delayMs(): number {
    if (!this.#wasCrowded && !this.#isCrowded) return 0;
    return Math.max(0, Math.round(this.#beganMs + INTERVAL_MS - this.#clock.monotonicMs()));
  }

  /** Called when a commit begins. */
  note(items: readonly WalItem[], nowMs: number): void {
    this.#beganMs = nowMs;
    const ageMs = nowMs - this.#windowStartMs;
    if (ageMs >= WINDOW_MS) {
      this.#wasCrowded = ageMs < 2 * WINDOW_MS && this.#isCrowded;
      this.#logs.clear();
      this.#producers.clear();
      this.#windowStartMs = nowMs;
    }
    if (items.length > FRAMES_ENOUGH || this.#isCrowded) return;
    for (const { owner, producerId = -1 } of items) {
      this.#logs.add(owner);
      if (producerId !== -1) this.#producers.add(producerId);
    }
  }

  get #isCrowded(): boolean {
    return this.#logs.size >= LOGS_MIN || this.#producers.size >= PRODUCERS_MIN;
  }
}
