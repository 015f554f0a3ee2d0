import { EntryKind } from '../../raft/index.ts';
import { oldestUnflushedTimestamp } from '../compaction/compaction-plan.ts';
import type { Disk } from '../disk/disk.ts';
import type { FileCache } from '../disk/file-cache.ts';
import type { DiskSpace } from '../disk-space.ts';
import { isFatal, unlessFull } from '../errors.ts';
import {
  draftNumber,
  isUnfinished,
  SEGMENT_SUFFIXES,
  type Segment,
  segmentPath,
  UNFLUSHED_SUFFIX,
} from '../segment/segment.ts';
import type { SegmentWriter } from '../segment/segment-writer.ts';
import { isCopied, movesToStore } from '../segment/tiered-settings.ts';
import { LogError, type LogSettings, type Offset, type TimestampMs } from '../types.ts';
import type { UnifiedLog } from '../unified-log.ts';
import type { Basis } from './basis.ts';
import type { DelayedRemovals } from './delayed-removals.ts';
import type { Flusher } from './flusher.ts';

export interface RetentionOptions {
  readonly disk: Disk;
  readonly files: FileCache;
  readonly writer: SegmentWriter;
  readonly flusher: Flusher;
  readonly removals: DelayedRemovals;
  readonly space: DiskSpace;
  readonly syncWal: () => Promise<void>;
}

/** Removes the oldest segments of a log when they are too old or too large (Kafka's retention.ms, retention.bytes). */
export class Retention {
  readonly #options: RetentionOptions;

  constructor(options: RetentionOptions) {
    this.#options = options;
  }

  /**
   * Removes what has expired; without `basis`, only files without readable records. `isAlone`: does not leave the log
   * start to the leader. Errors: DiskError, LogError.
   */
  async apply(log: UnifiedLog, basis: Basis | undefined, isAlone = false): Promise<void> {
    const { writer, flusher } = this.#options;
    // One file that cannot be removed must not stop retention.
    const cleanupError = await this.#removeLeftovers(log).catch((error: unknown) => {
      if (isFatal(error)) throw error;
      return error;
    });
    try {
      await log.applyCommittedStart();
      if (basis !== undefined) await this.#expire(log, basis, isAlone);
      if (hasDeletedEnd(log)) await flusher.maintain(log, () => unlessFull(closeDeleted(log, writer)));
      await this.#forgetOwnEntries(log);
      await unlessFull(this.#storeSideFiles(log));
    } finally {
      // Even the frame of a new start may find no room until this is done.
      await this.#removeDead(log);
    }
    if (cleanupError !== undefined) throw cleanupError;
  }

  /** Removes the files of failed and interrupted changes. */
  async #removeLeftovers(log: UnifiedLog): Promise<void> {
    const { flusher, space } = this.#options;
    const { segments, owner, snapshots } = log;
    try {
      await owner.endDoubts();
      await snapshots.expireKeptFiles(space.lacksRoomFor(0));
    } finally {
      if (segments.mayHaveStrays) await flusher.maintain(log, () => sweep(this.#options, log));
    }
  }

  async #removeDead(log: UnifiedLog): Promise<void> {
    const { writer, flusher, removals, space } = this.#options;
    const { segments } = log;
    if (segments.dead().length === 0) return;
    // A replay may need segments that were written since the last checkpoint. A full disk has no room for another
    // checkpoint: then only the older ones are removed.
    const isCheckpointDue = segments.dead().some((segment) => writer.isReferenced(segment));
    if (isCheckpointDue && flusher.diskFull === undefined) await unlessFull(flusher.checkpoint());
    await log.owner.dropDead();
    if (!space.isShort) return;
    // If this has freed enough, the next logs keep their local copies.
    await removals.hurry();
    await space.measure();
  }

  async #forgetOwnEntries({ segments, owner }: UnifiedLog): Promise<void> {
    const { writer, flusher, space } = this.#options;
    // This frees no space, so the extra runs for a full disk leave the entries to their readers.
    if (space.isShort || flusher.diskFull !== undefined) return;
    if (segments.open === undefined || !writer.rollPolicy.isFullOfOwnEntries(segments.open)) return;
    await owner.forgetOwnEntries();
  }

  /** Flushes do this for the open segment. Others need it after an upgrade, a snapshot or a repair. */
  async #storeSideFiles({ segments, owner }: UnifiedLog): Promise<void> {
    const { writer, space } = this.#options;
    for (const segment of segments.all)
      if (!space.isShort && writer.sideFiles.isDue(segment)) await owner.storeSideFiles(segment);
  }

  async #expire(log: UnifiedLog, basis: Basis, isAlone: boolean): Promise<void> {
    const { writer, flusher, space } = this.#options;
    // Under load, each turn in the queue waits for a flush or a checkpoint, which adds up over all logs.
    if (mayHaveToClose(log, basis.nowMs))
      await flusher.maintain(log, () => unlessFull(closeExpired(log, writer, basis.nowMs)));
    // A committed head has deleted these records, whatever the settings are now.
    const expiredTo = startWithoutExpired(log);
    if (expiredTo > log.localStartOffset) await log.expireBefore(expiredTo);
    const wanted = decideStart(log, basis, space.isShort).start;
    if (reliesOnStore(log, wanted) && (await log.stored.areMissing(wanted))) {
      const advice = 'Is its disk mounted, and does object.store.url name the same store on all nodes?';
      throw new LogError('busy', `the object store of this node lacks the uploads of ${log.entryLog.name}. ${advice}`);
    }
    // Settings and segments may have changed meanwhile.
    const { start, isFinal } = decideStart(log, basis, space.isShort);
    await this.#raiseStart(log, { start: Math.min(start, wanted), isFinal }, isAlone);
  }

  async #raiseStart(log: UnifiedLog, { start, isFinal }: Start, isAlone: boolean): Promise<void> {
    const { space } = this.#options;
    const view = log.owner.view();
    if (start <= log.segments.startOffset) return;
    if (log.commitsStart && (isFinal || start > servedByStoreTo(log))) {
      if (start > log.logStartOffset && !log.isDiskFull) log.proposeStart?.(start);
      // A node without room may be unable to get or store that entry.
      if (!isAlone && !space.isShort && !log.isDiskFull) return;
    }
    await log.owner.ifUnchanged(view, async () => {
      if (isFinal) await log.deleteRecordsBefore(start);
      await log.expireBefore(start);
    });
  }
}

