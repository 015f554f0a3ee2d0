import type { Offset } from '../../log/index.ts';
import { ApiError, type Metadata } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { EarlierFindings } from '../source/stored-partitions.ts';
import { planLog } from './log-plan.ts';
import { type RefillOptions, sendBatches } from './refill.ts';
import type { PlannedPartition, PlannedTopic } from './restore-plan.ts';

/** The source of a partition's restored log. Saved before the log is filled, since that cannot begin again. */
export interface LogSource extends EarlierFindings {
  /** '': no manifest. */
  readonly manifestKey: string;
  /** Completes a log that was begun from the snapshot of the schemas, should that be lost. */
  readonly spareManifestKey?: string | undefined;
  readonly startOffset: Offset;
  /** Markers that the source lacks may follow this offset. */
  readonly endOffset: Offset;
  readonly hasTransactions: boolean;
}

export function sourceOf(planned: PlannedPartition): LogSource {
  const { stored, log, spareManifestKey } = planned;
  const { startOffset, endOffset } = log ?? planned;
  return {
    manifestKey: stored?.manifestKey ?? '',
    spareManifestKey,
    deletedTo: stored?.deletedTo ?? planned.deletedTo,
    passedEnd: stored?.passedEnd ?? planned.passedEnd,
    startOffset,
    endOffset,
    hasTransactions: log?.ledger.isUsed === true,
  };
}

/**
 * Fits the plan of a topic to the logs that an earlier attempt has begun from `sources`. Rejects with ApiError if a log
 * cannot be completed from what the store has now.
 */
export async function continued(
  options: RefillOptions & { readonly metadata: Metadata },
  topic: PlannedTopic,
  sources: readonly LogSource[],
): Promise<PlannedTopic> {
  const partitions = [...topic.partitions];
  for (const planned of topic.partitions) {
    const { partition, log } = planned;
    const now = sourceOf(planned);
    const then = sources[partition] ?? now;
    const isSameManifest = now.manifestKey === then.manifestKey;
    // The first head decides which segments stay in the store: this attempt may know another cleanup policy.
    const beginsInStore = options.metadata.state.firstHead(topic.id, partition)?.manifest !== '';
    if (isSameManifest && now.startOffset >= then.startOffset) {
      if (log !== undefined && !beginsInStore) partitions[partition] = { ...planned, log: planLog(log, true) };
      continue;
    }
    const logEnd = await sendBatches(options, topic, partition, Buffer.alloc(0));
    // A ledger is right only for a log that ends where its manifest does.
    const isPastLedger =
      (then.hasTransactions || now.hasTransactions) && logEnd > Math.min(then.endOffset, now.endOffset);
    // The first head cannot be changed: it may name the unusable objects, or show a transaction that must be hidden now.
    if (!isSameManifest && (beginsInStore || isPastLedger)) {
      throw new ApiError(
        ErrorCode.INVALID_REQUEST,
        `${topic.name}-${partition} was begun with ${then.manifestKey || 'the snapshot of the schemas'}, which is no longer usable, and cannot be completed from an older state. Put its objects back. If they are lost, start the nodes with empty data folders, or delete the topic to go on without it.`,
      );
    }
    if (log === undefined) continue;
    // The log may lack the batches before the earlier start, and with them the markers of its first records.
    const startOffset = Math.max(log.startOffset, logEnd > then.startOffset ? then.startOffset : 0);
    const extent = { ...log, startOffset, endOffset: Math.max(startOffset, log.endOffset) };
    partitions[partition] = { ...planned, log: planLog(extent, !beginsInStore) };
  }
  return { ...topic, partitions };
}
