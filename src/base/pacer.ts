/**
 * Spaces out transfers: each is paid for with time, at the rate that applies when it is counted. Unlike in a
 * TokenBucket, a later change of the rate does not change that time, so transfers that already wait keep their order.
 */
export class Pacer {
  readonly #creditMs: number;
  #paidUntilMs = 0;

  /** `creditMs` is the unused time that may be made up for. */
  constructor(creditMs = 0) {
    this.#creditMs = creditMs;
  }

  /** The time until everything that was counted is paid for; 0 or less if it is. */
  delayMs(nowMs: number): number {
    return this.#paidUntilMs - nowMs;
  }

  count(bytes: number, bytesPerSecond: number, nowMs: number): void {
    this.#paidUntilMs = Math.max(this.#paidUntilMs, nowMs - this.#creditMs) + (bytes * 1_000) / bytesPerSecond;
  }
}
