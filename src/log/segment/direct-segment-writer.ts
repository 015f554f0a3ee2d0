import { EntryKind } from '../../raft/index.ts';
import { DiskError } from '../disk/disk.ts';
import type { FileCache, FileUse } from '../disk/file-cache.ts';
import type { LogMetrics } from '../metrics.ts';
import { TailEntry } from '../tail/tail-entry.ts';
import type { LogError } from '../types.ts';
import type { Frame } from '../wal/wal-format.ts';
import type { WalItem } from '../wal/wal-item.ts';
import { directEntryFrame } from './direct-entry.ts';
import type { Segment } from './segment.ts';
import type { FlushableLog, SegmentWriter } from './segment-writer.ts';
import type { SmallBatchPolicy } from './small-batch-policy.ts';

/**
 * A commit with more entries than this per `logBytesMin` goes to the write-ahead log, where small entries cost less.
 */
const ENTRIES_MAX = 16;
/** Cached entries count this much towards that limit, so batches of 1 KB are enough: no producer waits for them. */
const CACHED_WEIGHT = 1 / 8;
/** Cached bytes count this many times towards `logBytesMin`: a log has only those of `flush.ms` in a commit. */
const CACHED_BYTES_FACTOR = 4;
/** The limits are divided by this while `SmallBatchPolicy` chooses direct writes: a batch of 16 KB is then enough. */
const SMALL_BATCH_DIVISOR = 16;

/** The part of a log that direct segment writes need. */
interface DirectlyWrittenLog extends FlushableLog {
  readonly entryLog: FlushableLog['entryLog'] & { readonly removed: boolean; readonly failure: LogError | undefined };
}

export interface DirectSegmentWriterOptions {
  /** The logs of the node, by their numbers in the write-ahead log. */
  readonly logs: ReadonlyMap<number, DirectlyWrittenLog>;
  readonly files: FileCache;
  readonly writer: SegmentWriter;
  readonly metrics: LogMetrics;
  readonly blockBytes: number;
  /** A log with fewer bytes than this in a commit writes them to the write-ahead log. */
  readonly logBytesMin: number;
  /** A smaller commit goes to the write-ahead log as a whole. */
  readonly commitBytesMin: number;
  /** Undefined: the two limits always apply. */
  readonly smallBatches: SmallBatchPolicy | undefined;
  /** Whether the feature level allows references to segments in the write-ahead log. */
  readonly isAllowed: () => boolean;
  /** Called with the bytes written to segments, to which the write-ahead log only refers. */
  readonly onWritten: (bytes: number) => void;
}

/** One direct write to the open segment of a log: from the end of the last write to the end of the last full block. */
interface Run {
  readonly log: DirectlyWrittenLog;
  readonly segment: Segment;
  /** The log's unflushed batches up to the newest of the commit, with their positions in the file. */
  readonly batches: readonly { readonly entry: TailEntry; readonly position: number }[];
  readonly from: number;
  readonly to: number;
}

/**
 * Writes large batches directly to their segments, so that they go to the disk once and not twice: the write-ahead log
 * only refers to them. Runs in each commit before the WAL write, which starts when the segments are on disk.
 */
export class DirectSegmentWriter {
  readonly #options: DirectSegmentWriterOptions;

  constructor(options: DirectSegmentWriterOptions) {
    this.#options = options;
  }

  /**
   * Returns the frames of a commit of `items`: the items themselves, or references to batches that were written to
   * segments. If a file had no room, the items are unchanged. `scratch`: aligned memory of whole blocks. Errors:
   * DiskError, after which the contents of the disk are unknown.
   */
  write(items: readonly WalItem[], scratch: Buffer): readonly Frame[] | Promise<readonly Frame[]> {
    const { logs, smallBatches, isAllowed } = this.#options;
    if (!isAllowed()) return items;
    const bytes = payloadBytes(items);
    const cached = items.filter((item) => item instanceof TailEntry && item.isCached);
    if (cached.length === 0) smallBatches?.noteCommit(bytes);
    const weight = items.length - (1 - CACHED_WEIGHT) * cached.length;
    const divisor = smallBatches?.isDirect === true ? SMALL_BATCH_DIVISOR : 1;
    const logBytesMin = this.#options.logBytesMin / divisor;
    if (bytes * divisor < this.#options.commitBytesMin || bytes * ENTRIES_MAX < weight * logBytesMin) return items;
    const newest = new Map<number, { bytes: number; entry: TailEntry }>();
    for (const item of items) {
      if (!(item instanceof TailEntry) || item.kind !== EntryKind.Data) continue;
      const before = newest.get(item.logNumber);
      const counted = item.isCached ? CACHED_BYTES_FACTOR * item.sizeBytes : item.sizeBytes;
      newest.set(item.logNumber, { bytes: (before?.bytes ?? 0) + counted, entry: item });
    }
    const runs: Run[] = [];
    for (const [logNumber, { bytes, entry }] of newest) {
      // A log that was deleted meanwhile is not in the map any more.
      const log = bytes < logBytesMin ? undefined : logs.get(logNumber);
      const run = log && this.#runTo(entry, log);
      if (run !== undefined) runs.push(run);
    }
    return runs.length === 0 ? items : this.#writeRuns(items, runs, scratch);
  }

  /** Undefined if the open segment cannot take the entries now, for example during a flush or because it is full. */
  #runTo(newest: TailEntry, log: DirectlyWrittenLog): Run | undefined {
    const { blockBytes, writer } = this.#options;
    const { entryLog, segments } = log;
    const segment = segments.open;
    if (segment === undefined || !segment.isNameDurable || segments.isBeingFlushed) return undefined;
    if (segment.nextOffset !== entryLog.flushedOffset) return undefined;
    if (entryLog.isReplacing || entryLog.removed || entryLog.failure !== undefined) return undefined;
    const batches: { entry: TailEntry; position: number }[] = [];
    let end = segment.sizeBytes;
    for (const entry of entryLog.unflushed()) {
      if (entry.index > newest.index) break;
      if (entry.kind !== EntryKind.Data) {
        if (entry.nextOffset !== entry.baseOffset) return undefined;
        continue;
      }
      if (writer.rollPolicy.mustRoll(segments.settings, segment, entry, end, false)) return undefined;
      batches.push({ entry, position: end });
      end += entry.sizeBytes;
    }
    // The entry was truncated before it was written.
    if (batches.at(-1)?.entry !== newest) return undefined;
    const from = Math.max(segment.directTo, segment.sizeBytes);
    const to = end - (end % blockBytes);
    return to > from ? { log, segment, batches, from, to } : undefined;
  }

