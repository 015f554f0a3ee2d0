import { NO_ITEMS, withItem } from '../../base/index.ts';
import { EntryKind, type Index } from '../../raft/index.ts';
import type { RaftOnlyEntry, SegmentImage, StoredEntries } from '../state/segment-image.ts';
import type { TailEntry } from '../tail/tail-entry.ts';
import type { LeaderEpoch, Offset, TimestampMs } from '../types.ts';
import { SegmentIndex } from './segment-index.ts';

const DIGITS = 20;
const CLEANED = '.cleaned';
const RECEIVED = '.received';

/** Two files with the same bytes, as for the checkpoint: their contents cannot be built again from the `.log`. */
export const ENTRIES_SUFFIXES = ['.entries', '.entries-copy'] as const;
export const SEGMENT_SUFFIXES = ['.log', '.index', '.timeindex', '.raft', ...ENTRIES_SUFFIXES] as const;
/** Ends the name of the file with the batches that were in no segment when their log was given up. */
export const UNFLUSHED_SUFFIX = '.unflushed.log';
export type SegmentSuffix = (typeof SEGMENT_SUFFIXES)[number];

/** Kafka's file name of a segment: its base offset in twenty digits. */
function segmentFileName(baseOffset: Offset, suffix: string): string {
  return `${String(baseOffset).padStart(DIGITS, '0')}${suffix}`;
}

/** Path of a segment's `.log` file, named as in Kafka. */
export function segmentPath(folder: string, baseOffset: Offset): string {
  return `${folder}/${segmentFileName(baseOffset, '.log')}`;
}

/** The numbers in the names of files that are being written by compaction or repairs, and those of snapshots to come. */
export interface Unfinished {
  readonly drafts: readonly number[];
  readonly receivedAfter: number;
}

export function isUnfinished(name: string, { drafts, receivedAfter }: Unfinished): boolean {
  return drafts.includes(draftNumber(name)) || receivedNumber(name) > receivedAfter;
}

/** The number of the draft that a file belongs to; 0 for other files. */
export function draftNumber(name: string): number {
  return name.endsWith(CLEANED) ? Number(name.split('.').at(-2)) || 0 : 0;
}

/** The number of the snapshot that a file was received with; 0 for other files. */
export function receivedNumber(name: string): number {
  return name.endsWith(RECEIVED) ? Number(name.split('.').at(-2)) : 0;
}

/**
 * The base offset of a new segment at `offset` that begins with this batch: that of the batch, if the index could not
 * address it.
 */
export function baseOffsetFor(offset: Offset, batch: TailEntry): Offset {
  return batch.nextOffset - offset <= 0x7fff_ffff ? offset : batch.baseOffset;
}

/** The image for a copy of a segment's `.log` file alone. `ownEntries`: all of them. */
export function withoutSideFiles(image: SegmentImage, ownEntries: readonly RaftOnlyEntry[]): SegmentImage {
  return { ...image, ownEntries, storedEntries: undefined, indexRows: undefined };
}

/** The image of a segment that is closed and serves no entries. */
export function withoutEntries(image: SegmentImage): SegmentImage {
  if (image.compacted) return image;
  return { ...image, sealed: true, compacted: true, lostEntries: true, ownEntries: NO_ITEMS, storedEntries: undefined };
}

let lastId = 0;

/** A segment: a file of whole batches, named after its first offset. */
export class Segment {
  /** Never reused in this process, unlike the name, which a compacted or received segment takes over. Not stored. */
  readonly id = ++lastId;
  readonly baseOffset: Offset;
  readonly firstIndex: Index;
  readonly createdMs: TimestampMs;
  /** Leader epoch of a record according to the log's terms, not to its own bytes; 0 if unknown. */
  epochAt: (offset: Offset) => LeaderEpoch;
  readonly #folder: string;
  /** Kept, since each flush looks the file up by its path several times. */
  #path: { readonly swapNumber: number; readonly text: string } | undefined;
  lastIndex: Index;
  nextOffset: Offset;
  sizeBytes: number;
  maxTimestamp: TimestampMs;
  maxTimestampOffset: Offset;
  firstTimestamp: TimestampMs;
  sealed: boolean;
  /** Rewritten by compaction, so records may be missing. */
  readonly compacted: boolean;
  /** See SegmentImage. */
  lostEntries: boolean;
  hasGaps: boolean;
  swapNumber: number;
  /** See SegmentImage; `readRaftOnlyEntries` returns all of them. */
  ownEntries: readonly RaftOnlyEntry[];
  storedEntries: StoredEntries | undefined;
  index: SegmentIndex;
  /** When this process created the segment or last checked all of it. */
  checkedMs: TimestampMs = Number.NEGATIVE_INFINITY;
  /** The last check could not read the file, so `checkedMs` only postpones the next one. */
  hasCheckFailed = false;
  /** Where the background check continues. */
  checkedTo = 0;
  /**
   * Bytes before this position are read past the page cache, because most were written that way. If a batch reaches
   * across it, the rest of the batch is in memory.
   */
  directTo = 0;
  /** Whether the last write bypassed the page cache, so that the next one begins at a block. */
  isDirect = false;
  /** Whether the file's name survives a power loss, so that the write-ahead log may refer to it. */
  isNameDurable = false;
  /** No record was added after this time. Not stored: `SegmentSet` estimates it for segments that it did not write. */
  writtenMs: TimestampMs;

