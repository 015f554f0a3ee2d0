import type { BatchTimes, Offset, TimeRange, TimestampMs, TimestampOffset } from '../../log/index.ts';
import { batchHeader } from '../../protocol/index.ts';
import { placeOfTimestamp, type RemoteManifest, type RemoteSegment } from '../format/index.ts';
import type { Chunk, SegmentChunks } from './segment-chunks.ts';
import { segmentsIn } from './segment-search.ts';

/** Access to the objects that a manifest names. */
export interface SearchedObjects {
  readonly manifest: RemoteManifest;
  readonly times: BatchTimes;
  loadIndex(segment: RemoteSegment): Promise<SegmentChunks>;
  /** Returns the result of `visit`, which gets the batches of a chunk. They are valid until it resolves. */
  use<Result>(chunk: Chunk, visit: (batches: Buffer) => Promise<Result>): Promise<Result>;
}

/** The first record in [from, to) with a timestamp at or after `timestamp`. At most two requests, as a rule. */
export async function findTimestamp(
  objects: SearchedObjects,
  timestamp: TimestampMs,
  from: Offset,
  to: Offset,
): Promise<TimestampOffset | undefined> {
  for (const segment of segmentsIn(objects.manifest, from, to)) {
    if (segment.maxTimestamp < timestamp) continue;
    const chunks = await objects.loadIndex(segment);
    const start = chunks.index.offsets[placeOfTimestamp(chunks.index, timestamp)] ?? segment.baseOffset;
    const found = await firstIn(objects, chunks, { from: Math.max(from, start), to }, { least: timestamp, from, to });
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * The first record with the largest timestamp in [from, to); undefined if that is below `least`. The manifest says in
 * which segment it is.
 */
export async function findMaxTimestamp(
  objects: SearchedObjects,
  from: Offset,
  to: Offset,
  least: TimestampMs,
): Promise<TimestampOffset | undefined> {
  const isInside = ({ offset }: { readonly offset: Offset }): boolean => offset >= from && offset < to;
  const segments = [...segmentsIn(objects.manifest, from, to)];
  // Largest first, and of equal ones the oldest.
  segments.sort((a, b) => b.maxTimestamp - a.maxTimestamp || a.baseOffset - b.baseOffset);
  let best: TimestampOffset | undefined;
  for (const segment of segments) {
    const { maxTimestamp, maxTimestampOffset, baseOffset, nextOffset } = segment;
    if (maxTimestamp < Math.max(least, 0, best?.timestamp ?? 0)) break;
    if (maxTimestamp === best?.timestamp && baseOffset > best.offset) continue;
    const chunks = await objects.loadIndex(segment);
    const batch = { from: maxTimestampOffset, to: maxTimestampOffset + 1 };
    let found = await firstIn(objects, chunks, batch, { least: maxTimestamp, from: baseOffset, to: nextOffset });
    // The segment's latest record can be outside the range if the partition begins or ends within the segment.
    if (found === undefined || !isInside(found)) {
      found = await latestIn(objects, chunks, { from: Math.max(from, baseOffset), to: Math.min(to, nextOffset) });
    }
    if (found === undefined || found.timestamp < least) continue;
    const isBetter = best === undefined || found.timestamp > best.timestamp;
    if (isBetter || (found.timestamp === best!.timestamp && found.offset < best!.offset)) best = found;
  }
  return best;
}

interface OffsetRange {
  readonly from: Offset;
  readonly to: Offset;
}

/** The first record of `range` in the batches that reach into `batches`. */
function firstIn(
  objects: SearchedObjects,
  chunks: SegmentChunks,
  batches: OffsetRange,
  range: TimeRange,
): Promise<TimestampOffset | undefined> {
  return searchChunks(objects, chunks, batches, async (batch) =>
    batchHeader.maxTimestamp(batch, 0) < range.least ? undefined : await objects.times.first(batch, range),
  );
}

/** The first record with the largest timestamp of the range: has to look at all its batches. */
async function latestIn(
  objects: SearchedObjects,
  chunks: SegmentChunks,
  range: OffsetRange,
): Promise<TimestampOffset | undefined> {
  let latest: TimestampOffset | undefined;
  await searchChunks(objects, chunks, range, async (batch) => {
    const least = (latest?.timestamp ?? -1) + 1;
    if (batchHeader.maxTimestamp(batch, 0) < least) return undefined;
    latest = (await objects.times.latest(batch, { ...range, least })) ?? latest;
    return undefined;
  });
  return latest;
}

/** Visits the batches with records of the range until `visit` returns something. */
async function searchChunks(
  objects: SearchedObjects,
  chunks: SegmentChunks,
  { from, to }: OffsetRange,
  visit: (batch: Buffer) => Promise<TimestampOffset | undefined>,
): Promise<TimestampOffset | undefined> {
  const end = Math.min(to, chunks.segment.nextOffset);
  for (let offset = from; offset < end;) {
    const { chunk } = chunks.at(offset, objects.manifest.epochs);
    const found = await objects.use(chunk, async (batches) => {
      for (let at = 0; at < batches.length; at += batchHeader.sizeBytes(batches, at)) {
        if (batchHeader.baseOffset(batches, at) >= end) return undefined;
        const place = batchHeader.lastOffset(batches, at) < from ? undefined : await visit(batches.subarray(at));
        if (place !== undefined) return place;
      }
      return undefined;
    });
    if (found !== undefined) return found;
    offset = chunk.nextOffset;
  }
  return undefined;
}
