import { KafkaError, partitionKey, type TopicPartition } from '../../client/index.ts';
import type { UnusedOffset } from '../../coordinator/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { offsetsOf } from '../source/source-group.ts';
import { Move } from './move.ts';
import type { Sides } from './sides.ts';

/**
 * Deletes the mirrored offsets of a group that the source has deleted or expired, since the group would skip the
 * records before them. `atSource` are the partitions in which the source is known to have an offset.
 */
export async function dropStaleOffsets(
  sides: Sides,
  group: string,
  atSource: readonly TopicPartition[],
): Promise<void> {
  const name = { group, isShare: false };
  const suspects = followed(sides, group, without(await drop(sides, group, []), atSource));
  if (suspects.length === 0) return;
  // Ask again: offsets may have been mirrored after `atSource` was read, and a source may not list an idle group.
  const missing = without(suspects, await offsetsOf(sides.source, name));
  // If the source has lost the topic, the mirror and its offsets may be all that is left.
  const topics = await sides.topicsAtSource(missing.map(({ topic }) => topic));
  const stale = followed(sides, group, missing).filter(({ topic }) => topics.has(topic));
  if (stale.length === 0) return;
  const unused = new Set((await drop(sides, group, stale)).map(partitionKey));
  const offsets = stale
    .filter((each) => unused.has(partitionKey(each)))
    .map(({ topic, partition, offset }) => `${topic}-${partition} at ${offset}`)
    .join(', ');
  if (offsets !== '')
    sides.services.logger.info(
      { link: sides.link.name, group },
      `deleted copied offsets of ${group}, because the source no longer has them: ${offsets}`,
    );
}

/** Keeps the offsets that still follow the source: their topic is being mirrored, and the group has not moved. */
function followed(sides: Sides, group: string, offsets: readonly UnusedOffset[]): UnusedOffset[] {
  if (offsets.length === 0) return [];
  const [copies, move] = [sides.topics(), new Move(sides, { group, isShare: false })];
  return offsets.filter(({ topic, topicId }) => {
    const copy = copies.get(topic);
    const isCopying = copy?.image.id === topicId && (copy.state === 'copying' || copy.state === 'promoting');
    return isCopying && !move.hasMoved(copy);
  });
}

function drop(sides: Sides, group: string, stale: readonly UnusedOffset[]): Promise<readonly UnusedOffset[]> {
  return sides.here.retry(async () => {
    const { errorCode, unused = [] } = await sides.commit(group, { offsets: [], stale });
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
    return unused;
  });
}

function without(offsets: readonly UnusedOffset[], partitions: readonly TopicPartition[]): UnusedOffset[] {
  const keys = new Set(partitions.map(partitionKey));
  return offsets.filter((each) => !keys.has(partitionKey(each)));
}
