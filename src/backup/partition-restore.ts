import type { Clock } from '../base/index.ts';
import type { RawPartition } from '../client/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { batchHeader, iterateBatches } from '../protocol/index.ts';
import { hasTransactions, lastWriteMs, ledgerOf, RestoredLog, type Transaction } from '../recovery-points/index.ts';
import type { RemoteManifest } from '../tiering/index.ts';
import { type BackupError, DamageError, OtherRecordsError } from './errors.ts';
import { batchesFrom, isSameBatch, OFFSETS_COMPARED } from './same-records.ts';
import { isCompacted } from './saved-settings.ts';
import { readIndex, readSegments } from './segment-reader.ts';
import { SourceReader } from './source-reader.ts';
import type { Transfer } from './transfer.ts';

/** A partition of the cluster into which a backup is restored. */
export interface RestoreTarget {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
}

export interface RestoreContext {
  /** See RestoreOptions. */
  readonly withoutDeleted?: boolean | undefined;
  readonly store: ObjectStore;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly transfer: Transfer;
  /** Called before a write to an empty log. Other writes name the log's end, which a new topic of its name refuses. */
  readonly confirmTarget?: () => Promise<void>;
  /** Called after each write, with the new end of the log. */
  readonly onAppend?: (endOffset: number, records: number, bytes: number) => void;
}

export interface PartitionResult {
  /** See RestoredLog. */
  readonly unverified: readonly Transaction[];
  /** Set if the log still begins before this offset, at which the restored records begin. */
  readonly deletedTo?: number | undefined;
}

/**
 * 'same': the log has records of the backup. 'unproven': the two share no record, at most markers, so the log's records
 * are either foreign or newer than a restore.
 */
export type TargetState = 'empty' | 'same' | 'unproven';

/** Throws BackupError if a log has other records than the backup. */
export async function checkTarget(
  manifest: RemoteManifest,
  log: RawPartition,
  target: RestoreTarget,
  context: RestoreContext,
): Promise<TargetState> {
  const check = new TargetCheck(manifest, log, target, context);
  if (check.isConfirmed) {
    const hasExpired = target.endOffset > 0 && manifest.startOffset < manifest.endOffset;
    return hasExpired || target.endOffset > restoredEnd(manifest) ? 'unproven' : 'empty';
  }
  const state = await stateOf(check, manifest, target, context).catch((error: unknown) => {
    const isApart = error instanceof OtherRecordsError && target.endOffset <= manifest.startOffset;
    throw isApart ? endsBefore(manifest, target) : error;
  });
  if (state !== 'unproven' || check.firstNeeded <= Math.max(target.startOffset, manifest.startOffset)) return state;
  // The end of the log has only markers and gaps, so the batches before them decide.
  return stateOf(new TargetCheck(manifest, log, target, context, true), manifest, target, context);
}

async function stateOf(
  check: TargetCheck,
  manifest: RemoteManifest,
  target: RestoreTarget,
  context: RestoreContext,
): Promise<TargetState> {
  for await (const bytes of new SavedBatches(manifest, context).from(check.firstNeeded)) {
    context.signal.throwIfAborted();
    await check.compare(bytes);
    if (!check.isConfirmed) continue;
    if (check.hasMatchedRecords) return 'same';
    const isAllCompared =
      check.firstNeeded <= target.startOffset &&
      target.startOffset <= manifest.startOffset &&
      target.endOffset <= restoredEnd(manifest);
    return isAllCompared ? 'empty' : 'unproven';
  }
  throw otherRecords(target);
}

/** An offset from which on the backup has records up to `last`, and not only markers and gaps. */
function lastRecordsFrom({ segments }: RemoteManifest, last: number): number {
  const segment = segments.findLast(({ baseOffset, recordsCount }) => baseOffset <= last && recordsCount > 0);
  if (segment === undefined) return last;
  const { baseOffset, nextOffset, recordsCount } = segment;
  const from = Math.min(last, nextOffset - 1) - OFFSETS_COMPARED;
  return nextOffset - baseOffset > recordsCount ? Math.min(from, baseOffset) : from;
}

/**
 * Whether compaction may have removed saved records. Gaps within segments count under any policy, since that may have
 * changed and an attached topic has none. Gaps between segments are those of deletions between two runs.
 */
