import type { Clock, Timer } from '../../base/index.ts';

/** Encoding this many responses takes a few milliseconds. */
const REPLIES_AT_ONCE = 100;
/** After this time, the event loop has had the chance to run other work. */
const PAUSE_MS = 2;

/**
 * Sends the replies to requests that have waited, a limited number at once: the end of a rebalance responds to all
 * members of a group together. Holds one reply for each request at most.
 */
export class ReplyQueue {
  readonly #clock: Clock;
  #waiting: (() => void)[] = [];
  #sent = 0;
  #beganMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `send` now or, in the order of the calls, in a later turn of the event loop. */
  add(send: () => void): void {
    if (this.#timer !== undefined) {
      this.#waiting.push(send);
      return;
    }
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#beganMs >= PAUSE_MS) {
      this.#beganMs = nowMs;
      this.#sent = 0;
    }
    if (this.#sent === REPLIES_AT_ONCE) {
      this.#waiting.push(send);
      this.#timer = this.#clock.setTimer(0, this.#next);
      return;
    }
    this.#sent += 1;
    send();
  }

  /** Sends everything that waits. */
  flush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    for (const send of this.#waiting.splice(0)) send();
  }

  readonly #next = (): void => {
    const next = this.#waiting.splice(0, REPLIES_AT_ONCE);
    this.#timer = this.#waiting.length === 0 ? undefined : this.#clock.setTimer(0, this.#next);
    this.#beganMs = this.#clock.monotonicMs();
    this.#sent = next.length;
    for (const send of next) send();
  };
}
