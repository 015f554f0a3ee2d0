// Cuts the records that a topic has deleted off the start of its backup.
import type { ObjectStore } from '../object-store/index.ts';
import { batchHeader, iterateBatches } from '../protocol/index.ts';
import {
  parseObjectKey,
  partitionPrefix,
  type RemoteManifest,
  type RemoteSegment,
  segmentKey,
} from '../tiering/index.ts';
import { batchesFrom } from './same-records.ts';
import { SegmentCollector } from './segment-collector.ts';
import { readIndex, readSegment } from './segment-reader.ts';

/** The manifest of the records from `offset` on. Its first segment may begin earlier. */
export function manifestFrom(manifest: RemoteManifest, offset: number): RemoteManifest {
  const { ledger } = manifest;
  const startOffset = Math.min(manifest.endOffset, Math.max(manifest.startOffset, offset));
  const broken = ledger?.broken.filter(({ gapOffset }) => gapOffset > startOffset) ?? [];
  return { ...manifest, startOffset, ...(ledger && { ledger: { ...ledger, broken } }) };
}

/** The rest of a segment as an object of its own, from the batch with `offset` on; undefined if that is its first. */
export async function segmentFrom(store: ObjectStore, segment: RemoteSegment, offset: number, signal: AbortSignal) {
  const { abortedTransactions } = await readIndex(store, segment, signal);
  const aborted = abortedTransactions
    .filter(({ lastOffset }) => lastOffset >= offset)
    .map(({ producerId, firstOffset }) => ({ producerId: Number(producerId), firstOffset }));
  const collector = new SegmentCollector();
  for await (const whole of readSegment(store, segment, signal)) {
    const bytes = batchesFrom(whole, offset);
    if (bytes.length === 0) continue;
    if (batchHeader.baseOffset(bytes, 0) === segment.baseOffset) return undefined;
    collector.add(bytes, [...iterateBatches(bytes)], aborted);
  }
  const { parts, ...collected } = collector.take();
  // The same writer, so that a repeated prune finds the same name.
  const writer = parseObjectKey(segment.key)!;
  const key = segmentKey(partitionPrefix(writer.id), collected.baseOffset, writer);
  return { segment: { ...collected, key, copiedMs: segment.copiedMs }, parts };
}
