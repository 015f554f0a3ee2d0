import type { ScanHit, ScanRange } from '../types.ts';
import { unpackHits } from '../work/hit-pack.ts';
import type { SliceResult } from '../work/messages.ts';

/**
 * Target duration of a slice: long enough to amortize its start, short enough for progress reports and a quick stop.
 */
const SLICE_MS = 100;
const SLICE_BYTES = 32 * 1024 * 1024;
const GROWTH_MAX = 8;

interface Slice {
  readonly range: ScanRange;
  state: 'waiting' | 'running' | 'done';
  /** In the order of the scan. */
  hits: readonly ScanHit[];
  taken: number;
  /** Size of the keys, values and headers of the hits. */
  bytes: number;
  /** Largest timestamp of the slice's last batch in scan order; -1 if unknown. */
  edgeMs: number;
}

/** The part of a scan in one partition: slices in the order of the scan, with their hits until these are taken. */
export class PartitionSlices {
  readonly partition: number;
  readonly #isNewestFirst: boolean;
  readonly #slices: Slice[] = [];
  #left: ScanRange;
  #sliceOffsets: number;
  /** The last known offsets without records. One slice crosses them, however many they are. */
  #gap: SliceResult['gap'];
  #edgeMs: number;
  #logStartOffset = 0;
  /** Offsets without hits that are still ahead, the next one last. */
  #skips: ScanRange[] = [];
  /** Number of such offsets that were passed. */
  skipped = 0;
  running = 0;
  /** Hits that were found and not taken yet, and their size. */
  waitingHits = 0;
  waitingBytes = 0;

  /**
   * `firstOffsets`: size of the first slice. `edgeMs`: known bound of the timestamps, upper if newest first, else
   * lower.
   */
  constructor(range: ScanRange, isNewestFirst: boolean, firstOffsets: number, edgeMs: number) {
    this.#sliceOffsets = firstOffsets;
    this.partition = range.partition;
    this.#left = range;
    this.#isNewestFirst = isNewestFirst;
    this.#edgeMs = edgeMs;
  }

  /** Timestamp of the next hit, or undefined if it is not known yet. */
  get nextHitMs(): number | undefined {
    const slice = this.#first();
    return slice?.state === 'done' ? slice.hits[slice.taken]!.timestampMs : undefined;
  }

  /** Bound of the timestamps of all unscanned records; only meaningful without `nextHitMs`. */
  get edgeMs(): number {
    this.#first();
    return this.#edgeMs;
  }

  /** Best known bound of the timestamps of the records that no slice covers yet. */
  get frontierMs(): number {
    const last = this.#slices.findLast(({ state, edgeMs }) => state === 'done' && edgeMs >= 0);
    return last?.edgeMs ?? this.#edgeMs;
  }

  get isFinished(): boolean {
    return this.#first() === undefined && this.#left.from >= this.#left.to;
  }

  get hasSlice(): boolean {
    return this.#left.from < this.#left.to || this.#slices.some(({ state }) => state === 'waiting');
  }

  skip(skips: readonly ScanRange[]): void {
    this.#skips = skips.toSorted((a, b) => (this.#isNewestFirst ? a.from - b.from : b.from - a.from));
    this.#passSkips();
  }

  takeHit(): ScanHit {
    const slice = this.#first()!;
    this.waitingHits--;
    return slice.hits[slice.taken++]!;
  }

