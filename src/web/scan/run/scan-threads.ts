import { HttpError } from '../../../base/index.ts';
import type { SchemaSource } from '../../../schemas/index.ts';
import { FairLimiter, type UserName } from '../../api/index.ts';
import { WorkerPool } from './worker-pool.ts';

/** Maximum number of concurrent scans. Others wait in a queue. */
const RUNNING_MAX = 8;
const WAITING_MAX = 64;
/** Time limit for matching one record; exceeding it fails the scan. */
const MATCH_MS_MAX = 10_000;

/** The worker threads that all scanners of a web process share, and the limit on concurrent scans. */
export class ScanThreads {
  readonly pool: WorkerPool;
  readonly #limiter = new FairLimiter(RUNNING_MAX);
  #lastTaskId = 0;

  /** `threads` defaults to the number of cores minus one, at most 6. */
  constructor(
    schemas: SchemaSource,
    { matchMsMax = MATCH_MS_MAX, threads }: { readonly matchMsMax?: number; readonly threads?: number } = {},
  ) {
    this.pool = new WorkerPool(schemas, matchMsMax, threads);
  }

  close(): Promise<void> {
    return this.pool.close();
  }

  /** Resolves when a scan may begin; `leave` must follow. Throws HttpError if too many wait. */
  enter(user: UserName): Promise<void> {
    if (this.#limiter.isFull(user, RUNNING_MAX + WAITING_MAX)) {
      throw new HttpError(429, `${this.#limiter.count} scans are running or waiting: try again when some have ended`);
    }
    return this.#limiter.enter(user) ?? Promise.resolve();
  }

  /** Allocates the id of a scan, under which workers keep its matcher. */
  nextTaskId(): number {
    return ++this.#lastTaskId;
  }

  leave(user: UserName): void {
    this.#limiter.leave(user);
  }
}
