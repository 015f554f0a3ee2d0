import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newestManifest } from '../../src/backup/manifests.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { checkSameLog } from '../../src/backup/same-log.ts';
import type { SourceReader } from '../../src/backup/source-reader.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { UNKNOWN_OFFSETS } from '../../src/copies/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { buildBatch } from '../../src/protocol/index.ts';

test('a backup is not continued after a recovery, also when compaction has removed the placeholder', async () => {
  const store = memoryStore();
  const id = { topic: 'table', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
  const source = { ...id, configs: { 'cleanup.policy': 'compact' }, startOffset: 0, endOffset: UNKNOWN_OFFSETS + 1 };
  const batch = (key: string, baseOffset: number, partitionLeaderEpoch: number): Buffer =>
    buildBatch([{ key: Buffer.from(key), value: Buffer.from('v') }], { baseOffset, partitionLeaderEpoch });
  const writer = new PartitionWriter(source, { store, clock: systemClock, random: systemRandom }, undefined, false);
  await writer.add(batch('lost', 0, 1), [0], []);
  await writer.finish(async () => Buffer.alloc(0));
  const { manifest } = (await newestManifest(store, id))!;
  const reader = { batchAt: async () => batch('new', UNKNOWN_OFFSETS, 100_002) } as unknown as SourceReader;
  const context = { store, signal: new AbortController().signal, isOtherCluster: false };
  await assert.rejects(checkSameLog(manifest, source, reader, context), /without offset 0, which its backup has/);
});
