import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { planPrune, prune } from '../../src/backup/index.ts';
import { newestManifest } from '../../src/backup/manifests.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { Transfer } from '../../src/backup/transfer.ts';
import { verifyBackup } from '../../src/backup/verify.ts';
import { systemClock } from '../../src/base/index.ts';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { batchHeader, buildBatch } from '../../src/protocol/index.ts';
import { encodeManifest, manifestKey } from '../../src/tiering/index.ts';
import { keysOf, partitionOf, refuse } from '../disaster-recovery/disasters.ts';
import { done, run, startCluster } from '../disaster-recovery/lab.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { overridden } from '../log/overridden.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { backupsOf, removePoints } from './support.ts';

async function saved(t: TestContext) {
  const cluster = await startCluster(t, memoryStore());
  const store = memoryStore();
  const backups = backupsOf(t, cluster, store, 'orders');
  await done(cluster, 'topic create orders --partitions 1');
  await done(cluster, 'produce orders', 'old\n');
  await backups.save();
  await done(cluster, 'produce orders', 'new\n');
  return { cluster, store, ...backups };
}

test('a backup keeps and reports the only copy of records whose manifest is lost', async (t) => {
  const { cluster, store, save, restore } = await saved(t);
  const old = (await keysOf(store, /segments/))[0]!;
  await partitionOf(cluster, 'orders').deleteRecordsBefore(1);
  await store.remove(await keysOf(store, /manifests/));
  for (let run = 0; run < 2; run++) assert.ok((await save()).failed[0]?.error.includes(old));
  assert.ok((await keysOf(store, /segments/)).includes(old));
  await restore();
  assert.equal(await done(cluster, 'consume copy'), 'new\n');
  await store.remove([old]);
  assert.deepEqual((await save()).failed, []);
});

test('segments without a manifest are replaced if the topic still has their records', async (t) => {
  const { store, save } = await saved(t);
  await store.remove(await keysOf(store, /manifests/));
  assert.deepEqual((await save({ clock: overridden(systemClock, { wallMs: () => Date.now() + 2_000 }) })).failed, []);
  await prune(await planPrune(store, { keep: 1, parallel: 1, signal: t.signal }), t.signal);
  assert.equal((await keysOf(store, /segments/)).length, 1);
});

test('a backup that lacks a segment of an earlier run saves the new records, and fails', async (t) => {
  const { store, save } = await saved(t);
  const old = await keysOf(store, /segments/);
  await store.remove(old);
  const { topics, failed } = await save();
  assert.equal(topics[0]!.partitions[0]!.addedRecords, 1);
  assert.ok(failed[0]?.error.includes(old[0]!));
});

test('a damaged manifest keeps only its own topic from being saved', async (t) => {
  const { cluster, store, save } = await saved(t);
  await done(cluster, 'topic create other --partitions 1');
  await store.put((await keysOf(store, /manifests/))[0]!, Buffer.from('junk'));
  const objects = async () => Promise.all((await keysOf(store, /orders/)).map((key) => store.get(key)));
  const before = await objects();
  const { topics, failed } = await save({ topics: null });
  assert.deepEqual([topics.map(({ topic }) => topic), failed.map(({ topic }) => topic)], [['other'], ['orders']]);
  assert.match(failed[0]!.error, /another folder/);
  assert.deepEqual(await objects(), before);
});

test('a backup that has lost all objects of a partition reports the offsets that it cannot save again', async (t) => {
  const { cluster, store, save } = await saved(t);
  await partitionOf(cluster, 'orders').deleteRecordsBefore(1);
  await store.remove(await keysOf(store, /\/0\//));
  const { topics, failed } = await save();
  assert.equal(topics[0]!.partitions[0]!.addedRecords, 1);
  assert.match(failed[0]?.error ?? '', /offsets 0 to 0/);
});

test('a backup does not continue an older manifest if only the lost one names deleted records', async (t) => {
  const { cluster, store, save } = await saved(t);
  await save();
  await partitionOf(cluster, 'orders').deleteRecordsBefore(2);
  const lost = (await keysOf(store, /manifests/)).at(-1)!;
  await store.remove([lost]);
  assert.ok((await save()).failed[0]?.error.includes(lost));
});

test('a backup without points and description is damaged, and restored only with --with-deleted', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create table --partitions 1 --config cleanup.policy=compact,delete');
    await done(source, 'produce table --key gone', 'gone\n');
    await done(source, `backup table --to ${folder}`);
    await done(source, 'produce table --key kept', 'kept\n');
    await partitionOf(source, 'table').deleteRecordsBefore(1);
    await done(source, `backup table --to ${folder}`);
    const store = await openObjectStore(`file://${folder}/backup`);
    await removePoints(store);
    await store.remove(await keysOf(store, /topic\.json/));

    const target = await startCluster(t, memoryStore());
    for (const command of [
      ...['backup verify', 'restore', 'restore --without-deleted'].map((each) => `${each} --from ${folder}`),
      ...['cluster restore', 'topic attach table'].map((each) => `${each} --from file://${folder}/backup`),
    ]) {
      const { code, stderr } = await run(target, command);
      assert.equal(code, 1, command);
      assert.match(stderr, /topic.json is (damaged or )?missing.*--with-deleted/);
    }
    await done(target, `restore --from ${folder} --with-deleted`);
    assert.equal(await done(target, 'consume table'), 'gone\nkept\n');
    await done(source, `backup table --to ${folder}`);
    await done(source, `backup verify --from ${folder}`);
  }));

