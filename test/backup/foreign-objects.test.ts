import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newestManifest } from '../../src/backup/manifests.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { manifestKey, partitionPrefix, segmentKey } from '../../src/tiering/index.ts';
import { ManualClock } from '../log/manual-clock.ts';

const ID = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };

test('a running backup deletes no object that a cluster has written meanwhile', async () => {
  const clock = new ManualClock(1_750_000_000_000);
  const store = memoryStore(clock);
  const random = { next: () => 0.5, bytes: (length: number) => Buffer.alloc(length) };
  const backUp = async (offset: number): Promise<void> => {
    const source = { ...ID, configs: {}, startOffset: offset, endOffset: offset };
    const writer = new PartitionWriter(source, { store, clock, random }, await newestManifest(store, ID), false);
    await writer.finish(async () => Buffer.alloc(0));
  };
  await backUp(0);
  const keys = [manifestKey(ID, { term: 0, counter: 0 }), segmentKey(partitionPrefix(ID), 0, { term: 1, counter: 0 })];
  for (const key of keys) await store.put(key, Buffer.from('of a cluster'));
  clock.advance(2 * 3_600_000);
  await backUp(1);
  for (const key of keys) assert.equal(String(await store.get(key)), 'of a cluster');
});
