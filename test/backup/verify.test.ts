import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newestManifest } from '../../src/backup/manifests.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { Transfer } from '../../src/backup/transfer.ts';
import { verifyBackup } from '../../src/backup/verify.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader, buildBatch } from '../../src/protocol/index.ts';
import { encodeManifest, manifestKey } from '../../src/tiering/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { backupsOf } from './support.ts';

const ORDERS = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };

/** A store without notes, as a cluster writes it. The partition has two segments with one record each. */
async function tiered() {
  const clock = new ManualClock(1_750_000_000_000);
  const store = memoryStore(clock);
  const random = { next: () => 0.5, bytes: (length: number) => Buffer.alloc(length) };
  for (const endOffset of [1, 2]) {
    const source = { ...ORDERS, configs: {}, startOffset: 0, endOffset };
    const writer = new PartitionWriter(source, { store, clock, random }, await newestManifest(store, ORDERS), false);
    const batch = buildBatch([{ value: Buffer.from('x'), timestamp: 1 }]);
    batchHeader.setBaseOffset(batch, 0, writer.nextOffset);
    await writer.add(batch, [0], []);
    await writer.finish(async () => Buffer.alloc(0));
  }
  const { manifest } = (await newestManifest(store, ORDERS))!;
  assert.equal(manifest.segments.length, 2);
  await store.put(manifestKey(ORDERS, { term: 1, counter: 0 }), encodeManifest(manifest));
  const verify = async () => {
    const options = { topics: null, parallel: 1, signal: new AbortController().signal, transfer: new Transfer() };
    return (await verifyBackup(store, options)).map(({ topic, records, error }) => ({ topic, records, error }));
  };
  return { store, manifest, next: { term: 2, counter: 0 }, verify };
}

test('a segment that retention deletes during the check is no damage', async () => {
  const { store, manifest, next, verify } = await tiered();
  const [expired, ...segments] = manifest.segments;
  const get = store.get.bind(store);
  store.get = async (key, ...rest) => {
    if (key === expired!.key) {
      await store.put(manifestKey(ORDERS, next), encodeManifest({ ...manifest, startOffset: 1, segments }));
      await store.remove([key]);
    }
    return await get(key, ...rest);
  };
  assert.deepEqual(await verify(), [{ topic: 'orders', records: 1, error: null }]);
});

test('a missing segment that the newest manifest names is damage', async () => {
  const { store, manifest, verify } = await tiered();
  await store.remove([manifest.segments[0]!.key]);
  assert.notEqual((await verify())[0]!.error, null);
});

test('an attached topic is left out, since its records are in another store', async () => {
  const { store, manifest, next, verify } = await tiered();
  const segments = manifest.segments.map((segment) => ({ ...segment, key: segment.key.replace('orders', 'far') }));
  const source = { ...manifest, topic: 'far', topicId: 'AAAAAAAAAAAAAAAAAAAAAg', segments };
  await store.put(
    manifestKey({ topic: 'view', topicId: 'AAAAAAAAAAAAAAAAAAAAAw', partition: 0 }, next),
    encodeManifest(source),
  );
  assert.deepEqual(await verify(), [{ topic: 'orders', records: 2, error: null }]);
});

test('offsets that were deleted between two backups count as missing, also at the end', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const store = memoryStore();
  const { save } = backupsOf(t, cluster, store, 'orders');
  await done(cluster, 'topic create orders --partitions 1');
  await done(cluster, 'produce orders', 'a\n');
  await save();
  await done(cluster, 'produce orders', 'b\nc\n');
  await cluster.servers[0]!.partitions.get('orders', 0)!.deleteRecordsBefore(3);
  await save();
  const [result] = await verifyBackup(store, { topics: null, parallel: 1, signal: t.signal, transfer: new Transfer() });
  assert.deepEqual([result!.endOffset, result!.records, result!.missingOffsets], [3, 1, 2]);
});
