import type { Clock, Timer } from '../base/index.ts';
import type { TransferBudget } from './periodic-tasks.ts';

/** Interval of the periodic tasks, in milliseconds. */
const INTERVAL_MS = 250;
/** Leaderships that return to their preferred leaders in one run. */
const TRANSFERS_PER_RUN = 50;

/** Runs the periodic tasks of a node until `close`. */
export class TaskTimer {
  readonly #clock: Clock;
  readonly #preferredLeaderDelayMs: () => number;
  readonly #run: (budget: TransferBudget) => Promise<void>;
  /** When the event loop was last far behind schedule. */
  #busyMs = Number.NEGATIVE_INFINITY;
  /** A run may take several turns of the event loop. No other begins meanwhile. */
  #running: Promise<void> | undefined;
  #timer: Timer;

  constructor(clock: Clock, preferredLeaderDelayMs: () => number, run: (budget: TransferBudget) => Promise<void>) {
    this.#clock = clock;
    this.#preferredLeaderDelayMs = preferredLeaderDelayMs;
    this.#run = run;
    this.#timer = this.#schedule();
  }

  close(): void {
    this.#timer.cancel();
  }

  #schedule(): Timer {
    const dueMs = this.#clock.monotonicMs() + INTERVAL_MS;
    return this.#clock.setTimer(INTERVAL_MS, () => {
      const nowMs = this.#clock.monotonicMs();
      // While the event loop is overloaded, leadership stays where it is: an election costs more than a leader on the
      // wrong node.
      if (nowMs - dueMs > INTERVAL_MS) this.#busyMs = nowMs;
      const isBusy = nowMs - this.#busyMs < this.#preferredLeaderDelayMs();
      this.#running ??= this.#run({ transfers: isBusy ? 0 : TRANSFERS_PER_RUN }).finally(() => {
        this.#running = undefined;
      });
      this.#timer = this.#schedule();
    });
  }
}
