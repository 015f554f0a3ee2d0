import { offsetCount } from '../offset-count.ts';
import type { ScanHit, ScanProgress, ScanRange } from '../types.ts';
import type { ScanTask, SliceOrder, SliceResult } from '../work/messages.ts';
import { HitMerge } from './hit-merge.ts';
import { PartitionSlices } from './partition-slices.ts';
import type { SliceGiver } from './worker-pool.ts';

/** Maximum number of hits in one event. */
const HITS_MAX = 1_000;
/** Total size of the first slices; small, because the first hit waits for the first slice of every partition. */
const FIRST_SLICES_OFFSETS = 1_000;
const FIRST_SLICE_OFFSETS_MIN = 100;
/** Size of the first slices if the matcher must scan the whole ranges anyway. */
const FIRST_WHOLE_SCAN_OFFSETS = 4_000;

export interface RunOptions {
  readonly task: ScanTask;
  readonly ranges: readonly ScanRange[];
  /** See ScanRequest. */
  readonly skips?: readonly ScanRange[] | undefined;
  readonly hitsMax: number;
  /** See ScannerOptions. */
  readonly waitingBytesMax: number;
  /** For each partition the timestamp at which the scan begins, as far as known. */
  readonly edges: ReadonlyMap<number, number>;
}

/** One scan: which slices are next, and which hits can be delivered. */
export class ScanRun implements SliceGiver {
  readonly #task: ScanTask;
  readonly #partitions: readonly PartitionSlices[];
  readonly #merge: HitMerge;
  readonly #waitingBytesMax: number;
  /** The latest summary of each worker's matcher. */
  readonly #summaries = new Map<unknown, unknown>();
  #hitsLeft: number;
  #progress: ScanProgress;
  #failure: Error | undefined;
  #isStopped = false;
  #changed = Promise.withResolvers<void>();

  constructor({ task, ranges, skips = [], hitsMax, waitingBytesMax, edges }: RunOptions) {
    this.#waitingBytesMax = waitingBytesMax;
    const unknown = task.isNewestFirst ? Number.POSITIVE_INFINITY : Number.NEGATIVE_INFINITY;
    this.#task = task;
    this.#hitsLeft = hitsMax;
    const { isNewestFirst, matcher } = task;
    const firstOffsets =
      matcher !== undefined && hitsMax === Number.POSITIVE_INFINITY
        ? FIRST_WHOLE_SCAN_OFFSETS
        : Math.max(FIRST_SLICE_OFFSETS_MIN, Math.ceil(FIRST_SLICES_OFFSETS / Math.max(2, ranges.length)));
    this.#partitions = ranges.map(
      (range) => new PartitionSlices(range, isNewestFirst, firstOffsets, edges.get(range.partition) ?? unknown),
    );
    const byPartition = Map.groupBy(skips, ({ partition }) => partition);
    for (const each of this.#partitions) each.skip(byPartition.get(each.partition) ?? []);
    this.#merge = new HitMerge(this.#partitions, task.isNewestFirst);
    const totalRecords = offsetCount(ranges);
    this.#progress = { scannedRecords: 0, scannedBytes: 0, totalRecords, hits: 0, place: null };
  }

  get taskId(): number {
    return this.#task.id;
  }

  get progress(): ScanProgress {
    const { scannedRecords } = this.#progress;
    return {
      ...this.#progress,
      scannedRecords: this.#partitions.reduce((sum, each) => sum + each.skipped, scannedRecords),
    };
  }

  get summaries(): readonly unknown[] {
    return [...this.#summaries.values()];
  }

  get isComplete(): boolean {
    return this.#hitsLeft <= 0 || this.#partitions.every(({ isFinished }) => isFinished);
  }

  /** Partitions that are not finished. */
  get open(): readonly number[] {
    return this.#partitions.filter(({ isFinished }) => !isFinished).map(({ partition }) => partition);
  }

  /** Resolves when there are hits, or no more work; or after `msMax`, or after `stop`. */
  async news(msMax: number): Promise<void> {
    const endMs = performance.now() + msMax;
    const timer = setTimeout(() => this.#wake(), msMax);
    while (!this.#isStopped && this.#failure === undefined && !this.isComplete && !this.#merge.hasNext) {
      await this.#changed.promise;
      if (performance.now() >= endMs) break;
    }
    clearTimeout(timer);
  }

  /** Stops the scan when its results are no longer needed. */
  stop(): void {
    this.#isStopped = true;
    this.#wake();
  }

  /** Returns the next hits in order. Throws the error that ended the scan, if any. */
  takeHits(): readonly ScanHit[] {
    if (this.#failure !== undefined) throw this.#failure;
    const hits = this.#merge.take(Math.min(this.#hitsLeft, HITS_MAX));
    this.#hitsLeft -= hits.length;
    this.#progress = { ...this.#progress, hits: this.#progress.hits + hits.length };
    return hits;
  }

  /** Records before `offset` were deleted, or are not needed. */
  raiseStart(partition: number, offset: number): void {
    this.#partitions.find((each) => each.partition === partition)?.raiseStart(offset);
    this.#wake();
  }

  fail(error: Error): void {
    this.#failure ??= error;
    this.#wake();
  }

  nextSlice(): { readonly order: SliceOrder; settle(result: SliceResult, worker: unknown): void } | undefined {
    if (this.#isStopped || this.#failure !== undefined || this.#hitsLeft <= 0) return undefined;
    const partition = this.#nextPartition();
    if (partition === undefined) return undefined;
    const { range, settle } = partition.begin();
    return {
      order: { task: this.#task, range, hitsMax: this.#hitsLeft },
      settle: (result, worker) => {
        settle(result);
        this.#note(result, worker);
        this.#wake();
      },
    };
  }

  /** Chooses the partition that blocks the next hits; with several workers, other partitions too. */
  #nextPartition(): PartitionSlices | undefined {
    const waitingBytes = this.#partitions.reduce((sum, each) => sum + each.waitingBytes, 0);
    const isFull = waitingBytes > this.#waitingBytesMax;
    if (isFull && this.#merge.hasNext) return undefined;
    let best: PartitionSlices | undefined;
    for (const each of this.#partitions) {
      if (!each.hasSlice || (isFull && each.running > 0)) continue;
      // A partition without a next hit may block others, however many later hits it has.
      if (each.nextHitMs !== undefined && (isFull || each.waitingHits >= this.#hitsLeft)) continue;
      if (best === undefined || this.#isBetter(each, best)) best = each;
    }
    return best;
  }

  #isBetter(a: PartitionSlices, b: PartitionSlices): boolean {
    if (a.running !== b.running) return a.running < b.running;
    return this.#task.isNewestFirst ? a.frontierMs > b.frontierMs : a.frontierMs < b.frontierMs;
  }

  #note({ range, bytes, summary, unreadable, ...result }: SliceResult, worker: unknown): void {
    const { scannedRecords, scannedBytes, ...progress } = this.#progress;
    const { partition, from, to } = range;
    const place = this.#task.isNewestFirst
      ? { partition, offset: from, timestampMs: result.firstTimestampMs }
      : { partition, offset: to - 1, timestampMs: result.lastTimestampMs };
    const before = progress.unreadable;
    this.#progress = {
      ...progress,
      scannedRecords: scannedRecords + to - from,
      scannedBytes: scannedBytes + bytes,
      place: place.timestampMs < 0 ? progress.place : place,
      ...(unreadable && {
        unreadable: { partition, ...unreadable, ...before, count: unreadable.count + (before?.count ?? 0) },
      }),
    };
    if (summary !== undefined) this.#summaries.set(worker, summary);
  }

  #wake(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }
}
