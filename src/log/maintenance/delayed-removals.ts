import type { Clock, Logger, Timer } from '../../base/index.ts';

/** Removes files and folders after Kafka's `file.delete.delay.ms`, or sooner if their space is needed. */
export class DelayedRemovals {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #waiting = new Map<() => Promise<void>, Timer>();

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  add(path: string, delayMs: number, remove: () => Promise<void>): void {
    const run = (): Promise<void> => {
      this.#waiting.get(run)?.cancel();
      this.#waiting.delete(run);
      return remove().catch((error: Error) => this.#logger.warn({ path }, `not removed: ${error.message}`));
    };
    this.#waiting.set(
      run,
      this.#clock.setTimer(delayMs, () => void run()),
    );
  }

  /** Removes everything now. Never rejects. */
  async hurry(): Promise<void> {
    for (const run of this.#waiting.keys()) await run();
  }

  /** Cancels what is not due yet; it is removed after the next start. */
  stop(): void {
    for (const timer of this.#waiting.values()) timer.cancel();
    this.#waiting.clear();
  }
}
