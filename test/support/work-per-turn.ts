import type { Clock } from '../../src/base/index.ts';

/** Counts pieces of work, each of which takes a millisecond on its clock, and the most that ran without a pause. */
export class WorkPerTurn {
  total = 0;
  most = 0;
  #inTurn = 0;

  readonly count = (): void => {
    this.total++;
    if (this.#inTurn++ === 0) setImmediate(() => this.#endTurn());
    this.most = Math.max(this.most, this.#inTurn);
  };

  /** Its timers fire in the next turn, whatever their delay. */
  readonly clock: Clock = {
    wallMs: () => 0,
    monotonicMs: () => this.total,
    setTimer: (_delayMs, callback) => {
      const immediate = setImmediate(callback);
      return { cancel: () => clearImmediate(immediate) };
    },
  };

  #endTurn(): void {
    this.#inTurn = 0;
  }
}
