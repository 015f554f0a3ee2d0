interface RateLimitOptions {
  /** A client that has used nothing for this long can use as much at once. */
  readonly burstSeconds: number;
  /** Longest pause: a single request that takes more of the rate is forgiven the rest. */
  readonly debtSeconds: number;
}

/** For time and connections. */
const USUAL: RateLimitOptions = { burstSeconds: 1, debtSeconds: 10 };

/** Keeps a use at a rate per second, with pauses after each use that was too early. */
export class RateLimit {
  rate: number;
  readonly #options: RateLimitOptions;
  /** What can be used now; negative: a debt. */
  #credit: number;
  #countedMs: number;

  constructor(rate: number, nowMs: number, options = USUAL) {
    this.rate = rate;
    this.#options = options;
    this.#credit = rate * options.burstSeconds;
    this.#countedMs = nowMs;
  }

  /** Whether this much could be used now without a pause. */
  has(amount: number, nowMs: number): boolean {
    this.use(0, nowMs);
    return this.#credit >= amount;
  }

  /** Counts a use. Returns for how long its client has to pause, in milliseconds. */
  use(amount: number, nowMs: number): number {
    const { burstSeconds, debtSeconds } = this.#options;
    const earned = ((nowMs - this.#countedMs) / 1_000) * this.rate;
    const credit = Math.min(this.rate * burstSeconds, this.#credit + earned) - amount;
    this.#credit = Math.max(credit, -this.rate * debtSeconds);
    this.#countedMs = nowMs;
    return this.#credit >= 0 ? 0 : (-this.#credit / this.rate) * 1_000;
  }
}
