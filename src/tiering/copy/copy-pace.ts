import { abortOf, type Clock, nextEvent, Pacer } from '../../base/index.ts';

/** Unused time that may be made up for, so that short pauses do not lower the rate. */
const CREDIT_MS = 1_000;
/** How often a waiting read looks whether the rate has changed. */
const WAIT_MS_MAX = 1_000;

/** Limits the combined reads of a node's uploads: bytes per second, and one piece per turn of the event loop. */
export class CopyPace {
  readonly #clock: Clock;
  readonly #bytesPerSecondMax: () => number;
  readonly #defer: (callback: () => void) => void;
  /** Ends with the turn that was given away last. */
  #turn = Promise.resolve();
  #pacer = new Pacer(CREDIT_MS);
  #rate = 0;

  /** `bytesPerSecondMax` is called each time, because it may change. `defer` runs a callback in a later turn. */
  constructor(clock: Clock, bytesPerSecondMax: () => number, defer: (callback: () => void) => void) {
    this.#clock = clock;
    this.#bytesPerSecondMax = bytesPerSecondMax;
    this.#defer = defer;
  }

  /** Resolves when `bytes` may be read. Rejects with the signal's reason. */
  async take(bytes: number, signal: AbortSignal): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    const rate = this.#bytesPerSecondMax();
    // A new rate resets the pacer: waits that were computed from a very low rate could last for hours.
    if (rate !== this.#rate) [this.#pacer, this.#rate] = [new Pacer(CREDIT_MS), rate];
    const dueMs = nowMs + this.#pacer.delayMs(nowMs);
    this.#pacer.count(bytes, rate, nowMs);
    while (this.#clock.monotonicMs() < dueMs && !signal.aborted && this.#bytesPerSecondMax() === rate) {
      const waitMs = Math.min(WAIT_MS_MAX, Math.ceil(dueMs - this.#clock.monotonicMs()));
      await nextEvent(this.#clock, waitMs, abortOf(signal));
    }
    this.#turn = this.#turn.then(() => new Promise((resolve) => this.#defer(resolve)));
    await this.#turn;
    signal.throwIfAborted();
  }
}
