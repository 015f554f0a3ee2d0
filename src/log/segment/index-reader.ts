import type { Limits } from '../../base/index.ts';
import type { Index } from '../../raft/index.ts';
import type { FileCache } from '../disk/file-cache.ts';
import { LogError, type Offset, type TimestampMs } from '../types.ts';
import { readRaftOnlyEntries } from './entries-file.ts';
import type { IndexCache } from './index-cache.ts';
import { type IndexedPlace, type IndexRow, isIntactRow, ROW_BYTES, readRow } from './index-rows.ts';
import { readOldIndex } from './kafka-indexes.ts';
import type { Segment } from './segment.ts';
import { type EarlierBatches, SegmentIndex } from './segment-index.ts';
import type { SegmentSet } from './segment-set.ts';
import { type WalkedBatch, walkBatches } from './segment-walk.ts';

const CONVERTED_ROWS_A_TURN = 4096;

export interface IndexReaderOptions {
  readonly files: FileCache;
  readonly indexCache: IndexCache;
  readonly defer: (callback: () => void) => void;
  readonly limits: Limits;
}

/**
 * Finds the place in a segment from which a reader walks to its batch. An index that is damaged, or that an earlier
 * release has left, is built again, once for all readers. Errors: DiskError.
 */
export class IndexReader {
  readonly #options: IndexReaderOptions;
  readonly #segments: SegmentSet;
  readonly #store: (segment: Segment) => void;
  readonly #rebuilding = new Map<Segment, Promise<void>>();

  /** `store`: called with a segment whose index was rebuilt, to write that index to its file. */
  constructor(options: IndexReaderOptions, segments: SegmentSet, store: (segment: Segment) => void) {
    this.#options = options;
    this.#segments = segments;
    this.#store = store;
  }

  placeForOffset(segment: Segment, offset: Offset): Promise<IndexedPlace> {
    return this.#place(segment, offset <= segment.baseOffset, (row) => row.lastOffset <= offset);
  }

  placeForIndex(segment: Segment, index: Index): Promise<IndexedPlace> {
    return this.#place(segment, index <= segment.firstIndex, (row) => row.index <= index);
  }

  /** All records before the place are older than `timestamp`, or below the offset `from`. */
  placeForTime(segment: Segment, timestamp: TimestampMs, from: Offset): Promise<IndexedPlace> {
    return this.#place(segment, false, (row) => row.maxTimestamp < timestamp || row.lastOffset <= from);
  }

  async #place(segment: Segment, isFirst: boolean, isBefore: (row: IndexRow) => boolean): Promise<IndexedPlace> {
    const { index, swapNumber } = segment;
    const found = isFirst ? startOf(segment) : await this.#search(segment, isBefore);
    if (found !== undefined) return found;
    // The search may have failed only because the index file is being renamed.
    if (swapNumber !== 0) await this.#segments.reads.renamed();
    if (segment.index === index && segment.swapNumber === swapNumber) await this.#rebuildOnce(segment);
    return (await this.#search(segment, isBefore)) ?? startOf(segment);
  }

  /**
   * The last row for which `isBefore` holds; undefined if the index must be built again. Every such row is a correct
   * answer, so missing rows only cost time.
   */
  async #search(segment: Segment, isBefore: (row: IndexRow) => boolean): Promise<IndexedPlace | undefined> {
    const { index } = segment;
    let found: IndexRow | undefined;
    let nextPosition = segment.sizeBytes;
    for (let low = 0, high = index.rowCount; low < high;) {
      const middle = (low + high) >>> 1;
      const row = middle < index.storedRows ? await this.#storedRow(segment, index, middle) : index.pendingRow(middle);
      if (row === undefined || row.position >= segment.sizeBytes) return undefined;
      if (isBefore(row)) [found, low] = [row, middle + 1];
      else [nextPosition, high] = [row.position, middle];
    }
    return found ?? (nextPosition <= this.#options.limits.unindexedBytesMax ? startOf(segment) : undefined);
  }

