import { batchHeader, iterateBatches } from '../../protocol/index.ts';
import type { KafkaClient } from '../kafka-client.ts';
import type { Fetched, ReadPosition } from '../reading/fetched.ts';
import type { Fetcher } from '../reading/fetcher.ts';
import { readExisting } from '../reading/read-existing.ts';
import type { CommittedOffset } from './group-state.ts';

/** The metadata to commit with `offset`, by which {@link resumeOffset} recognizes the topic. */
export function progressMetadata(fetched: Fetched, offset: number): string {
  return `${fetched.topicId} ${checksumBefore(fetched, offset)}`;
}

/**
 * Returns the offset where an earlier run stopped. The offset is valid for the topic id that it was committed with, and
 * for a restored topic, which has another id but the same batch before that offset.
 */
export async function resumeOffset(
  client: KafkaClient,
  fetcher: Fetcher,
  place: Omit<ReadPosition, 'offset'>,
  progress: CommittedOffset | undefined,
): Promise<number> {
  if (progress === undefined) return 0;
  const [topicId, checksum] = progress.metadata?.split(' ') ?? [];
  if (checksum === undefined || topicId === place.topicId) return progress.committed;
  const last = await readExisting(client, fetcher, { ...place, offset: progress.committed - 1 }, 1);
  const isSameBatch = last !== undefined && last.bytes.length > 0 && checksumBefore(last, last.nextOffset) === checksum;
  return isSameBatch ? progress.committed : 0;
}

/** The checksum of the last batch that begins before `offset`. */
function checksumBefore({ bytes }: Fetched, offset: number): string {
  const last = [...iterateBatches(bytes)].findLast((at) => batchHeader.baseOffset(bytes, at) < offset);
  return last === undefined ? 'none' : String(batchHeader.crc(bytes, last));
}
