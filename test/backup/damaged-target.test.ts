import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { planPrune, prune } from '../../src/backup/index.ts';
import { systemClock } from '../../src/base/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, partitionOf } from '../disaster-recovery/disasters.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { overridden } from '../log/overridden.ts';
import { backupsOf } from './support.ts';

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
  await prune(store, await planPrune(store, { keep: 1, parallel: 1, signal: t.signal }), t.signal);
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
