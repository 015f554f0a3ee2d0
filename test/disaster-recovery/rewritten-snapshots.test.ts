import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSnapshotKey, snapshotPrefix, versionName } from '../../src/disaster-recovery/format/keys.ts';
import { SnapshotSeries } from '../../src/disaster-recovery/snapshots/snapshot-series.ts';
import { memoryStore, type ObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { keysOf } from './disasters.ts';
import { done, startCluster } from './lab.ts';

const SNAPSHOTS = /\/(metadata|offsets|schemas|watermarks)\//;

async function kindsIn(store: ObjectStore): Promise<number> {
  return new Set((await keysOf(store, SNAPSHOTS)).map((key) => parseSnapshotKey(key)?.kind)).size;
}

async function rounds(store: ObjectStore, count: number): Promise<void> {
  const round = async () => parseSnapshotKey((await keysOf(store, /\/alive\//)).at(-1) ?? '')?.counter ?? 0;
  const end = (await round()) + count;
  await eventually(async () => (await round()) >= end, 'the rounds');
}

test('an idle cluster writes the snapshots again that the store has lost, also when it stops, and no others', async (t) => {
  const store = memoryStore();
  const cluster = await startCluster(t, store);
  await done(cluster, 'topic create _schemas --partitions 1 --config cleanup.policy=compact');
  await done(cluster, 'group reset-offsets billing --topic _schemas --to-latest');
  await rounds(store, 4);
  await store.remove(await keysOf(store, SNAPSHOTS));
  await rounds(store, 7);
  assert.equal(await kindsIn(store), 4);

  const rare = () => keysOf(store, /\/(offsets|schemas)\//);
  const before = await rare();
  await rounds(store, 6);
  assert.deepEqual(await rare(), before);

  await store.remove(await keysOf(store, SNAPSHOTS));
  await cluster.stop();
  assert.equal(await kindsIn(store), 4);
});

test('a version is lost if the store has only older ones, and not if another writer has replaced it', async (t) => {
  const store = memoryStore();
  const prefix = snapshotPrefix('abc', 'offsets', 1);
  const keyOf = (term: number, counter = 0): string => prefix + versionName({ term, counter });
  const series = new SnapshotSeries(store, prefix, { term: 5, isLatest: async () => true });
  assert.equal(series.noticeLoss([]), false);
  await series.write(Buffer.from('below the mount point'), t.signal);
  assert.equal(series.noticeLoss([keyOf(5)]), false);
  assert.equal(series.noticeLoss([keyOf(6)]), false);

  await store.remove([keyOf(5)]);
  await store.put(keyOf(4), Buffer.from('on the disk'));
  assert.equal(series.noticeLoss([keyOf(4), keyOf(9).replace('/1/', '/2/')]), true);
  await series.write(Buffer.from('again'), t.signal);
  assert.deepEqual(await keysOf(store, SNAPSHOTS), [keyOf(5, 1)]);
});
