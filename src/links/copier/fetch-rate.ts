import type { Clock } from '../../base/index.ts';

/** Maximum burst: how much unused time may be made up for. */
const BURST_MS = 250;

/** Spaces out fetches, so that their bytes stay below a rate on average. */
export class FetchRate {
  /** The rate limit; 0: none. */
  bytesPerSecond = 0;
  readonly #clock: Clock;
  /** Bytes that were fetched ahead of the rate; negative after a pause. */
  #aheadBytes = 0;
  #countedMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#countedMs = clock.monotonicMs();
  }

  /** The time until the next fetch may begin. */
  get delayMs(): number {
    this.count(0);
    return this.#aheadBytes <= 0 ? 0 : (this.#aheadBytes / this.bytesPerSecond) * 1000;
  }

  /** The size of a response that keeps the rate even. */
  get responseBytesMax(): number {
    return this.bytesPerSecond === 0 ? Number.POSITIVE_INFINITY : Math.ceil((this.bytesPerSecond * BURST_MS) / 1000);
  }

  count(bytes: number): void {
    const nowMs = this.#clock.monotonicMs();
    const bytesPerMs = this.bytesPerSecond / 1000;
    const ahead = Math.max(-bytesPerMs * BURST_MS, this.#aheadBytes - (nowMs - this.#countedMs) * bytesPerMs);
    this.#aheadBytes = bytesPerMs === 0 ? 0 : ahead + bytes;
    this.#countedMs = nowMs;
  }
}
