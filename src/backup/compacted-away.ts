import type { ObjectStore } from '../object-store/index.ts';
import { batchHeader, iterateBatches } from '../protocol/index.ts';
import type { RemoteManifest, RemoteSegment } from '../tiering/index.ts';
import { readSegment } from './segment-reader.ts';
import type { SourceReader } from './source-reader.ts';

/**
 * Whether a partition that begins at `startOffset` has fewer records than one of its saved segments. Only reading tells
 * what compaction has removed, so this reads the partition up to the first difference.
 */
export async function hasCompactedAway(
  saved: RemoteManifest,
  startOffset: number,
  reader: SourceReader,
  { store, signal }: { readonly store: ObjectStore; readonly signal: AbortSignal },
): Promise<boolean> {
  const segments = saved.segments.filter(({ nextOffset }) => nextOffset > startOffset);
  if (segments.length === 0) return false;
  const savedCount = async (segment: RemoteSegment): Promise<number> => {
    if (segment.baseOffset >= startOffset) return segment.recordsCount;
    let count = 0;
    for await (const bytes of readSegment(store, segment, signal))
      for (const at of iterateBatches(bytes))
        if (batchHeader.lastOffset(bytes, at) >= startOffset) count += batchHeader.recordsCount(bytes, at);
    return count;
  };
  let [next, present] = [0, 0];
  for await (const { bytes } of reader.batches(Math.max(startOffset, segments[0]!.baseOffset))) {
    for (const at of iterateBatches(bytes)) {
      for (; batchHeader.baseOffset(bytes, at) >= segments[next]!.nextOffset; present = 0) {
        if (present < (await savedCount(segments[next]!))) return true;
        if (++next === segments.length) return false;
      }
      present += batchHeader.recordsCount(bytes, at);
    }
  }
  const hasLater = segments.slice(next + 1).some(({ recordsCount }) => recordsCount > 0);
  return hasLater || present < (await savedCount(segments[next]!));
}