interface Start {
  readonly start: Offset;
  /** The records before it must not be read from an object store either. */
  readonly isFinal: boolean;
}

function mayHaveToClose(log: UnifiedLog, nowMs: TimestampMs): boolean {
  const { settings } = log.segments;
  if (isCopied(settings) && log.flushedOffset < log.highWatermark) return true;
  if (!hasRetention(settings)) return false;
  const { mustFlush, allExpired } = preparationOf(log, nowMs);
  return mustFlush || allExpired;
}

/** Flushes and closes segments, so that they can expire. Runs in the maintenance queue. */
async function closeExpired(log: UnifiedLog, writer: SegmentWriter, nowMs: TimestampMs): Promise<void> {
  const { segments } = log;
  if (isCopied(segments.settings) && log.flushedOffset < log.highWatermark) await writer.rollIfDue(log);
  if (hasRetention(segments.settings)) await prepare(log, writer, nowMs);
}

/** Whether the leader has deleted all records of the open segment. It may have closed its own earlier. */
function hasDeletedEnd({ segments, flushedOffset, remoteHead }: UnifiedLog): boolean {
  const deletedTo = Math.max(segments.deletedOffset, remoteHead?.startOffset ?? 0);
  return (segments.open?.sizeBytes ?? 0) > 0 && flushedOffset <= deletedTo;
}

async function closeDeleted(log: UnifiedLog, writer: SegmentWriter): Promise<void> {
  await writer.flush(log);
  if (hasDeletedEnd(log)) await writer.roll(log);
}

/** Whether this local start leaves records to the object store alone. */
function reliesOnStore({ segments, remoteHead }: UnifiedLog, start: Offset): boolean {
  if (remoteHead === undefined || !movesToStore(segments.settings)) return false;
  return start <= remoteHead.endOffset && start > Math.max(segments.startOffset, remoteHead.startOffset);
}

/** Removing local segments up to this offset does not move the log start. */
function servedByStoreTo({ entryLog }: UnifiedLog): Offset {
  const { head, beginAt } = entryLog.state.remote;
  return Math.max(head?.endOffset ?? 0, beginAt);
}

/**
 * Returns the log start that retention requires. `isShort`: disk space is short, so segments that an object store has
 * leave the node early.
 */
