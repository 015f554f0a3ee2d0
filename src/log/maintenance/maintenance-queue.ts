import { isFatal } from '../errors.ts';
import type { LogError } from '../types.ts';

type Job = () => Promise<unknown>;

export interface MaintenanceQueueOptions {
  /** Returns what to do while no job waits; undefined if there is nothing to do. */
  readonly nextJob: () => Job | undefined;
  /** Receives the errors of jobs that nobody waits for, and all after which the disk cannot be trusted. */
  readonly onError: (error: unknown) => void;
}

/**
 * Runs everything that changes segments or checkpoints, one job at a time, so that a checkpoint never sees half a
 * flush. No acknowledgement waits for it.
 */
export class MaintenanceQueue {
  readonly #options: MaintenanceQueueOptions;
  readonly #jobs: { readonly job: Job; readonly reject?: (error: LogError) => void }[] = [];
  #running: Promise<void> | undefined;
  #isStopped = false;
  /** The error that ended the queue; later jobs are rejected with it. */
  #failure: LogError | undefined;

  constructor(options: MaintenanceQueueOptions) {
    this.#options = options;
  }

  get failure(): LogError | undefined {
    return this.#failure;
  }

  /** Runs `job` in its turn; resolves or rejects as it does. */
  run<T>(job: () => Promise<T>): Promise<T> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    return new Promise((resolve, reject) => {
      const settling: Job = () =>
        job().then(resolve, (error: unknown) => {
          reject(error);
          if (isFatal(error)) throw error;
        });
      this.#jobs.push({ job: settling, reject });
      this.wake();
    });
  }

  /** Like `run`, for a job that nobody waits for. */
  push(job: Job): void {
    this.#jobs.push({ job });
    this.wake();
  }

  /** Called when `nextJob` may have something to do. */
  wake(): void {
    if (this.#running !== undefined || this.#isStopped) return;
    this.#running = this.#work().finally(() => {
      this.#running = undefined;
      if (this.#jobs.length > 0 || this.#options.nextJob() !== undefined) this.wake();
    });
  }

  async #work(): Promise<void> {
    while (!this.#isStopped) {
      const job = this.#jobs.shift()?.job ?? this.#options.nextJob();
      if (job === undefined) return;
      try {
        await job();
      } catch (error) {
        this.#options.onError(error);
      }
    }
  }

  /** Ends the queue with an error, which also rejects the waiting jobs. */
  fail(error: LogError): void {
    this.#isStopped = true;
    this.#failure = error;
    for (const { reject } of this.#jobs.splice(0)) reject?.(error);
  }

  /** Resolves when the current job has ended; the others are dropped. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }
}
