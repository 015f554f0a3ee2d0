import { availableParallelism } from 'node:os';
import type { SchemaSource } from '../../../schemas/index.ts';
import type { UserName } from '../../api/index.ts';
import type { SliceOrder, SliceResult } from '../work/messages.ts';
import { ScanWorker } from './scan-worker.ts';

/** More threads would not help, since memory bandwidth is the limit. */
const THREADS_MAX = 6;
const CHECK_MS = 250;
/** Idle threads exit after this time. */
const IDLE_MS = 60_000;

/** Leaves one core to the server. */
export function usefulThreads(): number {
  return Math.max(1, Math.min(THREADS_MAX, availableParallelism() - 1));
}

/** Gives out slices, and takes their results. */
export interface SliceGiver {
  readonly taskId: number;
  /** Undefined if there is nothing to do now. `wake` the pool when that changes. */
  nextSlice(): { readonly order: SliceOrder; settle(result: SliceResult, worker: unknown): void } | undefined;
  fail(error: Error): void;
}

/**
 * Worker threads that users share round-robin, as do the scans of one user. A slice of a slow filter can take minutes,
 * so one more thread starts for a user who would otherwise have none.
 */
export class WorkerPool {
  readonly #schemas: SchemaSource;
  readonly #matchMsMax: number;
  readonly #sizeMax: number;
  readonly #workers = new Set<ScanWorker>();
  /** The workers whose summaries are part of a scan's result, including those that have ended. */
  readonly #summarizers = new WeakMap<SliceGiver, Set<ScanWorker>>();
  /** Users and their scans, both in round-robin order. */
  readonly #scans = new Map<UserName, Set<SliceGiver>>();
  /** The user for whom each worker has run its latest slice. */
  readonly #users = new WeakMap<ScanWorker, UserName>();
  #timer: NodeJS.Timeout | undefined;
  #lastUsedMs = 0;
  #isClosed = false;

  /** `threads`: maximum number of threads. */
  constructor(schemas: SchemaSource, matchMsMax: number, threads: number | undefined) {
    this.#schemas = schemas;
    this.#matchMsMax = matchMsMax;
    this.#sizeMax = threads ?? usefulThreads();
  }

  add(scan: SliceGiver, user: UserName): void {
    this.#scans.getOrInsertComputed(user, () => new Set()).add(scan);
    this.wake();
  }

  /** Starts a thread if there is none, so that it is there when a scan needs it. */
  warmUp(): void {
    if (this.#workers.size === 0 && !this.#isClosed) this.#start();
  }

  /** Ends the work for a scan, and returns the last summaries of its matchers. Rejects if one is lost. */
  async remove(scan: SliceGiver, wantsSummaries: boolean): Promise<unknown[]> {
    const [user, own] = this.#scans.entries().find(([, scans]) => scans.has(scan)) ?? [];
    if (own === undefined) return [];
    own.delete(scan);
    if (own.size === 0) this.#scans.delete(user);
    for (const worker of this.#workers) worker.cancel(scan.taskId);
    const needed = (wantsSummaries && this.#summarizers.get(scan)) || new Set<ScanWorker>();
    for (const worker of this.#workers) if (!needed.has(worker)) worker.finish(scan.taskId).catch(() => {});
    const finishing = [...needed].map((worker) => worker.finish(scan.taskId));
    return (await Promise.all(finishing)).filter((summary) => summary !== undefined);
  }

  wake(): void {
    while (!this.#isClosed && this.#giveSlice());
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#timer);
    for (const scans of this.#scans.values()) for (const scan of scans) scan.fail(new Error('the server stops'));
    await Promise.all([...this.#workers].map((worker) => worker.terminate()));
  }

  /** False if no scan has work, or no thread is free for it. */
  #giveSlice(): boolean {
    const busy = [...this.#workers].filter(({ isBusy }) => isBusy).map((worker) => this.#users.get(worker));
    for (const [user, scans] of this.#scans) {
      if (busy.length >= this.#sizeMax + (busy.includes(user) ? 0 : 1)) continue;
      for (const scan of scans) {
        const slice = scan.nextSlice();
        if (slice === undefined) continue;
        scans.delete(scan);
        this.#scans.delete(user);
        this.#scans.set(user, scans.add(scan));
        this.#run(scan, slice, user);
        return true;
      }
    }
    return false;
  }

  #run(scan: SliceGiver, slice: NonNullable<ReturnType<SliceGiver['nextSlice']>>, user: UserName): void {
    const idle = [...this.#workers].filter(({ isBusy }) => !isBusy);
    // A slow slice in another user's thread would hold back the summary of that user's scan.
    const worker = idle.find((each) => this.#users.get(each) === user) ?? idle[0] ?? this.#start();
    this.#users.set(worker, user);
    worker
      .run(slice.order)
      .then(
        (result) => {
          if (result.hasSummary) this.#summarizers.set(scan, (this.#summarizers.get(scan) ?? new Set()).add(worker));
          slice.settle(result, worker);
        },
        (error: Error) => scan.fail(error),
      )
      .finally(() => this.wake());
  }

  #start(): ScanWorker {
    const worker = new ScanWorker(this.#schemas, this.#matchMsMax, () => {
      this.#workers.delete(worker);
      this.wake();
    });
    this.#workers.add(worker);
    this.#timer ??= setInterval(() => this.#check(), CHECK_MS).unref();
    return worker;
  }

  #check(): void {
    const nowMs = performance.now();
    for (const worker of this.#workers) worker.check(nowMs);
    this.#lastUsedMs ||= nowMs;
    if (this.#scans.size > 0) this.#lastUsedMs = nowMs;
    else if (nowMs - this.#lastUsedMs > IDLE_MS) {
      clearInterval(this.#timer);
      this.#timer = undefined;
      this.#lastUsedMs = 0;
      for (const worker of this.#workers) void worker.terminate();
    }
  }
}
