interface TokenBucketOptions {
  /** Burst capacity, in seconds of the rate. */
  readonly burstSeconds: number;
  /** Maximum throttle time; debt beyond it is forgiven. */
  readonly debtSeconds: number;
}

/** Defaults for request time and connection quotas. */
const USUAL: TokenBucketOptions = { burstSeconds: 1, debtSeconds: 10 };

/** Limits usage to a rate per second by pausing a client after it exceeds its credit. */
export class TokenBucket {
  rate: number;
  readonly #options: TokenBucketOptions;
  /** Available credit; negative if the client is in debt. */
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
