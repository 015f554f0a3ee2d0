import { newestManifest } from '../../src/backup/manifests.ts';
import { backUpPartition } from '../../src/backup/partition-backup.ts';
import { Transfer } from '../../src/backup/transfer.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import type { AbortedProducer, RawPartition } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader, buildEmptyBatch } from '../../src/protocol/index.ts';

const ID = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };

interface Script {
  readonly startOffset?: number;
  /** Default: behind the last batch. */
  readonly endOffset?: number;
  readonly aborted?: readonly AbortedProducer[];
}

/** A partition with these batches, in leader epoch 0. Like a broker, it returns a gap at the end as an empty batch. */
function logOf(batches: readonly Buffer[], script: Script = {}) {
  const { startOffset = 0, endOffset = batchHeader.lastOffset(batches.at(-1)!, 0) + 1, aborted = [] } = script;
  for (const batch of batches) batchHeader.setPartitionLeaderEpoch(batch, 0, 0);
  const fetch = async (offset: number) => {
    const rest = batches.filter((batch) => batchHeader.lastOffset(batch, 0) >= offset);
    const bytes = rest.length === 0 && offset < endOffset ? buildEmptyBatch(offset, endOffset) : Buffer.concat(rest);
    return { bytes, lastStableOffset: endOffset, aborted };
  };
  const log = { fetch, stableEnd: async () => endOffset } as unknown as RawPartition;
  return { log, source: { ...ID, configs: { 'cleanup.policy': 'compact,delete' }, startOffset, endOffset } };
}

/** The backup of a partition whose batches the test gives for each run. */
export function scriptedBackup(signal: AbortSignal) {
  const store = memoryStore();
  const context = { store, clock: systemClock, random: systemRandom, signal, transfer: new Transfer() };
  const save = async (batches: readonly Buffer[], script?: Script) => {
    const { log, source } = logOf(batches, script);
    return backUpPartition(source, await newestManifest(store, ID), log, context);
  };
  return { context, logOf, save, manifest: async () => (await newestManifest(store, ID))!.manifest };
}