  constructor(folder: string, image: SegmentImage, epochAt: (offset: Offset) => LeaderEpoch = () => 0) {
    this.epochAt = epochAt;
    this.baseOffset = image.baseOffset;
    this.firstIndex = image.firstIndex;
    this.lastIndex = image.lastIndex;
    this.nextOffset = image.nextOffset;
    this.sizeBytes = image.sizeBytes;
    this.maxTimestamp = image.maxTimestamp;
    this.maxTimestampOffset = image.maxTimestampOffset;
    this.firstTimestamp = image.firstTimestamp;
    this.createdMs = image.createdMs;
    this.writtenMs = image.createdMs;
    this.sealed = image.sealed;
    this.lostEntries = image.lostEntries === true;
    this.compacted = image.compacted && !this.lostEntries;
    this.hasGaps = image.hasGaps === true;
    this.ownEntries = image.ownEntries;
    this.storedEntries = image.storedEntries;
    this.index = new SegmentIndex(this, image.indexRows);
    this.swapNumber = image.swapNumber;
    this.#folder = folder;
  }

  static create(folder: string, baseOffset: Offset, firstIndex: Index, createdMs: TimestampMs): Segment {
    const segment = new Segment(folder, {
      baseOffset,
      firstIndex,
      lastIndex: firstIndex - 1,
      nextOffset: baseOffset,
      sizeBytes: 0,
      maxTimestamp: -1,
      maxTimestampOffset: -1,
      firstTimestamp: -1,
      createdMs,
      sealed: false,
      compacted: false,
      swapNumber: 0,
      ownEntries: NO_ITEMS,
    });
    segment.checkedMs = createdMs;
    return segment;
  }

  /** The time from which its age counts: that of its newest record, or the last write if no record has a timestamp. */
  get newestMs(): TimestampMs {
    return this.maxTimestamp >= 0 ? this.maxTimestamp : this.writtenMs;
  }

  /** Whether the Raft index of each batch is known. If not, peers that lack its records get a snapshot. */
  get servesEntries(): boolean {
    return !this.compacted && !this.lostEntries;
  }

  get raftOnlyEntryCount(): number {
    return this.ownEntries.length + (this.storedEntries?.count ?? 0);
  }

  /** Path of the `.log` file. */
  get path(): string {
    if (this.#path?.swapNumber !== this.swapNumber)
      this.#path = { swapNumber: this.swapNumber, text: this.filePath('.log') };
    return this.#path.text;
  }

  /** Path of one of the segment's files, by suffix (".index"). */
  filePath(suffix: SegmentSuffix): string {
    const path = this.finalPath(suffix);
    if (this.swapNumber === 0) return path;
    return this.swapNumber > 0 ? `${path}.${this.swapNumber}${CLEANED}` : `${path}.${-this.swapNumber}${RECEIVED}`;
  }

  /** Path with the final name, which is Kafka's, whatever the file is called at the moment. */
  finalPath(suffix: SegmentSuffix): string {
    return `${this.#folder}/${segmentFileName(this.baseOffset, suffix)}`;
  }

  /** Whether index files can address `nextOffset` and `index`: they store 31-bit differences to the first ones. */
  canAddress(nextOffset: Offset, index: Index): boolean {
    return nextOffset - this.baseOffset <= 0x7fff_ffff && index - this.firstIndex <= 0x7fff_ffff;
  }

  /** Marks the whole segment as unchecked, because its file may have changed. */
  markUnchecked(): void {
    this.checkedTo = 0;
    this.checkedMs = Number.NEGATIVE_INFINITY;
  }

  /** Lets the background check read the segment soon. A check in progress goes on, so that it reaches the end. */
  markDue(): void {
    this.checkedMs = Number.NEGATIVE_INFINITY;
  }

  /** Records an entry that was written at the end of the segment. */
  noteAppended(entry: TailEntry, indexIntervalBytes: number): void {
    this.lastIndex = entry.index;
    if (entry.kind !== EntryKind.Data) {
      const { index, term, kind } = entry;
      const own = { index, term, kind, position: this.sizeBytes, data: entry.data.toString('base64') };
      this.ownEntries = withItem(this.ownEntries, own);
      return;
    }
    const lastOffset = entry.nextOffset - 1;
    this.index.noteBatch(this, lastOffset, entry.index, indexIntervalBytes);
    if (this.sizeBytes === 0) this.firstTimestamp = entry.maxTimestamp;
    if (entry.baseOffset !== this.nextOffset) this.hasGaps = true;
    const { maxTimestamp } = entry;
    if (maxTimestamp > this.maxTimestamp) {
      this.maxTimestamp = maxTimestamp;
      this.maxTimestampOffset = lastOffset;
    }
    this.sizeBytes += entry.sizeBytes;
    this.nextOffset = entry.nextOffset;
  }

  image(): SegmentImage {
    const { baseOffset, firstIndex, lastIndex, nextOffset, sizeBytes, maxTimestamp, maxTimestampOffset } = this;
    const { firstTimestamp, createdMs, sealed, compacted, hasGaps, swapNumber, ownEntries } = this;
    const image = {
      baseOffset,
      firstIndex,
      lastIndex,
      nextOffset,
      sizeBytes,
      maxTimestamp,
      maxTimestampOffset,
      firstTimestamp,
      createdMs,
      sealed,
      compacted,
      lostEntries: this.lostEntries || undefined,
      hasGaps: hasGaps || undefined,
      swapNumber,
      ownEntries,
      storedEntries: this.storedEntries,
      indexRows: this.index.storedRows || undefined,
    };
    return this.lostEntries && sealed ? withoutEntries(image) : image;
  }
}
