import type { LogId } from '../../src/log/index.ts';
import type { ObjectStore } from '../../src/object-store/index.ts';
import { batchHeader, buildBatch } from '../../src/protocol/index.ts';
import {
  encodeManifest,
  encodeSegmentIndex,
  manifestKey,
  partitionPrefix,
  type RemoteManifest,
  type RemoteSegment,
  SegmentIndexBuilder,
  segmentKey,
} from '../../src/tiering/index.ts';

/** The timestamp of the record at `offset`. */
export const timeOf = (offset: number): number => 1_800_000_000_000 + offset * 1_000;

/** A batch of `count` records that starts at `baseOffset`. */
export function batchAt(baseOffset: number, count: number): Buffer {
  const records = Array.from({ length: count }, (_, at) => ({
    key: Buffer.from(`key ${baseOffset + at}`),
    value: Buffer.from(`value ${baseOffset + at}`),
    timestamp: timeOf(baseOffset + at),
  }));
  const batch = buildBatch(records);
  batchHeader.setBaseOffset(batch, 0, baseOffset);
  return batch;
}

export interface StoredTopicOptions {
  readonly term?: number;
  readonly counter?: number;
  readonly configs?: Record<string, string>;
  readonly startOffset?: number;
  /** Gives the batches `term` as their leader epoch, which the reads of a server check. */
  readonly hasEpochs?: boolean;
}

/** Writes a partition as its leader does: `segments` are lists of batches, each given by its number of records. */
export async function storePartition(
  store: ObjectStore,
  id: LogId,
  segments: readonly (readonly number[])[],
  {
    term = 3,
    counter = 1,
    configs = { 'remote.storage.enable': 'true' },
    startOffset = 0,
    hasEpochs = false,
  }: StoredTopicOptions = {},
): Promise<{ readonly key: string; readonly manifest: RemoteManifest }> {
  const stored: RemoteSegment[] = [];
  let offset = startOffset;
  for (const [at, counts] of segments.entries()) {
    const baseOffset = offset;
    const builder = new SegmentIndexBuilder();
    const batches = counts.map((count) => {
      const batch = batchAt(offset, count);
      if (hasEpochs) batchHeader.setPartitionLeaderEpoch(batch, 0, term);
      offset += count;
      return batch;
    });
    let position = 0;
    for (const batch of batches) {
      builder.add(position, batchHeader.baseOffset(batch, 0), batchHeader.maxTimestamp(batch, 0));
      position += batch.length;
    }
    const index = encodeSegmentIndex(builder.build(baseOffset, offset, []));
    const key = segmentKey(partitionPrefix(id), baseOffset, { term, counter: counter + at });
    await store.put(key, Buffer.concat([...batches, index]));
    stored.push({
      key,
      baseOffset,
      nextOffset: offset,
      recordsBytes: position,
      indexBytes: index.length,
      recordsCount: offset - baseOffset,
      maxTimestamp: timeOf(offset - 1),
      maxTimestampOffset: offset - 1,
      copiedMs: timeOf(offset),
    });
  }
  const epochs = [[term, startOffset]] as const;
  const manifest: RemoteManifest = {
    version: 1,
    ...id,
    configs,
    startOffset,
    endOffset: offset,
    epochs,
    segments: stored,
  };
  const key = manifestKey(id, { term, counter: counter + segments.length });
  await store.put(key, encodeManifest(manifest));
  return { key, manifest };
}
