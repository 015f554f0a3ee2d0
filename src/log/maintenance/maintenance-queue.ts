import { isFatal } from '../errors.ts';
import type { LogError } from '../types.ts';

type Job = () => Promise<unknown>;

export interface MaintenanceQueueOptions {
  /** Returns a job that is due, without any effect; undefined if there is nothing to do. */
  readonly nextJob: () => Job | undefined;
  /** Receives the errors of jobs that nobody waits for, and all after which the disk cannot be trusted. */
  readonly onError: (error: unknown) => void;
}

/** Runs one job at a time. Submitted jobs and those of `nextJob` take turns, so that neither kind starves. */
export class MaintenanceQueue {
  readonly #options: MaintenanceQueueOptions;
  readonly #jobs: { readonly job: Job; readonly reject?: (error: LogError) => void }[] = [];
  #running: Promise<void> | undefined;
  #callers = 0;
  #isWorking = false;
  #isStopped = false;
  /** The error that ended the queue; later jobs are rejected with it. */
  #failure: LogError | undefined;

  constructor(options: MaintenanceQueueOptions) {
    this.#options = options;
  }

  get failure(): LogError | undefined {
    return this.#failure;
  }

  /** Whether a call of `run` has not ended yet. */
  get hasCallers(): boolean {
    return this.#callers > 0;
  }

  /** Runs `job` in its turn; resolves or rejects as it does. */
  run<T>(job: () => Promise<T>): Promise<T> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    this.#callers++;
    return new Promise((resolve, reject) => {
      const settling: Job = () =>
        job()
          .finally(() => this.#callers--)
          .then(resolve, (error: unknown) => {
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
    if (this.#isWorking || this.#isStopped) return;
    // Set first, because a job can lead to another call before it first waits.
    this.#isWorking = true;
    this.#running = this.#work().finally(() => {
      this.#isWorking = false;
      if (this.#jobs.length > 0 || this.#options.nextJob() !== undefined) this.wake();
    });
  }

  async #work(): Promise<void> {
    const { nextJob } = this.#options;
    for (let isDueFirst = false; !this.#isStopped; isDueFirst = !isDueFirst) {
      const job = (isDueFirst ? nextJob() : undefined) ?? this.#jobs.shift()?.job ?? nextJob();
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
