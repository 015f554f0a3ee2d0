import { test } from 'node:test';
import { newestManifest } from '../../src/backup/manifests.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { checkSameLog } from '../../src/backup/same-log.ts';
import type { SourceReader } from '../../src/backup/source-reader.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { UNKNOWN_OFFSETS } from '../../src/copies/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { buildBatch } from '../../src/protocol/index.ts';

test('a backup is continued after compaction has removed as many offsets as a recovery skips', async () => {
  const store = memoryStore();
  const id = { topic: 'table', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
  const source = { ...id, configs: { 'cleanup.policy': 'compact' }, startOffset: 0, endOffset: UNKNOWN_OFFSETS + 1 };
  const batch = (baseOffset: number): Buffer =>
    buildBatch([{ key: Buffer.from('k'), value: Buffer.from('v') }], { baseOffset, partitionLeaderEpoch: 1 });
  const writer = new PartitionWriter(source, { store, clock: systemClock, random: systemRandom }, undefined, false);
  await writer.add(batch(0), [0], []);
  await writer.finish(async () => Buffer.alloc(0));
  const { manifest } = (await newestManifest(store, id))!;
  const reader = { batchAt: async () => batch(UNKNOWN_OFFSETS) } as unknown as SourceReader;
  await checkSameLog(manifest, source, reader, { store, signal: new AbortController().signal, isOtherCluster: false });
});