  /** The next slice to run. Call it only with `hasSlice`. */
  begin(): { readonly range: ScanRange; settle(result: SliceResult): void } {
    const slice = this.#slices.find(({ state }) => state === 'waiting') ?? this.#cut();
    slice.state = 'running';
    this.running++;
    return { range: slice.range, settle: (result) => this.#settle(slice, result) };
  }

  /** Records before `offset` were deleted. */
  raiseStart(offset: number): void {
    if (offset <= this.#logStartOffset) return;
    this.#logStartOffset = offset;
    const { partition, from, to } = this.#left;
    this.#left = { partition, from: Math.min(to, Math.max(from, offset)), to };
    this.#passSkips();
    for (const slice of this.#slices) {
      const rest = slice.hits.slice(slice.taken);
      const kept = rest.filter((hit) => hit.offset >= offset);
      this.waitingHits -= rest.length - kept.length;
      slice.hits = kept;
      slice.taken = 0;
    }
  }

  /** The first slice that is not done, or has hits that were not taken. */
  #first(): Slice | undefined {
    for (;;) {
      const slice = this.#slices[0];
      if (slice?.state !== 'done' || slice.taken < slice.hits.length) return slice;
      this.#slices.shift();
      this.waitingBytes -= slice.bytes;
      if (slice.edgeMs >= 0) this.#edgeMs = slice.edgeMs;
    }
  }

  #cut(): Slice {
    const { partition, from, to } = this.#left;
    const count = Math.min(to - from, this.#offsetsBeforeSkip(), Math.max(this.#sliceOffsets, this.#offsetsInGap()));
    const range = this.#isNewestFirst ? { partition, from: to - count, to } : { partition, from, to: from + count };
    this.#left = this.#isNewestFirst ? { partition, from, to: to - count } : { partition, from: from + count, to };
    this.#passSkips();
    return this.#add(range, this.#slices.length);
  }

  #offsetsBeforeSkip(): number {
    const skip = this.#skips.at(-1);
    if (skip === undefined) return Number.POSITIVE_INFINITY;
    return this.#isNewestFirst ? this.#left.to - skip.to : skip.from - this.#left.from;
  }

  #passSkips(): void {
    while (this.#offsetsBeforeSkip() <= 0) {
      const [skip, { partition, from, to }] = [this.#skips.pop()!, this.#left];
      const clamp = (offset: number): number => Math.min(to, Math.max(from, offset));
      this.#left = this.#isNewestFirst
        ? { partition, from, to: clamp(skip.from) }
        : { partition, from: clamp(skip.to), to };
      this.skipped += to - from - (this.#left.to - this.#left.from);
    }
  }

  /** How many of the next offsets are known to have no records. */
  #offsetsInGap(): number {
    const gap = this.#gap;
    const next = this.#isNewestFirst ? this.#left.to - 1 : this.#left.from;
    if (gap === undefined || next < gap.from || next >= gap.to) return 0;
    return this.#isNewestFirst ? next + 1 - gap.from : gap.to - next;
  }

  #add(range: ScanRange, at: number): Slice {
    const slice: Slice = { range, state: 'waiting', hits: [], taken: 0, bytes: 0, edgeMs: -1 };
    this.#slices.splice(at, 0, slice);
    return slice;
  }

  #settle(slice: Slice, result: SliceResult): void {
    const { partition, from, to } = slice.range;
    const done = result.range;
    this.running--;
    slice.state = 'done';
    slice.edgeMs = this.#isNewestFirst ? result.firstTimestampMs : result.lastTimestampMs;
    const hits = unpackHits(partition, result.packed).filter(({ offset }) => offset >= this.#logStartOffset);
    slice.hits = this.#isNewestFirst ? hits.reverse() : hits;
    slice.bytes = result.packed.sizeBytes;
    this.waitingHits += hits.length;
    this.waitingBytes += slice.bytes;
    // Schedule the unfinished part of the slice next.
    const at = this.#slices.indexOf(slice) + 1;
    if (done.from > from) this.#add({ partition, from, to: done.from }, at);
    else if (done.to < to) this.#add({ partition, from: done.to, to }, at);
    this.#gap = result.gap ?? this.#gap;
    // Such a slice says nothing about the size of records.
    if (result.gap === undefined) this.#adapt(done.to - done.from, result);
  }

  #adapt(offsets: number, { elapsedMs, bytes, uncompressedBytes }: SliceResult): void {
    const size = Math.max(bytes, uncompressedBytes, 1);
    // Without batches, the time is that of the start: smaller slices would never cross a gap on a busy machine.
    const byTime = bytes === 0 ? GROWTH_MAX : SLICE_MS / Math.max(elapsedMs, 0.1);
    const growth = Math.min(GROWTH_MAX, byTime, SLICE_BYTES / size);
    this.#sliceOffsets = Math.max(1, Math.floor(offsets * growth));
  }
}
