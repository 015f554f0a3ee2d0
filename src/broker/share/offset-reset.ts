import type { Clock } from '../../base/index.ts';
import type { ShareGroupSettings } from '../../coordinator/index.ts';
import type { Offset } from '../../log/index.ts';
import type { Partition } from '../../replication/index.ts';

/** The offset at which a share group starts in a partition that it has not consumed before. Rejects with LogError. */
export async function firstOffset(
  partition: Partition,
  { offsetReset, isReadCommitted }: ShareGroupSettings,
  clock: Clock,
): Promise<Offset> {
  if (offsetReset === 'earliest') return partition.status.logStartOffset;
  if (offsetReset !== 'latest') {
    const found = await partition.offsetForTimestamp(clock.wallMs() - offsetReset.durationMs, isReadCommitted);
    if (found !== undefined) return found.offset;
  }
  return readableEnd(partition, isReadCommitted);
}

/** The end of what a share group may read. */
export function readableEnd({ status }: Partition, isReadCommitted: boolean): Offset {
  return isReadCommitted ? status.lastStableOffset : status.highWatermark;
}
