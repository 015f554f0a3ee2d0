import type { LogId } from '../../log/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import {
  abortedIn,
  partitionPrefix,
  RemoteFormatError,
  type RemoteSegment,
  storedBatches,
} from '../../tiering/index.ts';

const READ_BYTES = 8_388_608;

/**
 * Copies segments of a partition from another store to that of this cluster, under the same keys. Those that are there
 * already and intact are kept, since the other store may be the damaged one. Rejects with ObjectStoreError.
 */
export async function transferSegments(
  from: ObjectStore,
  to: ObjectStore,
  id: LogId,
  segments: readonly RemoteSegment[],
  signal: AbortSignal,
): Promise<void> {
  const present = new Map<string, number>();
  for await (const { key, sizeBytes } of to.list(partitionPrefix(id))) present.set(key, sizeBytes);
  for (const segment of segments) {
    const { key, recordsBytes, indexBytes } = segment;
    const sizeBytes = recordsBytes + indexBytes;
    if (present.get(key) === sizeBytes && (await isIntact(to, segment, signal))) continue;
    await to.upload(key, sizeBytes, piecesOf(from, segment, signal), signal);
  }
}

async function isIntact(store: ObjectStore, segment: RemoteSegment, signal: AbortSignal): Promise<boolean> {
  try {
    // Reading checks the index and the batches.
    await abortedIn(store, segment);
    for await (const _batches of storedBatches(store, [segment], 0)) signal.throwIfAborted();
    return true;
  } catch (error) {
    if (error instanceof RemoteFormatError || (error instanceof ObjectStoreError && error.reason === 'invalid'))
      return false;
    throw error;
  }
}

async function* piecesOf(
  store: ObjectStore,
  { key, recordsBytes, indexBytes }: RemoteSegment,
  signal: AbortSignal,
): AsyncIterable<Buffer> {
  const end = recordsBytes + indexBytes;
  for (let from = 0; from < end; from += READ_BYTES) {
    yield await store.get(key, { from, to: Math.min(end, from + READ_BYTES) }, signal);
  }
}