function decideStart(log: UnifiedLog, basis: Basis, isShort: boolean): Start {
  const { settings, startOffset, compactedTo } = log.segments;
  if (!hasRetention(settings)) return { start: startOffset, isFinal: false };
  if (movesToStore(settings) && (isShort || log.isDiskFull)) {
    // A node without room may get no further head, which would cover these records or delete them.
    const expired = startAfterRetention(log, basis, wholeLimitsOf(settings), false);
    if (expired > Math.max(startOffset, servedByStoreTo(log))) return { start: expired, isFinal: compactedTo > 0 };
  }
  const retained = startAfterRetention(log, basis, limitsOf(log), isShort && movesToStore(settings));
  // The store may still have values whose tombstones compaction has removed here. So it must not replace only some of
  // the compacted segments.
  if (movesToStore(settings)) return { start: retained < compactedTo ? startOffset : retained, isFinal: false };
  // This applies even if the topic is not tiered yet: another replica could upload what this one has removed.
  const isFinal = log.hasStore && !log.beginsInStore && (settings.cleanupCompact || compactedTo > 0);
  return { start: retained, isFinal };
}

function hasRetention({ cleanupDelete, cleanupCompact, remoteEnabled }: LogSettings): boolean {
  return cleanupDelete || (remoteEnabled && !cleanupCompact);
}

/** Flushes expired entries, and those that make the log too large, so that their segments can be removed. */
async function prepare(log: UnifiedLog, writer: SegmentWriter, nowMs: TimestampMs): Promise<void> {
  const { mustFlush, allExpired } = preparationOf(log, nowMs);
  if (mustFlush) await writer.flush(log);
  if (allExpired && log.entryLog.flushedOffset === log.logEndOffset) await writer.roll(log);
}

function preparationOf(log: UnifiedLog, nowMs: TimestampMs): Record<'mustFlush' | 'allExpired', boolean> {
  const { retentionMs, retentionBytes } = limitsOf(log);
  const { segmentBytesMax } = log.segments.settings;
  const tooLarge =
    retentionBytes >= 0 && log.sizeBytes > retentionBytes && log.entryLog.unflushedBytes > segmentBytesMax;
  const newest = newestTimestamp(log, nowMs);
  const allExpired = newest !== undefined && isExpired(retentionMs, newest, nowMs);
  // A segment is sealed only when entries behind it are flushed, which can take long if little is written.
  const isOverdue = isExpired(retentionMs, oldestTimestamp(log) ?? Number.POSITIVE_INFINITY, nowMs);
  return { mustFlush: tooLarge || (isOverdue && log.entryLog.unflushedBytes > 0), allExpired };
}

interface Limits {
  readonly retentionMs: number;
  readonly retentionBytes: number;
  /** Segments with records at or behind this offset stay. */
  readonly removableTo: Offset;
  /** Whether the limits apply only to the node's copies of stored segments. */
  readonly areLocal: boolean;
}

/**
 * While an object store gets the segments, they stay until it has them, and then only as long as the node keeps copies.
 */
function limitsOf({ segments, remoteHead }: UnifiedLog): Limits {
  const { settings } = segments;
  if (!movesToStore(settings)) return wholeLimitsOf(settings);
  return {
    retentionMs: settings.localRetentionMs,
    retentionBytes: settings.localRetentionBytes,
    removableTo: remoteHead?.endOffset ?? 0,
    areLocal: true,
  };
}

function wholeLimitsOf({ retentionMs, retentionBytes, cleanupDelete }: LogSettings): Limits {
  return { retentionMs, retentionBytes, removableTo: cleanupDelete ? Number.POSITIVE_INFINITY : 0, areLocal: false };
}

/** The log start without the segments that retention has removed from the object store. */
function startWithoutExpired({ segments, remoteHead, flushedOffset, committedOffset }: UnifiedLog): Offset {
  if (remoteHead === undefined) return 0;
  const first = segments.all.find(({ sealed, nextOffset }) => !sealed || nextOffset > remoteHead.startOffset);
  return Math.min(first?.baseOffset ?? flushedOffset, remoteHead.startOffset, committedOffset);
}

/**
 * The log start without the segments that are too old or too many bytes: always the oldest ones, never the open one.
 */
function startAfterRetention(log: UnifiedLog, basis: Basis, limits: Limits, dropsCopied: boolean): Offset {
  const { nowMs, committedOffset } = basis;
  const { retentionMs, retentionBytes, removableTo, areLocal } = limits;
  let excessBytes = retentionBytes < 0 ? 0 : Math.min(basis.sizeBytes, log.sizeBytes) - retentionBytes;
  const older = log.beginsInStore && (log.hasStore || movesToStore(log.segments.settings)) ? log.remoteHead : undefined;
  let start = log.segments.startOffset;
  for (const [at, segment] of log.segments.all.entries()) {
    if (!segment.sealed || segment.nextOffset > Math.min(removableTo, committedOffset)) break;
    const tooMuch = dropsCopied || (retentionBytes >= 0 && excessBytes >= segment.sizeBytes);
    // A start beyond the store's copy deletes that too. It was written earlier, but may have later timestamps.
    const mayPass = tooMuch || isExpired(retentionMs, Math.max(segment.writtenMs, older?.maxTimestamp ?? -1), nowMs);
    const endMax = older === undefined || mayPass ? removableTo : Math.min(removableTo, older.endOffset);
    const sinceMs = areLocal ? agesFrom(log, segment, nowMs) : segment.newestMs;
    const isOld = segment.nextOffset <= endMax && isExpired(retentionMs, sinceMs, nowMs);
    if (!tooMuch && !isOld) break;
    excessBytes -= segment.sizeBytes;
    // After a jump of the offsets, the next segment begins beyond the end of the object store's copy.
    start = Math.min(endMax, log.segments.all[at + 1]?.baseOffset ?? log.entryLog.flushedOffset);
  }
  return start;
}

