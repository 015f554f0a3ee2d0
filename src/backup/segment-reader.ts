import { type ObjectStore, ObjectStoreError } from '../object-store/index.ts';
import { hasTransactions } from '../recovery-points/index.ts';
import {
  decodeSegmentIndex,
  encodeSegmentIndex,
  RemoteFormatError,
  type RemoteSegment,
  type SegmentIndex,
  type SegmentIndexBuilder,
  segmentBatches,
} from '../tiering/index.ts';
import { DamageError } from './errors.ts';

const PIECE_BYTES = 4 * 1024 * 1024;
/** The segments of a backup are smaller. Those of a cluster can be larger, and are then read twice. */
const HELD_BYTES_MAX = 24 * 1024 * 1024;

type Pieces = Iterable<Buffer> | AsyncIterable<Buffer>;

/**
 * Reads and verifies the batches of a segment, a few MiB of whole batches at a time. Throws DamageError with file and
 * position at the first invalid one.
 */
export async function* readSegment(
  store: ObjectStore,
  segment: RemoteSegment,
  signal?: AbortSignal,
): AsyncGenerator<Buffer> {
  try {
    yield* segmentBatches(store, segment, {
      pieceBytes: PIECE_BYTES,
      damaged: (text) => new DamageError(text),
      signal,
    });
  } catch (error) {
    throwReadError(error);
  }
}

/** Like `readSegment`, but rejects before the first batch if any is damaged, or the index that their transactions need. */
export async function checkedSegment(store: ObjectStore, segment: RemoteSegment, signal: AbortSignal): Promise<Pieces> {
  const held: Buffer[] | undefined = segment.recordsBytes <= HELD_BYTES_MAX ? [] : undefined;
  let needsIndex = false;
  for await (const bytes of readSegment(store, segment, signal)) {
    signal.throwIfAborted();
    needsIndex ||= hasTransactions(bytes);
    held?.push(bytes);
  }
  if (needsIndex) await readIndex(store, segment, signal);
  return held ?? readSegment(store, segment, signal);
}

/** The pieces of each segment. Those from `checkedFrom` on are checked whole, each while the one before is used. */
export async function* readSegments(
  store: ObjectStore,
  segments: readonly RemoteSegment[],
  checkedFrom: number,
  signal: AbortSignal,
): AsyncGenerator<readonly [RemoteSegment, Pieces]> {
  const end = new AbortController();
  const untilEnd = AbortSignal.any([signal, end.signal]);
  const open = async (segment: RemoteSegment): Promise<Pieces> =>
    (segment.baseOffset >= checkedFrom ? checkedSegment : readSegment)(store, segment, untilEnd);
  let next: Promise<Pieces> | undefined;
  try {
    for (const [at, segment] of segments.entries()) {
      const pieces = await (next ?? open(segment));
      next = at + 1 < segments.length ? open(segments[at + 1]!) : undefined;
      next?.catch(() => {});
      yield [segment, pieces];
    }
  } finally {
    end.abort();
  }
}

/** A store refuses a read behind the end of a truncated object as invalid. */
function throwReadError(error: unknown): never {
  throw error instanceof ObjectStoreError && error.reason === 'invalid' ? new DamageError(error.message) : error;
}

/** Throws DamageError if the index of a segment is damaged. */
export async function readIndex(
  store: ObjectStore,
  segment: RemoteSegment,
  signal?: AbortSignal,
): Promise<SegmentIndex> {
  const { key, recordsBytes, indexBytes } = segment;
  const bytes = await store
    .get(key, { from: recordsBytes, to: recordsBytes + indexBytes }, signal)
    .catch(throwReadError);
  try {
    return decodeSegmentIndex(bytes, key);
  } catch (failure) {
    if (!(failure instanceof RemoteFormatError)) throw failure;
    throw indexError(store, segment, failure.message);
  }
}

function indexError(store: ObjectStore, { key, recordsBytes }: RemoteSegment, problem: string): DamageError {
  return new DamageError(`${store.description}/${key}, byte ${recordsBytes}: ${problem}`);
}

/** Checks that the index of a segment matches its batches. */
export async function checkIndex(
  store: ObjectStore,
  segment: RemoteSegment,
  places: SegmentIndexBuilder,
  signal?: AbortSignal,
): Promise<void> {
  const { baseOffset, nextOffset } = segment;
  const index = await readIndex(store, segment, signal);
  const whole = places.build(baseOffset, nextOffset, index.abortedTransactions);
  // A cluster leaves out the points that do not fit the size which it has announced.
  const isThinned = index.offsets.length < whole.offsets.length;
  const expected = isThinned ? decodeSegmentIndex(encodeSegmentIndex(whole, segment.indexBytes), segment.key) : whole;
  const isSame =
    index.baseOffset === baseOffset &&
    index.nextOffset === nextOffset &&
    isEqual(index.offsets, expected.offsets) &&
    isEqual(index.positions, expected.positions) &&
    isEqual(index.timestamps, expected.timestamps);
  if (!isSame) throw indexError(store, segment, 'the index does not belong to the record batches before it');
}

function isEqual(a: Float64Array, b: Float64Array): boolean {
  return a.length === b.length && a.every((value, at) => value === b[at]);
}
