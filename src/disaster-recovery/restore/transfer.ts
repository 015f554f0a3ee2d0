import type { LogId } from '../../log/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import {
  decodeSegmentIndex,
  partitionPrefix,
  RemoteFormatError,
  type RemoteSegment,
  segmentBatches,
} from '../../tiering/index.ts';

const READ_BYTES = 4_194_304;
const READS_AT_ONCE = 8;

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

/** What a check of segments has found so far, by their keys. */
export interface CheckedSegments {
  readonly intact: Set<string>;
  readonly damaged: DamagedSegments;
}

/**
 * Reads several segments at a time, and yields how many are done before each round. A missing one is neither intact nor
 * damaged, since a running cluster may have replaced it. Rejects with ObjectStoreError.
 */
export async function* checkSegments(
  store: ObjectStore,
  segments: readonly RemoteSegment[],
  { intact, damaged }: CheckedSegments,
  signal: AbortSignal,
): AsyncIterable<number> {
  for (let done = 0; done < segments.length; done += READS_AT_ONCE) {
    yield done;
    const reads = segments.slice(done, done + READS_AT_ONCE).map(async (segment) => {
      const [reason] = (await findDamaged(store, [segment], signal)).values();
      if (reason === undefined) intact.add(segment.key);
      else damaged.set(segment.key, reason);
    });
    await Promise.all(reads.map((read) => read.catch(unlessMissing)));
  }
}

function unlessMissing(error: unknown): void {
  if (!(error instanceof ObjectStoreError && error.reason === 'missing')) throw error;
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
