import { Limiter } from '../../../base/index.ts';
import { HttpError, type SchemaSource } from '../../api/index.ts';
import { WorkerPool } from './worker-pool.ts';

/** Scans that share the threads at the same time. Others wait in order. */
const RUNNING_MAX = 8;
const WAITING_MAX = 64;
/** A matcher that takes longer for one record ends its scan. */
const MATCH_MS_MAX = 10_000;

/** The threads of a web process, which all its scanners share, and how many scans may use them. */
export class ScanThreads {
  readonly pool: WorkerPool;
  readonly #limiter = new Limiter(RUNNING_MAX);
  #scans = 0;
  #lastTaskId = 0;

  /** `threads` defaults to one less than there are cores, and at most 6. */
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
  enter(): Promise<void> {
    if (this.#scans >= RUNNING_MAX + WAITING_MAX) {
      throw new HttpError(429, `${this.#scans} scans are running or waiting: try again when some have ended`);
    }
    this.#scans++;
    return this.#limiter.enter() ?? Promise.resolve();
  }

  /** Matchers are kept by the number of their scan. */
  nextTaskId(): number {
    return ++this.#lastTaskId;
  }

  leave(): void {
    this.#scans--;
    this.#limiter.leave();
  }
}
