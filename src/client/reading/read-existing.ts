import { ErrorCode } from '../../protocol/index.ts';
import { KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { findOffsets, LATEST } from '../partitions/partition-offsets.ts';
import type { Fetched, ReadPosition } from './fetched.ts';
import { Fetcher } from './fetcher.ts';

/**
 * Undefined for an offset at or beyond the end of the log. A fetch cannot tell that: a new leader, a deposed one or a
 * follower may report too low an end. ListOffsets goes to the leader of the present metadata, which refuses it until it
 * knows the end.
 */
export async function readExisting(
  client: KafkaClient,
  fetcher: Fetcher,
  position: ReadPosition,
  maxBytes: number,
): Promise<Fetched | undefined> {
  const { topic, partition, offset } = position;
  const fetched = await readIfPresent(fetcher, position, maxBytes);
  if (fetched !== undefined && offset < fetched.lastStableOffset) return fetched;
  if (offset >= (await findOffsets(client, topic, [partition], LATEST, true)).get(partition)!.offset) return undefined;
  return client.retry(async () => {
    // A fetcher stays with its leader until that returns an error.
    const again = await readIfPresent(new Fetcher(client), position, maxBytes);
    if (again !== undefined && offset < again.highWatermark) return again;
    const message = `offset ${offset} cannot be read yet: try again`;
    throw new KafkaError(ErrorCode.OFFSET_NOT_AVAILABLE, message, `${topic}-${partition}`);
  });
}

/** Undefined for an offset beyond the log of the replica that answers. */
function readIfPresent(fetcher: Fetcher, position: ReadPosition, maxBytes: number): Promise<Fetched | undefined> {
  return fetcher.read(position, { maxBytes, maxWaitMs: 0 }).catch((error: unknown) => {
    if (error instanceof KafkaError && error.is(ErrorCode.OFFSET_OUT_OF_RANGE)) return undefined;
    throw error;
  });
}
