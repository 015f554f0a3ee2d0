import type { Clock } from './clock.ts';
import { fairStepMs } from './steps.ts';

/** Something with data to write, for example a connection. */
export interface Flushable {
  flush(): void;
}

/**
 * Time limit for writing in one turn of the event loop. A group that ends a rebalance responds to a thousand members at
 * once.
 */
const FLUSH_MS_MAX = 3;

/**
 * Writes at the end of the current turn of the event loop, so that everything which is ready in one turn needs one
 * write for each connection. Continues in the next turn when the time limit is reached.
 */
export class FlushQueue {
  readonly #clock: Clock;
  readonly #afterTurn: (callback: () => void) => void;
  #waiting: Flushable[] = [];
  #isPlanned = false;
  /** When the last turn left a rest; infinite if it left none. */
  #cutMs = Number.POSITIVE_INFINITY;

  /** `afterTurn` runs a callback at the end of the current turn. */
  constructor(clock: Clock, afterTurn: (callback: () => void) => void) {
    this.#clock = clock;
    this.#afterTurn = afterTurn;
  }

  /** The caller must not add the same object again before it is flushed. */
  add(flushable: Flushable): void {
    this.#waiting.push(flushable);
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    this.#afterTurn(this.#run);
  }

  readonly #run = (): void => {
    const waiting = this.#waiting;
    this.#waiting = [];
    const beganMs = this.#clock.monotonicMs();
    const limitMs = Math.max(FLUSH_MS_MAX, fairStepMs(beganMs - this.#cutMs));
    let flushed = 0;
    try {
      while (flushed < waiting.length && this.#clock.monotonicMs() - beganMs < limitMs) {
        waiting[flushed++]!.flush();
      }
    } finally {
      const isCutShort = flushed < waiting.length;
      if (isCutShort) this.#waiting = [...waiting.slice(flushed), ...this.#waiting];
      this.#cutMs = isCutShort ? this.#clock.monotonicMs() : Number.POSITIVE_INFINITY;
      this.#isPlanned = this.#waiting.length > 0;
      if (isCutShort) setImmediate(this.#run);
      else if (this.#isPlanned) this.#afterTurn(this.#run);
    }
  };
}
