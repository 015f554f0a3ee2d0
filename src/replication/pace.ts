import { type Clock, Pacer } from '../base/index.ts';

export interface PaceOptions {
  readonly clock: Clock;
  /** Called at each use, because settings can change. */
  readonly bytesPerSecondMax: () => number;
  readonly after: (delayMs: number, callback: () => void) => void;
}

/** A rate limit that transfers share. */
export class Pace {
  readonly #options: PaceOptions;
  readonly #pacer = new Pacer();

  constructor(options: PaceOptions) {
    this.#options = options;
  }

  /** Counts `sizeBytes`, and resolves when the limit allows everything that was counted before. */
  async take(sizeBytes: number): Promise<void> {
    const { clock, bytesPerSecondMax, after } = this.#options;
    const nowMs = clock.monotonicMs();
    const waitMs = this.#pacer.delayMs(nowMs);
    this.#pacer.count(sizeBytes, bytesPerSecondMax(), nowMs);
    if (waitMs >= 1) await new Promise<void>((resolve) => after(waitMs, resolve));
  }
}
