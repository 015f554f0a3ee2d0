import { KafkaError } from '../client/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { batchHeader, ErrorCode, RecordsError } from '../protocol/index.ts';
import { FORCED_TERM_STEP } from '../raft/index.ts';
import { UNKNOWN_OFFSETS } from '../recovery-points/index.ts';
import type { RemoteManifest } from '../tiering/index.ts';
import { BackupError, isDamage } from './errors.ts';
import { batchAt, compareEnd, isSameBatch } from './same-records.ts';
import { isCompacted } from './saved-settings.ts';
import type { PartitionSource, SourceReader } from './source-reader.ts';

const ADVICE = 'the topic has lost records since. Use another folder for the backup of what is left';
/** Maximum number of segments that a run compares; compaction may have removed all their records in the topic. */
const SEGMENTS_COMPARED_MAX = 3;

export interface SameLogContext {
  readonly store: ObjectStore;
  readonly signal: AbortSignal;
  /** The last backup came from another cluster, from which this one was restored. */
  readonly isOtherCluster: boolean;
  /** Receives damage that has prevented a comparison of records, and does not stop the run. */
  readonly onDamage?: (text: string) => void;
}

/**
 * Throws BackupError unless a partition continues its backup. A cluster that was restored has the same topic ids, and
 * may lack records of the backup, or have reused their offsets. An old copy of the data folders also has the same
 * cluster id, and reuses leader epochs.
 */
export async function checkSameLog(
  saved: RemoteManifest,
  { topic, partition, startOffset, endOffset, configs }: PartitionSource,
  reader: SourceReader,
  context: SameLogContext,
): Promise<void> {
  const { store, signal, isOtherCluster } = context;
  const name = `${topic}-${partition}`;
  if (saved.endOffset > endOffset) {
    throw new BackupError(
      `${name} ends at offset ${endOffset}, but its backup has records up to ${saved.endOffset}: ${ADVICE}`,
    );
  }
  const offset = (saved.segments.at(-1)?.nextOffset ?? 0) - 1;
  const lost = (): BackupError =>
    new BackupError(`${name} was restored without offset ${offset}, which its backup has: ${ADVICE}`);
  const other = (at: number): BackupError =>
    new BackupError(`${name} has other records at offset ${at} than its backup: ${ADVICE}`);
  // The lost records of a compacted topic would count as deleted, and be left out of a restore.
  if (offset < startOffset && offset >= 0 && isOtherCluster && isCompacted(configs)) throw lost();
  if (offset < startOffset) return;
  const differing = await differingOffset(saved, startOffset, reader, context);
  if (differing !== undefined) throw other(differing);
  const present = await reader.batchAt(offset);
  const isMissing = present.length === 0 || batchHeader.baseOffset(present, 0) > offset;
  if (!isMissing && !isOtherCluster && batchHeader.partitionLeaderEpoch(present, 0) === saved.epochs.at(-1)?.[0])
    return;
  const last = isMissing ? undefined : await batchAt(store, saved.segments.at(-1)!, offset, signal);
  if (last !== undefined && isSameBatch(last, present) && standsForLost(last, 0) === standsForLost(present, 0)) return;
  // A restore replaces lost records with markers and an empty batch.
  if (!isMissing && !batchHeader.isControl(present, 0) && batchHeader.recordsCount(present, 0) > 0) {
    // Another leader may not have compacted the gap at which the backup ends.
    if (!isOtherCluster && standsForLost(last!, 0) && batchHeader.partitionLeaderEpoch(last!, 0) < 0) return;
    throw other(offset);
  }
  // At a gap the backup would be replaced from the topic, which would destroy the only copy of the lost records.
  if (isOtherCluster && (isMissing || isCompacted(configs))) throw lost();
  // A recovery keeps the cluster id. Unlike the empty batch for a compacted range, its placeholder has a leader epoch.
  const isSkipped =
    last !== undefined && standsForLost(present, 0) && batchHeader.partitionLeaderEpoch(present, 0) >= 0;
  if (isSkipped && !standsForLost(last, 0) && isCompacted(configs)) throw lost();
  // Compaction removes that placeholder, but not the gap that it stood for.
  if (isCompacted(configs) && (await isGapOfRecovery(saved, offset, present, reader))) throw lost();
}

