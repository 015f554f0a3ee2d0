import { type Clock, fairStepMs } from '../../base/index.ts';

/** How long requests may occupy one turn of the event loop, before timers, disk and other nodes are served. */
const TURN_MS_MAX = 3;

/** A connection that continues in a later turn. */
export interface TurnTaker {
  takeTurn(): void;
}

/**
 * Spreads the requests of many connections over turns of the event loop, because thousands of sockets can become
 * readable in one turn. When the time of a turn is used up, connections wait here in order of arrival. Holds each
 * connection at most once.
 */
export class Turns {
  readonly #clock: Clock;
  #waiting: TurnTaker[] = [];
  #beganMs = 0;
  /** When the last turn left connections waiting. */
  #cutMs: number | undefined;
  #isCounting = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether this turn has time left for another connection. */
  hasRoom(nowMs: number): boolean {
    if (!this.#isCounting) {
      this.#isCounting = true;
      this.#beganMs = nowMs;
      setImmediate(this.#next);
      return true;
    }
    return this.#waiting.length === 0 && nowMs - this.#beganMs < TURN_MS_MAX;
  }

  wait(taker: TurnTaker): void {
    this.#waiting.push(taker);
  }

  readonly #next = (): void => {
    this.#beganMs = this.#clock.monotonicMs();
    const turnMs = Math.max(TURN_MS_MAX, fairStepMs(this.#beganMs - (this.#cutMs ?? this.#beganMs)) / 2);
    let taken = 0;
    while (taken < this.#waiting.length && this.#clock.monotonicMs() - this.#beganMs < turnMs) {
      this.#waiting[taken++]!.takeTurn();
    }
    this.#waiting = taken === this.#waiting.length ? [] : this.#waiting.slice(taken);
    this.#isCounting = this.#waiting.length > 0;
    this.#cutMs = this.#isCounting ? this.#clock.monotonicMs() : undefined;
    if (this.#isCounting) setImmediate(this.#next);
  };
}
