import type { Clock } from '../../base/index.ts';
import type { ShareGroupSettings } from '../../coordinator/index.ts';
import type { Offset } from '../../log/index.ts';
import type { Partition } from '../../replication/index.ts';
import { knowsHighWatermark } from '../partitions/leader-epochs.ts';

/**
 * The offset at which a share group starts in a partition that it has not consumed before. Undefined where ListOffsets
 * would refuse: the answer is the end, which a new leader does not know yet. Rejects with LogError.
 */
export async function firstOffset(
  partition: Partition,
  { offsetReset, isReadCommitted }: ShareGroupSettings,
  clock: Clock,
): Promise<Offset | undefined> {
  if (offsetReset === 'earliest') return partition.status.logStartOffset;
  // The search for a time does not see the records that arrive meanwhile.
  const end = knowsHighWatermark(partition) ? readableEnd(partition, isReadCommitted) : undefined;
  if (offsetReset !== 'latest') {
    const found = await partition.offsetForTimestamp(clock.wallMs() - offsetReset.durationMs, isReadCommitted);
    if (found !== undefined) return found.offset;
  }
  return end;
}

/** Resolves when the leader knows the end of the log, or when the partition has changed otherwise. */
export function endOrChange(partition: Partition): Promise<void> {
  if (knowsHighWatermark(partition)) return Promise.resolve();
  return new Promise((resolve) => {
    const endWatch = partition.onAdvance(() => {
      endWatch();
      resolve();
    });
  });
}

/** The end of what a share group may read. */
export function readableEnd({ status }: Partition, isReadCommitted: boolean): Offset {
  return isReadCommitted ? status.lastStableOffset : status.highWatermark;
}