test('a truncated segment keeps only its own topic from being saved', async (t) => {
  const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
  const cluster = await startCluster(t, memoryStore(), { settings });
  const store = memoryStore();
  const { save } = backupsOf(t, cluster, store, 'table');
  await done(cluster, 'topic create table --partitions 1 --config cleanup.policy=compact,delete');
  await done(cluster, 'topic create other --partitions 1');
  for (const value of '123') await done(cluster, 'produce table --key k', `${value}\n`);
  await save();
  await partitionOf(cluster, 'table').deleteRecordsBefore(1);
  const key = (await keysOf(store, /segments/))[0]!;
  await store.put(key, (await store.get(key)).subarray(0, 50));
  for (const value of '456') await done(cluster, 'produce table --key k', `${value}\n`);
  await done(cluster, 'config set topic:table max.compaction.lag.ms=20');
  await eventually(async () => (await done(cluster, 'consume table')) === '6\n', 'the compaction');
  const { topics, failed } = await save({ topics: null });
  assert.deepEqual([topics.map(({ topic }) => topic), failed.map(({ topic }) => topic)], [['other'], ['table']]);
  assert.ok(failed[0]!.error.includes(key));
});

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

/** The next run copies the table anew. Its log starts within the first batch. */
async function compacted(t: TestContext, isDeletedFirst: boolean) {
  const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
  const cluster = await startCluster(t, memoryStore(), { settings });
  const store = memoryStore();
  const backups = backupsOf(t, cluster, store, 'table');
  await done(cluster, 'topic create table --partitions 1 --config cleanup.policy=compact,delete');
  await done(cluster, 'produce table --key k', '1\n2\n3\n');
  if (!isDeletedFirst) await backups.save();
  await partitionOf(cluster, 'table').deleteRecordsBefore(1);
  if (isDeletedFirst) await backups.save();
  for (const value of '456') await done(cluster, 'produce table --key k', `${value}\n`);
  await done(cluster, 'config set topic:table max.compaction.lag.ms=20');
  await eventually(async () => (await done(cluster, 'consume table')) === '6\n', 'the compaction');
  return { cluster, store, ...backups };
}

for (const isInterrupted of [false, true]) {
  test(`the first segment of a replaced backup is no damage${isInterrupted ? ' after an interruption' : ''}`, async (t) => {
    const { cluster, store, save, restore } = await compacted(t, true);
    if (isInterrupted) {
      const allow = refuse(store, 'put', /^points/);
      await assert.rejects(save(), /no answer/);
      allow();
    }
    for (let run = 0; run < 2; run++) assert.deepEqual((await save()).failed, []);
    await prune(await planPrune(store, { keep: 1, parallel: 1, signal: t.signal }), t.signal);
    assert.deepEqual([(await keysOf(store, /segments/)).length, (await save()).failed], [1, []]);
    assert.deepEqual((await restore()).failed, []);
    assert.equal(await done(cluster, 'consume copy'), '6\n');
  });
}

test('a lost manifest that is put back too late does not cost its segments', async (t) => {
  const { store, save } = await compacted(t, false);
  const [key, segment] = (await keysOf(store, /manifests|segments/)) as [string, string];
  const good = await store.get(key);
  await store.remove([key]);
  // Within one second, the order of two runs that do not see each other is random.
  await save({ clock: overridden(systemClock, { wallMs: () => Date.now() + 2_000 }) });
  await store.put(key, good);
  assert.ok((await save()).failed[0]?.error.includes(segment));
});