function mayBeCompacted({ configs, segments, startOffset }: RemoteManifest): boolean {
  const hasGaps = segments.some(({ baseOffset, nextOffset, recordsCount }) => recordsCount < nextOffset - baseOffset);
  return isCompacted(configs) || hasGaps || (segments[0]?.baseOffset ?? 0) > startOffset;
}

/** A restore adds a marker for each open transaction. */
export function restoredEnd(manifest: RemoteManifest): number {
  return manifest.endOffset + ledgerOf(manifest).open.length;
}

export function otherRecords({ topic, partition }: RestoreTarget): BackupError {
  return new OtherRecordsError(
    `${topic}-${partition} has other records than the backup. Records can be restored to a topic that has never had any: choose another name with --as`,
  );
}

function endsBefore({ startOffset }: RemoteManifest, { topic, partition, endOffset }: RestoreTarget): BackupError {
  return new OtherRecordsError(
    `${topic}-${partition} ends before offset ${endOffset}, and the records to restore begin at ${startOffset}, so nothing shows that they continue it. The earlier ones are deleted or pruned. Choose another name with --as`,
  );
}

/** Appends the records of a backup to a new log, or to one that has the first of them. Writes no part of a damaged segment. */
export async function restorePartition(
  manifest: RemoteManifest,
  log: RawPartition,
  target: RestoreTarget,
  context: RestoreContext,
): Promise<PartitionResult> {
  const { signal, transfer } = context;
  const { startOffset, endOffset } = manifest;
  const copy = new SavedBatches(manifest, context);
  // Only the target's end is compared again after checkTarget, since retention may have deleted its first records.
  const check = new TargetCheck(manifest, log, target, context, false);
  let end = target.endOffset;
  transfer.skip(Math.max(0, Math.min(endOffset, end) - startOffset));
  for await (const bytes of copy.from(check.firstNeeded, end)) {
    signal.throwIfAborted();
    await check.compare(bytes);
    const missing = batchesFrom(bytes, end);
    if (missing.length === 0) continue;
    check.confirm();
    const before = Math.min(endOffset, Math.max(end, startOffset));
    if (end === 0) await context.confirmTarget?.();
    end = await log.restore(missing, startOffset, end);
    transfer.add(Math.min(endOffset, end) - before, missing.length);
    let records = 0;
    for (const at of iterateBatches(missing))
      if (!batchHeader.isControl(missing, at)) records += batchHeader.recordsCount(missing, at);
    context.onAppend?.(end, records, missing.length);
  }
  check.confirm();
  // An earlier restore may have written the deleted records, and on purpose. So they go only on request.
  const hasDeleted = end === target.endOffset && target.startOffset < Math.min(startOffset, end);
  if (hasDeleted && context.withoutDeleted === true) await log.restore(Buffer.alloc(0), startOffset, end);
  const deletedTo = hasDeleted && context.withoutDeleted === undefined ? startOffset : undefined;
  return { unverified: copy.unverified, deletedTo };
}

/** The batches that a restored partition has: those of the backup, and the markers that it lacks. */
class SavedBatches {
  unverified: readonly Transaction[] = [];
  readonly #manifest: RemoteManifest;
  readonly #context: RestoreContext;

  constructor(manifest: RemoteManifest, context: RestoreContext) {
    this.#manifest = manifest;
    this.#context = context;
  }