/** An offset near the end of a backup at which the partition has another record. Markers prove nothing: they look alike. */
async function differingOffset(
  { segments }: RemoteManifest,
  startOffset: number,
  reader: SourceReader,
  context: SameLogContext,
): Promise<number | undefined> {
  const last = segments.slice(-SEGMENTS_COMPARED_MAX).filter(({ nextOffset }) => nextOffset > startOffset);
  try {
    for (const segment of last.reverse()) {
      const result = await compareEnd(context.store, segment, startOffset, reader, context.signal);
      if (result !== 'unproven') return result === 'same' ? undefined : result;
    }
  } catch (error) {
    // Records that retention has deleted meanwhile, or that cannot be decoded, must not keep new ones from being saved.
    const isDeleted = error instanceof KafkaError && error.is(ErrorCode.OFFSET_OUT_OF_RANGE);
    if (isDamage(error)) context.onDamage?.(error.message);
    else if (!isDeleted && !(error instanceof RecordsError)) throw error;
  }
  return undefined;
}

/** Whether the offsets from `offset` on are missing, and the leader epochs jump there. `present`: what a read has returned. */
async function isGapOfRecovery(
  saved: RemoteManifest,
  offset: number,
  present: Buffer,
  reader: SourceReader,
): Promise<boolean> {
  const isEmpty = present.length > 0 && standsForLost(present, 0);
  const next = isEmpty ? await reader.batchAt(batchHeader.lastOffset(present, 0) + 1) : present;
  if (next.length === 0) return reader.endOffset - offset > UNKNOWN_OFFSETS / 2;
  const epochStep = batchHeader.partitionLeaderEpoch(next, 0) - (saved.epochs.at(-1)?.[0] ?? 0);
  // A recovery skips offsets and epochs from the survivor's log, which may have been behind the backup.
  return batchHeader.baseOffset(next, 0) - offset > UNKNOWN_OFFSETS / 2 && epochStep > FORCED_TERM_STEP / 2;
}

/** Whether a partition has lost the last records of its backup, as after the restore or recovery of a cluster. */
export async function hasLostEnd(
  saved: RemoteManifest,
  startOffset: number,
  reader: SourceReader,
  { store, signal }: Pick<SameLogContext, 'store' | 'signal'>,
): Promise<boolean> {
  const segment = saved.segments.at(-1);
  if (segment === undefined || segment.nextOffset <= startOffset) return false;
  const offset = segment.nextOffset - 1;
  const present = await reader.batchAt(offset);
  if (present.length === 0) return reader.endOffset - offset > UNKNOWN_OFFSETS / 2;
  const isEmpty = standsForLost(present, 0);
  // The empty batch that a broker returns for compacted records has no leader epoch.
  const isPlaceholder =
    isEmpty && batchHeader.partitionLeaderEpoch(present, 0) >= 0 && batchHeader.baseOffset(present, 0) <= offset;
  const next = isEmpty && !isPlaceholder ? batchHeader.lastOffset(present, 0) : batchHeader.baseOffset(present, 0);
  const isSkipped = isPlaceholder || next - offset > UNKNOWN_OFFSETS / 2;
  if (!isSkipped && (isEmpty || next > offset)) return false;
  const last = await batchAt(store, segment, offset, signal);
  // Clusters below feature level 8 give lost offsets to new records.
  return last.length > 0 && !standsForLost(last, 0) && (isSkipped || !isSameBatch(last, present));
}

/** Whether a batch may be a placeholder for lost records. In a compacted topic, it may also stand for removed ones. */
export function standsForLost(bytes: Buffer, at: number): boolean {
  return batchHeader.recordsCount(bytes, at) === 0 && batchHeader.producerId(bytes, at) === -1;
}
