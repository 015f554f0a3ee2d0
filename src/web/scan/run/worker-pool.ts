import { availableParallelism } from 'node:os';
import type { SchemaSource } from '../../../schemas/index.ts';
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

/** Worker threads that several scans share round-robin. */
export class WorkerPool {
  readonly #schemas: SchemaSource;
  readonly #matchMsMax: number;
  readonly #sizeMax: number;
  readonly #workers = new Set<ScanWorker>();
  /** The workers whose summaries are part of a scan's result, including those that have ended. */
  readonly #summarizers = new WeakMap<SliceGiver, Set<ScanWorker>>();
  /** In round-robin order. */
  #scans: SliceGiver[] = [];
  #timer: NodeJS.Timeout | undefined;
  #lastUsedMs = 0;
  #isClosed = false;

  /** `threads`: maximum number of threads. */
  constructor(schemas: SchemaSource, matchMsMax: number, threads: number | undefined) {
    this.#schemas = schemas;
    this.#matchMsMax = matchMsMax;
    this.#sizeMax = threads ?? usefulThreads();
  }

  add(scan: SliceGiver): void {
    this.#scans.push(scan);
    this.wake();
  }

  /** Starts a thread if there is none, so that it is there when a scan needs it. */
  warmUp(): void {
    if (this.#workers.size === 0 && !this.#isClosed) this.#start();
  }

  /** Ends the work for a scan, and returns the last summaries of its matchers. Rejects if one is lost. */
  async remove(scan: SliceGiver, wantsSummaries: boolean): Promise<unknown[]> {
    if (!this.#scans.includes(scan)) return [];
    this.#scans = this.#scans.filter((each) => each !== scan);
    for (const worker of this.#workers) worker.cancel(scan.taskId);
    const needed = (wantsSummaries && this.#summarizers.get(scan)) || new Set<ScanWorker>();
    for (const worker of this.#workers) if (!needed.has(worker)) worker.finish(scan.taskId).catch(() => {});
    const finishing = [...needed].map((worker) => worker.finish(scan.taskId));
    return (await Promise.all(finishing)).filter((summary) => summary !== undefined);
  }

  wake(): void {
    for (;;) {
      const idle = [...this.#workers].find((worker) => !worker.isBusy);
      if (this.#isClosed || (idle === undefined && this.#workers.size >= this.#sizeMax)) return;
      if (!this.#giveSlice(idle)) return;
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#timer);
    for (const scan of this.#scans) scan.fail(new Error('the server stops'));
    await Promise.all([...this.#workers].map((worker) => worker.terminate()));
  }

  /** False if no scan has work. */
  #giveSlice(idle: ScanWorker | undefined): boolean {
    for (const scan of this.#scans) {
      const slice = scan.nextSlice();
      if (slice === undefined) continue;
      this.#scans = [...this.#scans.filter((each) => each !== scan), scan];
      const worker = idle ?? this.#start();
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
      return true;
    }
    return false;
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
    if (this.#scans.length > 0) this.#lastUsedMs = nowMs;
    else if (nowMs - this.#lastUsedMs > IDLE_MS) {
      clearInterval(this.#timer);
      this.#timer = undefined;
      this.#lastUsedMs = 0;
      for (const worker of this.#workers) void worker.terminate();
    }
  }
}
