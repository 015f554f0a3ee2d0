import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readSegment } from '../../src/backup/segment-reader.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader, iterateBatches } from '../../src/protocol/index.ts';
import { storedBatches } from '../../src/tiering/index.ts';
import { beginningOf } from '../../src/tiering/upload/object-beginning.ts';
import { keysOf, partitionOf, savedEnd, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';
import { batchAt, storePartition } from './stored-topic.ts';

const ID = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };

test('restores fail on a batch whose offset is damaged', async (t) => {
  const store = memoryStore();
  const source = await startCluster(t, store);
  await done(source, `topic create table --partitions 1 ${TIERED} --config cleanup.policy=compact`);
  for (const key of 'abcd') await done(source, `produce table --key ${key}`, `${key}\n`);
  await upload(partitionOf(source, 'table'), 4);
  await savedEnd(store, 'table', 0, 4);
  const [key] = await keysOf(store, /^topics\/table\/.*segments/);
  const bytes = Buffer.from(await store.get(key!));
  batchHeader.setBaseOffset(bytes, batchHeader.sizeBytes(bytes, 0), 65_537);
  await store.put(key!, bytes);

  assert.match((await run(source, 'topic restore table --as copy --to 3')).stderr, /is damaged/);
  await source.stop();
  assert.match((await run(await startCluster(t, store), 'cluster restore')).stderr, /is damaged/);
});

test('no reader passes on a batch with a wrong offset, also at the end of a read', async () => {
  const store = memoryStore();
  const [whole] = (await storePartition(store, ID, [[1, 1, 1, 1]], { startOffset: 100 })).manifest.segments;
  // Only the neighbours tell that these are wrong. Both readers need a second read for the last batch.
  const batches = [batchAt(100, 2), batchAt(103, 2), batchAt(106, 150_000)];
  const good = Buffer.concat(batches);
  assert.ok(good.length > 4 << 20);
  const segment = { ...whole!, nextOffset: 150_106, recordsBytes: good.length, recordsCount: 150_004 };
  const positions = [...iterateBatches(good)];
  for (const [batch, offset] of [
    [0, 50],
    [1, 101],
    [1, 1_000],
    [2, 107],
  ] as const) {
    const bytes = Buffer.from(good);
    batchHeader.setBaseOffset(bytes, positions[batch]!, offset);
    await store.put(segment.key, bytes);
    for (const pieces of [storedBatches(store, [segment], 0), readSegment(store, segment)]) {
      let passed = 0;
      await assert.rejects(async () => {
        for await (const piece of pieces) passed += piece.length;
      }, /is damaged/);
      assert.ok(passed <= positions[batch]!);
    }
  }
});

test('the beginning of an object is not cut at a damaged offset', async (t) => {
  const store = memoryStore();
  const [segment] = (await storePartition(store, ID, [[1, 1, 1, 1]])).manifest.segments;
  const bytes = Buffer.from(await store.get(segment!.key));
  const positions = [...iterateBatches(bytes, 0, segment!.recordsBytes)];
  assert.equal((await beginningOf(store, segment!, 3, t.signal)).sizeBytes, positions[3]);
  batchHeader.setBaseOffset(bytes, positions[1]!, 257);
  await store.put(segment!.key, bytes);
  await assert.rejects(beginningOf(store, segment!, 3, t.signal), /is damaged/);
});
