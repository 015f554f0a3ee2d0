import { Limiter } from '../../../base/index.ts';
import { HttpError, type WebServices } from '../../api/index.ts';
import { WorkerPool } from './worker-pool.ts';

/** Scans that share the threads at the same time. Others wait in order. */
const RUNNING_MAX = 8;
const WAITING_MAX = 64;

/** The threads of a web process, which all its scanners share, and how many scans may use them. */
export class ScanThreads {
  readonly pool: WorkerPool;
  readonly #limiter = new Limiter(RUNNING_MAX);
  #scans = 0;
  #users = 0;
  #lastTaskId = 0;

  static readonly #shared = new WeakMap<WebServices, ScanThreads>();

  private constructor(services: WebServices, matchMsMax: number, threads: number | undefined) {
    this.pool = new WorkerPool(services.schemas, matchMsMax, threads);
  }

  /** To be released with `release`. */
  static of(services: WebServices, matchMsMax: number, threads?: number): ScanThreads {
    const shared = ScanThreads.#shared.get(services) ?? new ScanThreads(services, matchMsMax, threads);
    ScanThreads.#shared.set(services, shared);
    shared.#users++;
    return shared;
  }

  async release(services: WebServices): Promise<void> {
    if (--this.#users > 0) return;
    ScanThreads.#shared.delete(services);
    await this.pool.close();
  }

  /** Resolves when a scan may begin; `leave` must follow. Throws HttpError if too many wait. */
  enter(): Promise<void> {
    if (this.#scans >= RUNNING_MAX + WAITING_MAX) {
      throw new HttpError(503, `${this.#scans} scans are running or waiting: try again when some have ended`);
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