  async #writeRuns(items: readonly WalItem[], runs: readonly Run[], scratch: Buffer): Promise<readonly Frame[]> {
    const { promise, resolve } = Promise.withResolvers<void>();
    for (const { log, segment, batches } of runs) {
      log.segments.directWrite = promise;
      for (const { entry, position } of batches) {
        entry.segmentBase = segment.baseOffset;
        entry.position = position;
      }
    }
    try {
      if (!(await this.#writeAll(runs, scratch))) return items;
      for (const run of runs) this.#settle(run);
      return framesOf(items, runs);
    } finally {
      for (const { log } of runs) log.segments.directWrite = undefined;
      resolve();
    }
  }

  /** Resolves when everything is on disk; false if there was no room, or a file is gone, which its flush reports. */
  async #writeAll(runs: readonly Run[], scratch: Buffer): Promise<boolean> {
    const { blockBytes } = this.#options;
    let writes: Promise<void>[] = [];
    let filled = 0;
    let hasRoom = true;
    // Syncs that follow all writes share one commit of the file system's journal; synced writes would have one each.
    const dataSync = runs.length === 1;
    const finish = async (): Promise<void> => {
      // Wait for all of them, since they read the same memory.
      const results = await Promise.allSettled(writes);
      writes = [];
      filled = 0;
      for (const result of results) {
        if (result.status === 'fulfilled') continue;
        if (!(result.reason instanceof DiskError && ['ENOSPC', 'ENOENT'].includes(result.reason.code)))
          throw result.reason;
        hasRoom = false;
      }
    };
    for (const run of runs) {
      const blocksFrom = Math.ceil(run.from / blockBytes) * blockBytes;
      if (run.from < blocksFrom) writes.push(this.#fillBlock(run, blocksFrom, dataSync));
      for (let from = blocksFrom; from < run.to && hasRoom;) {
        if (filled === scratch.length) await finish();
        const to = Math.min(run.to, from + scratch.length - filled);
        copyRange(run, from, to, scratch, filled);
        writes.push(
          this.#writePiece(run.segment, scratch.subarray(filled, filled + to - from), from, { direct: true, dataSync }),
        );
        filled += to - from;
        from = to;
      }
    }
    await finish();
    if (dataSync || !hasRoom) return hasRoom;
    writes = runs.map(({ segment }) => this.#options.files.use(segment.path, { direct: true }, (file) => file.sync()));
    await finish();
    return hasRoom;
  }

  /** Completes a block that was begun through the page cache, the same way: no block is written both ways. */
  #fillBlock(run: Run, blockEnd: number, dataSync: boolean): Promise<void> {
    const bytes = Buffer.allocUnsafe(blockEnd - run.from);
    copyRange(run, run.from, blockEnd, bytes, 0);
    return this.#writePiece(run.segment, bytes, run.from, { direct: false, dataSync });
  }

  async #writePiece(segment: Segment, bytes: Buffer, position: number, use: FileUse): Promise<void> {
    const { files, metrics } = this.#options;
    await files.use(segment.path, use, (file) => file.write(bytes, 0, bytes.length, position));
    metrics.segmentBytesWritten += bytes.length;
    metrics.directSegmentBytes += bytes.length;
  }

  /** Records the write in the segment, up to the first entry that was truncated meanwhile. */
  #settle({ log, segment, batches, from, to }: Run): void {
    const { blockBytes, onWritten } = this.#options;
    onWritten(to - from);
    const cut = batches.find(({ entry }) => entry.dropped)?.position ?? to;
    const end = Math.min(to, cut - (cut % blockBytes));
    if (log.entryLog.removed || end <= segment.directTo) return;
    segment.directTo = end;
    segment.isDirect = true;
  }
}

function payloadBytes(items: readonly WalItem[]): number {
  return items.reduce((sum, { payload }) => sum + (payload === undefined ? 0 : payload.length), 0);
}

/** Copies the bytes that belong to [from, to) of the segment file. */
function copyRange({ batches }: Run, from: number, to: number, target: Buffer, at: number): void {
  for (const { entry, position } of batches) {
    if (position >= to) return;
    if (position + entry.sizeBytes <= from) continue;
    const begin = Math.max(from, position);
    entry.copyTo(target, at + begin - from, begin - position, Math.min(entry.sizeBytes, to - position));
  }
}

function framesOf(items: readonly WalItem[], runs: readonly Run[]): readonly Frame[] {
  const runOf = new Map<WalItem, Run>();
  for (const run of runs) for (const { entry } of run.batches) runOf.set(entry, run);
  return items.map((item) => {
    const run = runOf.get(item);
    return run === undefined ? item : directEntryFrame(item as TailEntry, run.to);
  });
}