  /** Undefined if it is damaged. */
  async #storedRow(segment: Segment, index: SegmentIndex, number: number): Promise<IndexRow | undefined> {
    const { files, indexCache } = this.#options;
    const from = number - (number % this.#options.limits.indexPageRows);
    const to = Math.min(from + this.#options.limits.indexPageRows, index.storedRows);
    const sizeBytes = (to - from) * ROW_BYTES;
    const page = await indexCache.get(`rows ${index.id} ${segment.swapNumber} ${to}`, sizeBytes, () =>
      files.read(segment.filePath('.raft'), from * ROW_BYTES, sizeBytes),
    );
    const at = (number - from) * ROW_BYTES;
    return isIntactRow(page, at, segment) ? readRow(page, at, segment) : undefined;
  }

  #rebuildOnce(segment: Segment): Promise<void> {
    const running =
      this.#rebuilding.get(segment) ?? this.#rebuild(segment).finally(() => this.#rebuilding.delete(segment));
    this.#rebuilding.set(segment, running);
    return running;
  }

  async #rebuild(segment: Segment): Promise<void> {
    const { files, defer } = this.#options;
    const index = new SegmentIndex(segment);
    // This row shows that the start is indexed, even if the first batch is large or damaged.
    index.add({ ...startOf(segment), lastOffset: segment.baseOffset, maxTimestamp: -1, maxTimestampOffset: -1 });
    const oldRows = segment.sealed ? await readOldIndex(files, segment) : undefined;
    for (const row of oldRows ?? []) {
      index.add(row);
      if (index.rowCount % CONVERTED_ROWS_A_TURN === 0) await new Promise<void>((resolve) => defer(resolve));
    }
    // Behind damage, the index is only sparser. Readers report the damage.
    if (oldRows === undefined) await this.#indexBatches(segment, index).catch(unlessDamage);
    segment.index = index;
    this.#store(segment);
  }

  async #indexBatches(segment: Segment, index: SegmentIndex): Promise<void> {
    const { indexIntervalBytes } = this.#segments.settings;
    const earlier: EarlierBatches = { sizeBytes: 0, maxTimestamp: -1, maxTimestampOffset: -1 };
    let nextIndex = segment.firstIndex;
    // An open segment grows meanwhile.
    do {
      const { sizeBytes } = segment;
      // Records stay readable without Raft indexes.
      const ownEntries = await readRaftOnlyEntries(this.#options, segment);
      const start = { position: earlier.sizeBytes, index: ownEntries ? nextIndex : Number.POSITIVE_INFINITY };
      const visit = (batch: WalkedBatch): boolean => {
        indexBatch(index, earlier, batch, indexIntervalBytes);
        nextIndex = batch.index + 1;
        return true;
      };
      await walkBatches(this.#options.files, segment, start, sizeBytes, visit, { ownEntries });
    } while (segment.sizeBytes - earlier.sizeBytes > this.#options.limits.unindexedBytesMax);
  }
}

/** Adds the next batch of a walk to `index` and `earlier`. */
export function indexBatch(
  index: SegmentIndex,
  earlier: EarlierBatches,
  batch: WalkedBatch,
  intervalBytes: number,
): void {
  index.noteBatch(earlier, batch.lastOffset, batch.index, intervalBytes);
  earlier.sizeBytes += batch.sizeBytes;
  if (batch.maxTimestamp <= earlier.maxTimestamp) return;
  earlier.maxTimestamp = batch.maxTimestamp;
  earlier.maxTimestampOffset = batch.lastOffset;
}

function startOf({ firstIndex }: Segment): IndexedPlace {
  return { position: 0, index: firstIndex };
}

function unlessDamage(error: unknown): undefined {
  if (!(error instanceof LogError)) throw error;
  return undefined;
}
