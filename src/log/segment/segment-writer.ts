import { assert, type BackgroundScheduler, type Clock, type Lane, type Random } from '../../base/index.ts';
import { EntryKind, type Index } from '../../raft/index.ts';
import { type Disk, DiskError, type DiskFile } from '../disk/disk.ts';
import type { LogMetrics } from '../metrics.ts';
import type { TailEntry } from '../tail/tail-entry.ts';
import { LogError, type Offset, type TimestampMs } from '../types.ts';
import { EntryBytes, segmentBytes } from './entry-bytes.ts';
import { RollPolicy } from './roll-policy.ts';
import { baseOffsetFor, Segment } from './segment.ts';
import type { SegmentSet } from './segment-set.ts';
import { SideFiles, type SideFilesOptions } from './side-files.ts';
import { UnsyncedFiles } from './unsynced-files.ts';

/** Largest write to a segment: large enough for the page cache to take it in large pieces. */
const STAGING_BYTES = 4 << 20;
/**
 * The part that is used grows by this much with each write: the first touch of all its pages would take up to 16 ms.
 */
const STAGING_STEP_BYTES = 512 << 10;

/** Size of the reusable buffers, one per concurrent flush, for page-cache writes of up to four times this size. */
const SPARE_BYTES = 256 << 10;
const SPARES_MAX = 32;
/** Size and number of the aligned buffers for smaller direct writes. On a slow disk, one at a time would not keep up. */
const DIRECT_SPARE_BYTES = 512 << 10;
export const DIRECT_SPARES = 4;
/** A follower's writes go past the page cache from this share of `wholeBlocksBytesMin` on: hardly anybody reads them. */
export const FOLLOWER_SHARE = 1 / 8;
/** The scheduler counts at least this for a write, for its system calls. */
const WRITE_COST_BYTES_MIN = 16 << 10;
const DIRECT = { direct: true };
const CACHED = { direct: false };

/** How much of a log to flush: everything, or only whole blocks. */
export type FlushExtent = 'all' | 'whole-blocks';

/** The part of an `EntryLog` that flushes need. */
interface FlushableEntries {
  readonly lastIndex: Index;
  readonly flushedIndex: Index;
  readonly flushedOffset: Offset;
  readonly isReplacing: boolean;
  readonly isFollower: boolean;
  readonly removed: boolean;
  /** All unflushed entries, oldest first. */
  unflushed(): Iterable<TailEntry>;
  flushable(bytesMax: number): readonly TailEntry[];
  onFlushed(last: TailEntry, bytes: number): void;
  fail(error: LogError): void;
}

/** A log whose entries are flushed from memory to segments. */
export interface FlushableLog {
  readonly entryLog: FlushableEntries;
  readonly segments: SegmentSet;
}

export interface SegmentWriterOptions extends SideFilesOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics: LogMetrics;
  readonly background: BackgroundScheduler;
  /** Whether writes go out at once and as large as possible, instead of in paced pieces. */
  readonly isUrgent: () => boolean;
  /** Whether logs that grow fast are written past the page cache. */
  readonly direct: boolean;
  /** A smaller write past the page cache is not worth it, and can wait. */
  readonly wholeBlocksBytesMin: number;
  /** See LogManagerOptions. */
  readonly raftOnlyEntriesMax: number;
}

/** Flushes entries to segment files. `Flusher` sees to it that one log gets one call at a time. */
export class SegmentWriter {
  readonly unsynced: UnsyncedFiles;
  readonly sideFiles: SideFiles;
  readonly rollPolicy: RollPolicy;
  readonly #options: SegmentWriterOptions;
  readonly #lane: Lane;
  #staging: Buffer | undefined;
  #stagingBytes = 0;
  readonly #spares: Buffer[] = [];
  #directSpares: Buffer[] | undefined;
  /** Resolves when `#staging` is free. */
  #stagingFree: Promise<unknown> = Promise.resolve();
  /** Segments to which the write-ahead log refers, and which no checkpoint covers yet. */
  readonly #referenced = new Set<Segment>();
  constructor(options: SegmentWriterOptions) {
    this.#options = options;
    this.#lane = options.background.lane('flush', options);
    this.unsynced = new UnsyncedFiles(options);
    this.sideFiles = new SideFiles(options, this.unsynced);
    this.rollPolicy = new RollPolicy(options.clock, options.random, options.raftOnlyEntriesMax);
  }

