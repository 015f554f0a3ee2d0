import { isDeepStrictEqual } from 'node:util';
import {
  type Commit,
  durationMs,
  isAlert,
  type Progress,
  type RunReport,
  type SavedQuery,
} from '../../../saved-queries/index.ts';
import { type ActAs, type FairLimiter, statusOf, type WebHost, type WebServices } from '../../api/index.ts';
import { type Effect, effectOf, failureOf, TooMuchError } from './effects.ts';
import { openOutput } from './output.ts';
import { nextTick } from './ticks.ts';

/** A failure that may pass, such as an election, counts as an error once it has lasted this long. */
const PATIENCE_MS = 10_000;
/** The pause after such a failure, and the longest one after an error. */
const [RETRY_MS, ERROR_RETRY_MS] = [1_000, 60_000];
const MESSAGE_LENGTH_MAX = 1_000;

export interface JobContext {
  readonly host: WebHost;
  readonly actAs: ActAs;
  turnsFor(query: SavedQuery): FairLimiter | undefined;
  report(report: RunReport): void;
}

/** Runs one schedule or alert, one run at a time. */
export class Job {
  readonly #name: string;
  readonly #context: JobContext;
  readonly #closing = new AbortController();
  #savedMs = 0;
  #dueMs = 0;
  #isRunning = false;
  /** The latest run. One that has changed nothing but the time is not committed. */
  #latest: Progress | undefined;
  /** An alert's window start changes with each run, which alone is not worth a commit. */
  #windowStart: Progress['windowStart'];
  #failingSinceMs: number | undefined;
  /** The part of the new records that the next run reads. */
  #share = 1;

  constructor(name: string, context: JobContext) {
    this.#name = name;
    this.#context = context;
  }

  close(): void {
    this.#closing.abort();
  }