  /** Yields batches starting at or before the one that contains `offset`. `checkedFrom`: see `readSegments`. */
  async *from(offset: number, checkedFrom = Number.POSITIVE_INFINITY): AsyncGenerator<Buffer> {
    const { store, signal } = this.#context;
    const { startOffset, endOffset, segments: all } = this.#manifest;
    const ledger = ledgerOf(this.#manifest);
    // Only the batches tell which transactions are open if there is no ledger, and which markers have found no room.
    const needsAll = ledger.knownFrom > startOffset || ledger.broken.length > 0;
    const first = needsAll ? 0 : all.findLastIndex(({ baseOffset }) => baseOffset <= offset);
    const segments = all.slice(Math.max(0, first)).filter(({ nextOffset }) => nextOffset > startOffset);
    const from = segments[0]?.baseOffset ?? Math.max(0, endOffset - 1);
    const log = new RestoredLog(ledger, from, lastWriteMs(all.slice(0, all.length - segments.length)));
    for await (const [segment, pieces] of readSegments(store, segments, checkedFrom, signal)) {
      log.beginSegment();
      let hasIndex = false;
      for await (const whole of pieces) {
        const bytes = batchesFrom(whole, startOffset);
        if (!hasIndex && hasTransactions(bytes)) {
          log.expect((await readIndex(store, segment, signal)).abortedTransactions);
          hasIndex = true;
        }
        const batches = log.add(bytes);
        if (log.unaborted !== undefined) throw cannotAbort(this.#manifest, log.unaborted);
        yield batches;
      }
    }
    yield log.end(endOffset);
    this.unverified = log.unverified;
  }
}

function cannotAbort({ topic, partition }: RemoteManifest, { firstOffset }: Transaction): DamageError {
  return new DamageError(
    `${topic}-${partition}: the backup lacks the end of the aborted transaction at offset ${firstOffset}, and has no free offset for its marker. Restore it under another name with --without-deleted`,
  );
}

/** Verifies that a non-empty target log holds the backup's records, from an interrupted or completed restore. */
class TargetCheck {
  /** Offset of the first batch to compare. */
  readonly firstNeeded: number;
  hasMatchedRecords = false;
  readonly #target: RestoreTarget;
  readonly #reader: SourceReader;
  /** Offset of the last batch to compare. */
  readonly #last: number;
  /** Batches of the target that are not compared yet. */
  #fetched: Buffer = Buffer.alloc(0);
  #next: number;
  #isConfirmed: boolean;

  constructor(
    manifest: RemoteManifest,
    log: RawPartition,
    target: RestoreTarget,
    context: RestoreContext,
    // An earlier backup of a compacted topic may have had values that this one lacks, together with their tombstones.
    comparesAll = mayBeCompacted(manifest) && target.endOffset < manifest.endOffset,
  ) {
    // The target may have no records, or its retention may have removed all that a restore has written.
    const isEmpty = manifest.startOffset === manifest.endOffset;
    const comparedTo = isEmpty ? manifest.startOffset : restoredEnd(manifest);
    this.#target = target;
    this.#reader = new SourceReader(log, target, context);
    this.#isConfirmed = target.startOffset >= Math.min(target.endOffset, comparedTo);
    this.#last = Math.min(target.endOffset, restoredEnd(manifest)) - 1;
    const first = Math.max(target.startOffset, manifest.startOffset);
    this.firstNeeded = comparesAll
      ? first
      : Math.min(this.#last, Math.max(first, lastRecordsFrom(manifest, this.#last)));
    this.#next = this.firstNeeded;
  }

  /** To be called with the batches of the backup, in order. */
  async compare(saved: Buffer): Promise<void> {
    for (let rest = saved; !this.#isConfirmed;) {
      if (this.#next < this.#target.startOffset) throw otherRecords(this.#target);
      rest = batchesFrom(rest, this.#next);
      if (rest.length === 0) return;
      if (this.#fetched.length === 0) this.#fetched = await this.#reader.pending(this.#next);
      const present = this.#fetched;
      if (present.length === 0) throw otherRecords(this.#target);
      const presentTo = batchHeader.lastOffset(present, 0) + 1;
      // Compaction may have removed batches or records of the target since, but never its last batch.
      rest = batchesFrom(rest, Math.min(this.#last, batchHeader.baseOffset(present, 0)));
      if (rest.length === 0) return;
      if (!isSameBatch(rest, present)) throw otherRecords(this.#target);
      this.hasMatchedRecords ||= !batchHeader.isControl(present, 0) && batchHeader.recordsCount(present, 0) > 0;
      this.#isConfirmed = presentTo > this.#last;
      this.#next = presentTo;
      this.#fetched = present.subarray(batchHeader.sizeBytes(present, 0));
    }
  }

  get isConfirmed(): boolean {
    return this.#isConfirmed;
  }

  /** Throws unless the comparison has reached the end of the target. */
  confirm(): void {
    if (!this.#isConfirmed) throw otherRecords(this.#target);
  }
}