  get #canGoDirect(): boolean {
    return this.#options.direct && this.#options.disk.blockBytes > 1;
  }

  nowMs(): TimestampMs {
    return this.#options.clock.wallMs();
  }

  /**
   * Flushes what can be flushed of `log`. With 'whole-blocks', writes that bypass the page cache leave small amounts
   * and incomplete blocks for later. Errors: DiskError; what was written before it stays flushed.
   */
  flush(log: FlushableLog, extent: FlushExtent = 'all'): Promise<void> {
    return this.#alone(log, () => this.#flush(log, extent));
  }

  async #flush(log: FlushableLog, extent: FlushExtent): Promise<void> {
    const { entryLog, segments } = log;
    // On a slow disk, a busy log would otherwise keep all others from being flushed.
    const { lastIndex } = entryLog;
    while (entryLog.flushedIndex < lastIndex) {
      const entries = entryLog.flushable(STAGING_BYTES);
      if (entries.length === 0) return;
      const segment = this.#openSegmentFor(log, entries[0]!) ?? (await this.#newSegment(log, entries[0]!, extent));
      // Cached entries of a busy log are written directly from now on.
      const isAwaited = extent === 'whole-blocks' && segments.settings.writeCaching !== undefined && this.#canGoDirect;
      if (isAwaited && !segment.isNameDurable && !entries[0]!.dropped) await this.#syncName(segments.folder, segment);
      // The log was deleted, or replaced by a snapshot, meanwhile.
      if (entries[0]!.dropped) continue;
      const fitting = this.#fitting(segments, segment, entries);
      // If the segment ends here, write its last bytes too.
      // After a jump of the offsets, reads in the gap need the first batch in the segment.
      const isUrgent = fitting.length < entries.length || segment.baseOffset > entryLog.flushedOffset;
      if (!(await this.#append(log, segment, fitting, isUrgent ? 'all' : extent))) return;
    }
  }

  /**
   * Seals the open segment, unless it is empty or unflushed entries must still go to it: later entries go to a new one.
   * Errors: DiskError.
   */
  async roll(log: FlushableLog): Promise<void> {
    await this.#alone(log, async () => {
      const { open } = log.segments;
      if (open !== undefined && this.rollPolicy.mayClose(log.entryLog, open)) await this.#seal(log, open);
    });
  }

  /** See RollPolicy. */
  dueMs({ open, settings }: SegmentSet): TimestampMs {
    return this.rollPolicy.dueMs(settings, open);
  }

  /**
   * Flushes `log`, and seals its open segment if that is due, without waiting for another record. Errors: DiskError.
   */
  async rollIfDue(log: FlushableLog): Promise<void> {
    await this.flush(log);
    if (this.dueMs(log.segments) <= this.nowMs()) await this.roll(log);
  }

  /**
   * Runs `write` while nothing else is written to the log's segments. If the file of the open segment is gone, the log
   * goes offline, and this rejects with its LogError.
   */
  async #alone({ entryLog, segments }: FlushableLog, write: () => Promise<void>): Promise<void> {
    while (segments.directWrite !== undefined) await segments.directWrite;
    segments.isBeingFlushed = true;
    try {
      await write();
      // Direct writes need not wait for the index.
      segments.isBeingFlushed = false;
      const { open } = segments;
      if (open !== undefined && !entryLog.removed && this.sideFiles.isDue(open))
        await this.sideFiles.store(segments, open);
    } catch (error) {
      if (!(error instanceof DiskError && error.code === 'ENOENT') || segments.open === undefined) throw error;
      this.unsynced.delete(segments.open.path);
      const failure = new LogError('damaged', error.message);
      entryLog.fail(failure);
      throw failure;
    } finally {
      segments.isBeingFlushed = false;
    }
  }

  /** Removes what a crash or truncated entries have left in the file of `segment`, behind its end. */
  async #cut({ entryLog, segments }: FlushableLog, segment: Segment, file: DiskFile): Promise<void> {
    const sizeBytes = await file.sizeBytes();
    const isShared = segments.all.some(
      (other) => other !== segment && other.baseOffset === segment.baseOffset && other.path === segment.path,
    );
    assert(!isShared, 'a file that is cut belongs to no other segment');
    // The write-ahead log has only references to these batches.
    for (const { segmentBase } of entryLog.unflushed())
      assert(segmentBase !== segment.baseOffset, 'no unflushed entry lies in a file that is cut');
    if (sizeBytes > segment.sizeBytes) await file.truncate(segment.sizeBytes);
  }

  async #seal(log: FlushableLog, segment: Segment): Promise<void> {
    // Before the cut: if a later step fails, the segment stays open, and the next flush must not skip those bytes.
    segment.isDirect = false;
    segment.directTo = Math.min(segment.directTo, segment.sizeBytes);
    await this.#options.files.use(segment.path, {}, (file) => this.#cut(log, segment, file));
    this.unsynced.add(segment.path);
    await this.sideFiles.store(log.segments, segment, 'sealing');
    segment.sealed = true;
  }

  /**
   * Whether a replay may need the file of `segment`, even if that is sealed: then a checkpoint must be written before
   * the file is removed.
   */
  isReferenced(segment: Segment): boolean {
    return this.#referenced.has(segment);
  }

  /** Sealed segments to which the write-ahead log refers; the next checkpoint covers them completely. */
  sealedReferenced(): readonly Segment[] {
    return [...this.#referenced].filter(({ sealed }) => sealed);
  }

  /** Called when a checkpoint covers everything in `segments`. */
  noteCheckpointed(segments: readonly Segment[]): void {
    for (const segment of segments) this.#referenced.delete(segment);
  }

  #forgetReferenced(isGone: (path: string) => boolean): void {
    for (const segment of this.#referenced) if (isGone(segment.path)) this.#referenced.delete(segment);
  }

  /** Forgets a file that was or will be removed: there is nothing to sync any more. */
  forget(path: string): void {
    this.unsynced.delete(path);
    this.#forgetReferenced((each) => each === path);
  }

  forgetFolder(folder: string): void {
    this.unsynced.deleteFolder(folder);
    this.#forgetReferenced((path) => path.startsWith(`${folder}/`));
  }

  /** Undefined if `entry` needs a new segment. */
  #openSegmentFor({ segments, entryLog }: FlushableLog, entry: TailEntry): Segment | undefined {
    const { open, settings } = segments;
    if (open === undefined) return undefined;
    const hasMoved = open.nextOffset < entryLog.flushedOffset;
    return this.rollPolicy.mustRoll(settings, open, entry, open.sizeBytes, hasMoved) ? undefined : open;
  }

  async #newSegment(log: FlushableLog, entry: TailEntry, extent: FlushExtent): Promise<Segment> {
    const { segments } = log;
    const { open, folder } = segments;
    if (open !== undefined) await this.#seal(log, open);
    const { clock, disk } = this.#options;
    // After a start, the file may already have entries to which the write-ahead log refers: they are written again,
    // over themselves.
    const first = firstBatch(log);
    const referredBase = first?.segmentBase ?? -1;
    const { flushedOffset } = log.entryLog;
    // An entry before the first batch can still move the end of the log to that batch's segment.
    assert(
      entry !== first || referredBase === -1 || referredBase === flushedOffset || referredBase === first.baseOffset,
      'entries stay in the segment that they were written to',
    );
    const mayJump = entry.kind === EntryKind.Data && referredBase !== flushedOffset;
    const baseOffset = mayJump ? baseOffsetFor(flushedOffset, entry) : flushedOffset;
    const segment = Segment.create(folder, baseOffset, entry.index, clock.wallMs());
    segment.isDirect = extent === 'whole-blocks' && this.#canGoDirect && baseOffset === flushedOffset;
    segments.hasFolder = true;
    await disk.makeFolder(folder);
    await this.#options.files.use(segment.path, { create: true }, async (file) => {
      // Otherwise an existing file is not needed, unless a crash would bring back references to truncated entries.
      if (referredBase !== baseOffset && !log.entryLog.isReplacing) await this.#cut(log, segment, file);
    });
    this.unsynced.addFolder('');
    this.unsynced.addFolder(folder);
    if (!entry.dropped) segments.add(segment);
    return segment;
  }

  /** The entries that go to `segment`: at least the first. */
  #fitting(segments: SegmentSet, segment: Segment, entries: readonly TailEntry[]): readonly TailEntry[] {
    if (segment.sizeBytes === 0) {
      segment.firstTimestamp = entries.find(({ kind }) => kind === EntryKind.Data)?.maxTimestamp ?? -1;
    }
    let sizeBytes = segment.sizeBytes + entries[0]!.sizeBytes;
    let hasMoved = false;
    for (let at = 1; at < entries.length; at++) {
      const before = entries[at - 1]!;
      hasMoved ||= before.kind !== EntryKind.Data && before.nextOffset !== before.baseOffset;
      if (this.rollPolicy.mustRoll(segments.settings, segment, entries[at]!, sizeBytes, hasMoved))
        return entries.slice(0, at);
      sizeBytes += entries[at]!.sizeBytes;
    }
    return entries;
  }

  /**
   * Writes entries to the end of `segment`; returns false if there is too little for a write. While the log grows
   * fast, whole blocks are written past the page cache, and an incomplete one waits. A block that was begun through
   * the page cache is completed through it, so that none is written both ways. Bytes already on disk are accounted
   * for, not rewritten.
   */
  async #append(
    log: FlushableLog,
    segment: Segment,
    entries: readonly TailEntry[],
    extent: FlushExtent,
  ): Promise<boolean> {
    if (entries.some(isInSegment)) this.#referenced.add(segment);
    const { blockBytes } = this.#options.disk;
    const wholeBlocksBytesMin = this.#options.wholeBlocksBytesMin * (log.entryLog.isFollower ? FOLLOWER_SHARE : 1);
    // Part of the first batch may be there already.
    const begin = Math.max(segment.directTo, segment.sizeBytes);
    const end = segment.sizeBytes + batchBytes(entries);
    if (segment.sizeBytes + segmentBytes(entries[0]!) <= segment.directTo) {
      this.#noteWritten(log, segment, entries, Math.min(end, segment.directTo));
      return true;
    }
    const blocksFrom = Math.ceil(begin / blockBytes) * blockBytes;
    const blocksTo = end - (end % blockBytes);
    const isWorthIt = blocksTo - blocksFrom >= Math.max(blockBytes, wholeBlocksBytesMin);
    const isDirect = extent === 'whole-blocks' ? this.#canGoDirect && isWorthIt : segment.isDirect;
    let position = begin;
    if (isDirect && blocksFrom < blocksTo) {
      if (begin < blocksFrom) await this.#write(segment, entries, begin, blocksFrom, false);
      await this.#write(segment, entries, blocksFrom, blocksTo, true);
      segment.directTo = blocksTo;
      position = blocksTo;
    } else if (extent === 'whole-blocks' && segment.isDirect) {
      return false;
    }
    segment.isDirect = isDirect && (extent === 'whole-blocks' || position === end);
    if (!segment.isDirect && position < end) {
      await this.#write(segment, entries, position, end, false);
      position = end;
    }
    this.#noteWritten(log, segment, entries, position);
    if (segment.isDirect && !segment.isNameDurable) await this.#syncName(log.segments.folder, segment);
    return true;
  }

  /**
   * Makes the file's name durable, so that the write-ahead log may refer to the segment. Only for logs that grow fast.
   */
  async #syncName(folder: string, segment: Segment): Promise<void> {
    if (segment.swapNumber !== 0) return;
    await this.#options.disk.syncFolder(folder);
    await this.#options.disk.syncFolder('');
    segment.isNameDurable = true;
  }

  /** Writes the part of `entries` that belongs to [from, to) of the file. `entries` begin at the end of the segment. */
  #write(segment: Segment, entries: readonly TailEntry[], from: number, to: number, direct: boolean): Promise<void> {
    const bytes = new EntryBytes(entries, segment.sizeBytes, from, to);
    const spare = this.#takeSpare(to - from, direct);
    if (spare === undefined) return this.#writeStaged(segment, bytes, direct);
    const giveBack = (): void => {
      if (direct) this.#directSpares!.push(spare);
      else if (this.#spares.length < SPARES_MAX) this.#spares.push(spare);
    };
    const written = this.#writeThrough(spare, segment, bytes, direct);
    written.then(giveBack, giveBack);
    return written;
  }

  /** A buffer for a write of up to four times its size; undefined if there is none. */
  #takeSpare(sizeBytes: number, direct: boolean): Buffer | undefined {
    if (sizeBytes > 4 * (direct ? DIRECT_SPARE_BYTES : SPARE_BYTES)) return undefined;
    if (!direct) return this.#spares.pop() ?? Buffer.allocUnsafeSlow(SPARE_BYTES);
    this.#directSpares ??= Array.from({ length: DIRECT_SPARES }, () => this.#options.disk.allocate(DIRECT_SPARE_BYTES));
    return this.#directSpares.pop();
  }

  /** Large writes take turns at the aligned staging area. */
  #writeStaged(segment: Segment, bytes: EntryBytes, direct: boolean): Promise<void> {
    this.#staging ??= this.#options.disk.allocate(STAGING_BYTES);
    this.#stagingBytes = Math.min(
      STAGING_BYTES,
      this.#stagingBytes + (bytes.leftBytes > this.#stagingBytes ? STAGING_STEP_BYTES : 0),
    );
    const staging = this.#staging.subarray(0, this.#stagingBytes);
    const written = this.#stagingFree.then(() => this.#writeThrough(staging, segment, bytes, direct));
    this.#stagingFree = written.catch(() => undefined);
    return written;
  }

  /** Copies the bytes to `staging`, and writes it to the file each time it holds a piece. */
  #writeThrough(staging: Buffer, segment: Segment, bytes: EntryBytes, direct: boolean): Promise<void> {
    const { files, background, isUrgent } = this.#options;
    return files.use(segment.path, direct ? DIRECT : CACHED, async (file) => {
      while (bytes.leftBytes > 0) {
        const { position } = bytes;
        const count = bytes.take(
          staging,
          isUrgent() ? staging.length : Math.min(staging.length, background.pieceBytes),
        );
        const turn = this.#lane.take(Math.max(count, WRITE_COST_BYTES_MIN));
        if (turn !== undefined) await turn;
        await file.write(staging, 0, count, position);
        this.#options.metrics.segmentBytesWritten += count;
      }
      // After the write: a checkpoint may have synced the file meanwhile.
      this.unsynced.add(segment.path);
    });
  }

  /** Adds the entries that end at or before `position` to the segment, and reports them as flushed. */
  #noteWritten(log: FlushableLog, segment: Segment, entries: readonly TailEntry[], position: number): void {
    let last: TailEntry | undefined;
    let bytes = 0;
    const sizeBefore = segment.sizeBytes;
    for (let at = 0; at < entries.length; at++) {
      const entry = entries[at]!;
      if (segment.sizeBytes + segmentBytes(entry) > position) break;
      segment.noteAppended(entry, log.segments.settings.indexIntervalBytes);
      last = entry;
      bytes += entry.sizeBytes;
    }
    if (segment.sizeBytes > sizeBefore) segment.writtenMs = this.nowMs();
    if (last !== undefined && !last.dropped) log.entryLog.onFlushed(last, bytes);
  }
}

/** The first unflushed record batch. */
function firstBatch(log: FlushableLog): TailEntry | undefined {
  for (const entry of log.entryLog.unflushed()) if (entry.kind === EntryKind.Data) return entry;
  return undefined;
}

function batchBytes(entries: readonly TailEntry[]): number {
  let bytes = 0;
  for (const entry of entries) bytes += segmentBytes(entry);
  return bytes;
}

function isInSegment({ segmentBase }: TailEntry): boolean {
  return segmentBase !== -1;
}