function isExpired(retentionMs: number, timestamp: TimestampMs, nowMs: TimestampMs): boolean {
  return retentionMs >= 0 && nowMs - timestamp > retentionMs;
}

/**
 * The time from which the age of a segment counts. As in Kafka (KAFKA-20609), a timestamp in the future keeps no
 * segment on the node that an object store gets: its last write counts then.
 */
function agesFrom(log: UnifiedLog, segment: Segment, nowMs: TimestampMs): TimestampMs {
  return segment.maxTimestamp > nowMs && movesToStore(log.segments.settings) ? segment.writtenMs : segment.newestMs;
}

/** Timestamp of the open segment, or else of the first unflushed records; undefined if there are none. */
function oldestTimestamp(log: UnifiedLog): TimestampMs | undefined {
  const { open } = log.segments;
  if (open !== undefined && open.sizeBytes > 0) return open.newestMs;
  return oldestUnflushedTimestamp(log);
}

/** Newest timestamp of the open segment and the unflushed records; undefined if both are empty. */
function newestTimestamp(log: UnifiedLog, nowMs: TimestampMs): TimestampMs | undefined {
  const { open } = log.segments;
  let newest = open === undefined || open.sizeBytes === 0 ? undefined : agesFrom(log, open, nowMs);
  for (const { kind, maxTimestamp } of log.entryLog.unflushed()) {
    if (kind !== EntryKind.Data) continue;
    // Records without a timestamp never count as expired.
    newest = Math.max(newest ?? -1, maxTimestamp < 0 ? Number.POSITIVE_INFINITY : maxTimestamp);
  }
  return newest;
}

async function sweep(options: RetentionOptions, log: UnifiedLog): Promise<void> {
  log.segments.mayHaveStrays = false;
  try {
    await removeStrays(options, log);
  } catch (error) {
    log.segments.mayHaveStrays = true;
    throw error;
  }
}

/**
 * Removes the files in a log's folder that belong to none of its segments, which a crash left of retention and
 * compaction.
 */
async function removeStrays({ disk, files, writer, syncWal }: RetentionOptions, log: UnifiedLog): Promise<void> {
  const { entryLog, segments, owner } = log;
  const names = await disk.list(segments.folder);
  const known = new Set(
    [...segments.all, ...owner.doubtful].flatMap((segment) =>
      SEGMENT_SUFFIXES.map((suffix) => segment.filePath(suffix).split('/').at(-1)!),
    ),
  );
  // Files of direct segment writes found at the start; they become segments when their entries are flushed.
  for (const { segmentBase } of entryLog.unflushed()) {
    if (segmentBase !== -1) known.add(segmentPath(segments.folder, segmentBase).split('/').at(-1)!);
  }
  // A crash would bring back references to truncated entries in such files.
  for (const base of entryLog.isReplacing ? segments.replayedBases : []) {
    if (base < entryLog.flushedOffset) continue;
    known.add(segmentPath(segments.folder, base).split('/').at(-1)!);
    segments.mayHaveStrays = true;
  }
  const { unfinished } = segments;
  const isStray = (name: string): boolean =>
    /^\d{20}\./.test(name) && !known.has(name) && !isUnfinished(name, unfinished) && !name.endsWith(UNFLUSHED_SUFFIX);
  const strays = names.filter(isStray);
  for (const name of strays) segments.skipDraft(draftNumber(name));
  // The frame that has replaced them must not be lost.
  if (strays.length > 0) await syncWal();
  let failure: unknown;
  for (const name of strays) {
    const path = `${segments.folder}/${name}`;
    writer.forget(path);
    await disk.remove(path).catch((error: unknown) => {
      failure ??= error;
    });
    // A later segment of this name would be written to the removed file.
    await files.forget(path);
  }
  if (failure !== undefined) throw failure;
}
