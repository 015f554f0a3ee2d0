import { createHash } from 'node:crypto';
import { batchHeader, iterateBatches, type KafkaRecord } from '../../protocol/index.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { eachRecord, type Fetched, type ReadPosition, visibleRecords } from '../reading/fetched.ts';
import type { Fetcher } from '../reading/fetcher.ts';
import { readExisting } from '../reading/read-existing.ts';
import type { CommittedOffset } from './group-state.ts';

/**
 * The metadata to commit with `offset`, by which {@link resumeOffset} recognizes the topic: its id, the checksum of a
 * batch, and the mark of the last visible record before `offset`. Release 0.4.0 knows only the first two.
 */
export function progressMetadata(fetched: Fetched, offset: number, mark: string | undefined): string {
  return `${fetched.topicId} ${checksumBefore(fetched, offset)}${mark === undefined ? '' : ` ${mark}`}`;
}

/** Whether the metadata of an offset is that of a redrive, which has read the topic with this id. */
export function isRedriveProgress(metadata: string, topicId: string): boolean {
  return /^(\S+) (?:\d+|none)(?: \d+:[0-9a-f]{16})?$/.exec(metadata)?.[1] === topicId;
}

export function markIn(progress: CommittedOffset | undefined): string | undefined {
  return progress?.metadata?.split(' ')[2];
}

/** Identifies a record also in a copy of its topic, whose batches and their checksums can differ. */
export function markOf({ offset, timestamp, key, value, headers }: KafkaRecord): string {
  const hash = createHash('sha256').update(`${timestamp}`);
  for (const part of [key, value, ...headers.flatMap((header) => [header.key, header.value])])
    hash.update(` ${part?.length ?? -1} `).update(part ?? '');
  return `${offset}:${hash.digest('hex').slice(0, 16)}`;
}

/**
 * Returns the offset where an earlier run stopped. The offset is valid for the topic id that it was committed with, and
 * for a restored or mirrored topic, which has another id but the same record before that offset.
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
  const mark = markIn(progress);
  const next = mark === undefined ? progress.committed : Number.parseInt(mark, 10) + 1;
  const last = await readExisting(client, fetcher, { ...place, offset: next - 1 }, 1);
  if (last === undefined || last.bytes.length === 0) return 0;
  if (mark === undefined) return checksumBefore(last, last.nextOffset) === checksum ? next : 0;
  // Only markers and aborted records followed that record, and the copy may have new letters in their place.
  const [record] = eachRecord(visibleRecords(last, next));
  return record !== undefined && markOf(record) === mark ? next : 0;
}

/** The checksum of the last batch that begins before `offset`. */
function checksumBefore({ bytes }: Fetched, offset: number): string {
  const last = [...iterateBatches(bytes)].findLast((at) => batchHeader.baseOffset(bytes, at) < offset);
  return last === undefined ? 'none' : String(batchHeader.crc(bytes, last));
}
