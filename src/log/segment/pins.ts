import { type Clock, NO_ITEMS } from '../../base/index.ts';
import type { Offset } from '../types.ts';

/** A reader that gets no further for this long must not hold up retention and compaction. */
export const PIN_IDLE_MS_MAX = 300_000;

/** Keeps segments in the log for a reader. Once it has lapsed, reads of segments that have left fail. */
export interface Pin {
  /** Extends the pin; false if it had lapsed. To be called only when bytes of the segments were read. */
  progress(): boolean;
  /** May be called more than once. */
  release(): void;
}

/** The readers that need files of a log. */
export class Pins {
  readonly #clock: Clock;
  #all: readonly { readonly from: Offset; readonly untilMs: number }[] = NO_ITEMS;
  #released: PromiseWithResolvers<void> | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Segments with records from this offset on must stay; Infinity if nothing is pinned. */
  get from(): Offset {
    const nowMs = this.#clock.monotonicMs();
    return Math.min(...this.#all.filter(({ untilMs }) => nowMs < untilMs).map(({ from }) => from));
  }

  nextRelease(): Promise<void> {
    this.#released ??= Promise.withResolvers();
    return this.#released.promise;
  }

  add(from: Offset): Pin {
    const pin = { from, untilMs: 0 };
    const progress = (): boolean => {
      const nowMs = this.#clock.monotonicMs();
      const isValid = nowMs < pin.untilMs;
      pin.untilMs = nowMs + PIN_IDLE_MS_MAX;
      return isValid;
    };
    const release = (): void => {
      this.#all = this.#all.filter((each) => each !== pin);
      this.#released?.resolve();
      this.#released = undefined;
    };
    progress();
    this.#all = [...this.#all, pin];
    return { progress, release };
  }
}
