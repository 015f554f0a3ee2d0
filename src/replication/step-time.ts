import type { Clock } from '../base/index.ts';

/** The monotonic time for metrics, read once for all partitions of a commit. */
export class StepTime {
  readonly #clock: Clock;
  #ms: number | undefined;
  readonly #forget = (): void => {
    this.#ms = undefined;
  };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get ms(): number {
    return this.#ms ?? this.#read();
  }

  #read(): number {
    this.#ms = this.#clock.monotonicMs();
    void Promise.resolve().then(this.#forget);
    return this.#ms;
  }
}
