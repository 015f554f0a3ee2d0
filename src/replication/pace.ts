import type { Clock } from '../base/index.ts';

export interface PaceOptions {
  readonly clock: Clock;
  /** Called at each use, because settings can change. */
  readonly bytesPerSecondMax: () => number;
  readonly after: (delayMs: number, callback: () => void) => void;
}

/** A rate limit that transfers share. */
export class Pace {
  readonly #options: PaceOptions;
  /** When the limit allows everything that was taken so far. */
  #paidUntilMs = 0;

  constructor(options: PaceOptions) {
    this.#options = options;
  }

  /** Counts `sizeBytes`, and resolves when the limit allows everything that was counted before. */
  async take(sizeBytes: number): Promise<void> {
    const { clock, bytesPerSecondMax, after } = this.#options;
    const nowMs = clock.monotonicMs();
    const waitMs = this.#paidUntilMs - nowMs;
    this.#paidUntilMs = Math.max(this.#paidUntilMs, nowMs) + (sizeBytes * 1_000) / bytesPerSecondMax();
    if (waitMs >= 1) await new Promise<void>((resolve) => after(waitMs, resolve));
  }
}
