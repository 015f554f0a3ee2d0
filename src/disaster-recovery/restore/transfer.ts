import type { LogId } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import {
  decodeSegmentIndex,
  partitionPrefix,
  RemoteFormatError,
  type RemoteSegment,
  segmentBatches,
} from '../../tiering/index.ts';

const READ_BYTES = 4_194_304;

/** Why segments are damaged, by their keys. */
export type DamagedSegments = Map<string, string>;

/**
 * Copies segments of a partition from another store to that of this cluster, under the same keys, and returns those
 * that are damaged. Those that are there already and intact are kept. Rejects with ObjectStoreError.
 */
export async function transferSegments(
  from: ObjectStore,
  to: ObjectStore,
  id: LogId,
  segments: readonly RemoteSegment[],
  signal: AbortSignal,
): Promise<DamagedSegments> {
  const damaged: DamagedSegments = new Map();
  const present = new Map<string, number>();
  for await (const { key, sizeBytes } of to.list(partitionPrefix(id))) present.set(key, sizeBytes);
  for (const segment of segments) {
    const { key, recordsBytes, indexBytes } = segment;
    const sizeBytes = recordsBytes + indexBytes;
    if (present.get(key) === sizeBytes && (await findDamaged(to, [segment], signal)).size === 0) continue;
    await to.upload(key, sizeBytes, checkedPieces(from, segment, damaged, signal), signal).catch((error: unknown) => {
      if (!damaged.has(key)) throw error;
    });
  }
  return damaged;
}

/** Reads the segments completely. Rejects with ObjectStoreError. */
export async function findDamaged(
  store: ObjectStore,
  segments: readonly RemoteSegment[],
  signal: AbortSignal,
): Promise<DamagedSegments> {
  const damaged: DamagedSegments = new Map();
  for (const segment of segments) {
    try {
      for await (const _piece of checkedPieces(store, segment, damaged, signal)) signal.throwIfAborted();
    } catch (error) {
      if (!damaged.has(segment.key)) throw error;
    }
  }
  return damaged;
}

/** The bytes of a segment. Adds it to `found` before it throws because of damage. */
async function* checkedPieces(
  store: ObjectStore,
  segment: RemoteSegment,
  found: DamagedSegments,
  signal: AbortSignal,
): AsyncIterable<Buffer> {
  const { key, recordsBytes, indexBytes } = segment;
  const damaged = (message: string): Error => new RemoteFormatError(`${message}.`);
  try {
    yield* segmentBatches(store, segment, { pieceBytes: READ_BYTES, damaged, signal });
    const index = await store.get(key, { from: recordsBytes, to: recordsBytes + indexBytes }, signal);
    decodeSegmentIndex(index, key);
    yield index;
  } catch (error) {
    if (error instanceof RemoteFormatError) found.set(key, error.message);
    throw error;
  }
}