  /** Starts the runs that are due, unless one is in progress. `savedMs` identifies the present definition. */
  poll(savedMs: number): void {
    if (this.#isRunning) return;
    if (savedMs !== this.#savedMs) [this.#savedMs, this.#dueMs, this.#share] = [savedMs, 0, 1];
    if (Date.now() < this.#dueMs) return;
    this.#isRunning = true;
    void this.#runDue().finally(() => {
      this.#isRunning = false;
    });
  }

  async #runDue(): Promise<void> {
    while (Date.now() >= this.#dueMs && !this.#closing.signal.aborted) {
      this.#dueMs = await this.#step().catch((error: unknown) => {
        this.#context.host.logger.debug({ err: error, query: this.#name }, 'cannot begin or commit a run');
        this.#context.report({ warnings: [`the run cannot be committed: ${(error as Error).message}`] });
        return Date.now() + RETRY_MS;
      });
    }
  }

  /** Runs once if that is due. Returns the time of the next step. */
  async #step(): Promise<number> {
    const query = await this.#context.host.ownNode.ask('beginRun', this.#name);
    if (query?.definition.every === undefined) return Number.POSITIVE_INFINITY;
    if (query.progress.lastMs === undefined) this.#windowStart = undefined;
    const { definition, progress, owner } = query;
    const latest = this.#latest?.serial === progress.serial ? this.#latest : progress;
    const atMs = this.#share < 1 ? Date.now() - durationMs(definition.delay) : nextTick(query, latest, Date.now());
    const dueMs = atMs + durationMs(definition.delay);
    if (dueMs > Date.now()) return dueMs;
    const start = this.#windowStart && { windowStart: this.#windowStart };
    const known = { ...query, progress: { ...start, ...progress } };
    let startMs = Date.now();
    try {
      const run = (): Promise<Effect> => {
        startMs = Date.now();
        return this.#asOwner(query, (services, signal) =>
          effectOf(known, services, { atMs, share: this.#share, signal }),
        );
      };
      const effect = await (this.#context.turnsFor(query)?.run(owner.name, run) ?? run());
      return await this.#succeed(query, effect, startMs);
    } catch (error) {
      if (this.#closing.signal.aborted) return 0;
      return this.#fail(query, error as Error, startMs);
    }
  }

  async #succeed(query: SavedQuery, { commit, report, hasMore }: Effect, startMs: number): Promise<number> {
    const { windowStart, ...progress } = commit.progress;
    // The node's metadata is behind, or the query has changed.
    if (!(await this.#commit(query, isAlert(query.definition) ? { ...commit, progress } : commit)))
      return Date.now() + RETRY_MS;
    this.#windowStart = windowStart;
    if (progress.error !== undefined) this.#logError(query, progress.error.message);
    this.#failingSinceMs = undefined;
    this.#share = hasMore ? Math.min(1 - Number.EPSILON, 2 * this.#share) : 1;
    this.#context.report({ ...report, ranMs: Date.now(), tookMs: Date.now() - startMs });
    return 0;
  }

  async #fail(query: SavedQuery, error: Error, startMs: number): Promise<number> {
    const { definition, progress } = query;
    const status = statusOf(error);
    const isTooMuch = error instanceof TooMuchError || status === 504 || error.message.endsWith('the time is up');
    // The value of an alert would be wrong for a part of the records.
    if (isTooMuch && definition.newRecords && !isAlert(definition) && this.#share > 2 ** -40) {
      this.#share /= 4;
      if (error instanceof TooMuchError) return 0;
    }
    this.#failingSinceMs ??= startMs;
    const mayPass = status >= 500 || status === 429;
    if (mayPass && Date.now() - this.#failingSinceMs < PATIENCE_MS) return Date.now() + RETRY_MS;
    const message = error.message.slice(0, MESSAGE_LENGTH_MAX).toWellFormed();
    this.#logError(query, message);
    const failure = (partitions?: number): Commit => failureOf(query, message, Date.now(), partitions);
    const record = async (): Promise<boolean> => {
      const open = (services: WebServices) => openOutput(services.kafka, definition);
      return this.#commit(query, failure(definition.into === undefined ? 1 : await this.#asOwner(query, open)));
    };
    // The error may be that the alert's topic cannot be written.
    const hasRecord = isAlert(definition) && progress.error === undefined && (await record().catch(() => false));
    if (!hasRecord) await this.#commit(query, failure());
    return Date.now() + Math.min(durationMs(definition.every), ERROR_RETRY_MS);
  }

  #logError({ name, progress }: SavedQuery, message: string): void {
    if (progress.error === undefined)
      this.#context.host.logger.warn({ query: name }, `the saved query ${name} fails: ${message}`);
  }

  async #commit(query: SavedQuery, commit: Commit): Promise<boolean> {
    const { serial, lastMs } = query.progress;
    // A schedule's window must not run again, even if it had no rows: late records would make that another result.
    const isTimeKept = (isAlert(query.definition) || query.definition.window === undefined) && lastMs !== undefined;
    const unchanged = { ...commit.progress, serial, ...(isTimeKept && { lastMs }) };
    const isEmpty = commit.output === undefined && commit.notices.length === 0;
    const isIdle = isEmpty && isDeepStrictEqual([unchanged, commit.reads], [query.progress, query.reads]);
    if (!isIdle && !(await this.#context.host.ownNode.ask('commitRun', commit))) return false;
    const hasFailed = commit.progress.error !== undefined && commit.progress.lastMs === lastMs;
    const kept = hasFailed && this.#latest?.serial === serial ? this.#latest : commit.progress;
    this.#latest = { ...kept, serial: isIdle ? serial : commit.progress.serial };
    return true;
  }

  async #asOwner<Result>(
    { name, owner }: SavedQuery,
    work: (services: WebServices, signal: AbortSignal) => Promise<Result>,
  ): Promise<Result> {
    const { host, actAs } = this.#context;
    const ended = new AbortController();
    const session = await host.ownNode.ask('ownerSession', name);
    const { services, release } = await actAs(session, owner.host, () => ended.abort());
    try {
      return await work(services, AbortSignal.any([ended.signal, this.#closing.signal]));
    } finally {
      release();
    }
  }
}
