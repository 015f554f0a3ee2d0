import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Transfer } from '../../src/backup/index.ts';
import { newestManifest } from '../../src/backup/manifests.ts';
import { checkTarget, type TargetState } from '../../src/backup/partition-restore.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { batchesFrom } from '../../src/backup/same-records.ts';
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

/** The state of a target with the batches `present`, for a backup with one segment for each of `saved`. */
async function stateOf(saved: readonly Buffer[], present: readonly Buffer[]): Promise<TargetState> {
  const store = memoryStore();
  const id = { topic: 'saved', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
  const services = { store, clock: systemClock, random: systemRandom };
  for (const batch of saved) {
    const source = { ...id, configs: {}, startOffset: 0, endOffset: batchHeader.lastOffset(batch, 0) + 1 };
    const writer = new PartitionWriter(source, services, await newestManifest(store, id), false);
    await writer.add(batch, [0], []);
    await writer.finish(async () => Buffer.alloc(0));
  }
  const { manifest } = (await newestManifest(store, id))!;
  const endOffset = batchHeader.lastOffset(present.at(-1)!, 0) + 1;
  const fetch = async (at: number) => ({ bytes: batchesFrom(Buffer.concat(present), at), lastStableOffset: endOffset });
  const target = { topic: 'copy', partition: 0, startOffset: 0, endOffset };
  const context = { ...services, signal: new AbortController().signal, transfer: new Transfer() };
  return checkTarget(manifest, { fetch } as unknown as RawPartition, target, context);
}

function recordsAt(baseOffset: number, count: number, value: string | null): Buffer {
  const record = { key: Buffer.from(`${baseOffset}`), value: value === null ? null : Buffer.from(value), timestamp: 1 };
  return buildBatch(Array(count).fill(record), { baseOffset });
}

test('a restore that has written no records yet can be repeated and continued', async () => {
  const empty = buildEmptyBatch(0, 6);
  assert.equal(await stateOf([empty], [empty]), 'empty');
  assert.equal(await stateOf([empty, recordsAt(6, 1, 'saved')], [empty]), 'empty');
});

test('the earlier records of a target decide if compaction has removed its last ones', async () => {
  const saved = [recordsAt(0, 1, 'saved'), recordsAt(1, 200, null)];
  assert.equal(await stateOf(saved, [saved[0]!, buildEmptyBatch(1, 201)]), 'same');
  await assert.rejects(stateOf(saved, [recordsAt(0, 1, 'own'), buildEmptyBatch(1, 201)]), /has other records/);
});
