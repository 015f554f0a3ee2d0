/** A concurrency limit, shared by all users. */
export class Slots {
  readonly #max: number;
  readonly #refusal: () => Error;
  #used = 0;

  constructor(max: number, refusal: () => Error) {
    this.#max = max;
    this.#refusal = refusal;
  }

  /** Throws at the limit. Call the returned function once, when the work has ended. */
  take(): () => void {
    if (this.#used >= this.#max) throw this.#refusal();
    this.#used++;
    return () => void this.#used--;
  }
}
