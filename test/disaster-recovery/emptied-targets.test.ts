import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Transfer } from '../../src/backup/index.ts';
import { newestManifest } from '../../src/backup/manifests.ts';
import { checkTarget } from '../../src/backup/partition-restore.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import type { RawPartition } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader, buildBatch, buildEmptyBatch } from '../../src/protocol/index.ts';

test('a batch without records does not prove that a target has the records of a backup', async () => {
  const store = memoryStore();
  const id = { topic: 'saved', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
  const source = { ...id, configs: {}, startOffset: 2, endOffset: 4 };
  const writer = new PartitionWriter(source, { store, clock: systemClock, random: systemRandom }, undefined, false);
  for (const offset of [2, 3]) {
    const batch = buildBatch([{ value: Buffer.from('saved') }], { partitionLeaderEpoch: 1 });
    batchHeader.setBaseOffset(batch, 0, offset);
    await writer.add(batch, [0], []);
  }
  await writer.finish(async () => Buffer.alloc(0));
  const { manifest } = (await newestManifest(store, id))!;
  // Its own records are at the offsets 0 and 1, which a restore would delete.
  const target = { topic: 'other', partition: 0, startOffset: 0, endOffset: 3 };
  const log = { fetch: async () => ({ bytes: buildEmptyBatch(2, 3), lastStableOffset: 3 }) } as unknown as RawPartition;
  const context = { store, clock: systemClock, signal: new AbortController().signal, transfer: new Transfer() };
  assert.equal(await checkTarget(manifest, log, target, context), 'unproven');
});
