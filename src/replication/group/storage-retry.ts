import type { PartitionLog } from '../../log/index.ts';
import type { NodeScheduler } from './node-scheduler.ts';

/** How often a log that rejects writes is tried again, in milliseconds. */
const RETRY_INTERVAL_MS = 1_000;

export interface StorageRetryOptions {
  readonly log: Pick<PartitionLog, 'resume' | 'failure'>;
  readonly scheduler: Pick<NodeScheduler, 'after'>;
  /** Whether the group is open and still waits for its log. */
  readonly isWaiting: () => boolean;
  /** Whether a snapshot is replacing the log. */
  readonly isBusy: () => boolean;
  /** The log accepts writes again. */
  readonly onResumed: () => void;
}

/** Tries a log that rejects writes again, until its group continues or is closed. */
export class StorageRetry {
  readonly #options: StorageRetryOptions;
  #isRunning = false;

  constructor(options: StorageRetryOptions) {
    this.#options = options;
  }

  start(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#options.scheduler.after(RETRY_INTERVAL_MS, () => void this.#try());
  }

  async #try(): Promise<void> {
    const { log, isWaiting, isBusy, onResumed } = this.#options;
    const isPossible =
      isWaiting() &&
      !isBusy() &&
      (await log.resume().then(
        () => true,
        () => false,
      ));
    if (isPossible && isWaiting() && log.failure === undefined) onResumed();
    this.#isRunning = false;
    if (isWaiting()) this.start();
  }
}
