import type { KafkaClient } from '../../../client/index.ts';
import { READABLE_ONLY, resolveRange, type ScanRange } from '../../scan/index.ts';
import type { StoredPartition } from '../../store/index.ts';

/** The offsets of a topic as the server has told them with its store; undefined unless it has told those of all partitions. */
export function toldRanges(stored: readonly StoredPartition[], partitionCount: number): ScanRange[] | undefined {
  const told = stored.flatMap(({ partition, readable }) => (readable === undefined ? [] : { partition, ...readable }));
  return told.length === partitionCount ? told : undefined;
}

/** The offsets that a consumer can read now, of the partitions that have a leader. */
export async function readableRanges(
  kafka: KafkaClient,
  topic: string,
  stored: readonly StoredPartition[],
  partitionCount: number,
): Promise<readonly ScanRange[]> {
  return toldRanges(stored, partitionCount) ?? resolveRange(kafka, topic, READABLE_ONLY);
}
