/**
 * Lets a limited number of tasks run at a time; the others wait in the order of their calls. The callers limit how many
 * wait.
 */
export class Limiter {
  readonly #runningMax: number;
  #running = 0;
  readonly #waiting = new Set<() => void>();

  constructor(runningMax: number) {
    this.#runningMax = runningMax;
  }

  /** Runs `task`, at once if there is room. The promise settles as that of the task. */
  async run<Result>(task: () => Promise<Result>): Promise<Result> {
    const turn = this.enter();
    if (turn !== undefined) await turn;
    try {
      return await task();
    } finally {
      this.leave();
    }
  }

  /** Acquires a slot, for work that is not a single function. Returns undefined if one is free, otherwise a promise. */
  enter(): Promise<void> | undefined {
    if (this.#running < this.#runningMax) {
      this.#running++;
      return undefined;
    }
    return new Promise((resolve) => this.#waiting.add(resolve));
  }

  /** To be called once for each `enter`, when the work has ended. */
  leave(): void {
    for (const next of this.#waiting) {
      // The first waiter takes over the slot.
      this.#waiting.delete(next);
      next();
      return;
    }
    this.#running--;
  }
}
