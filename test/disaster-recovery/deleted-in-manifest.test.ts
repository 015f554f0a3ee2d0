import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findStoredPartitions } from '../../src/disaster-recovery/source/stored-partitions.ts';
import { memoryStore, type ObjectStore } from '../../src/object-store/index.ts';
import { encodeManifest } from '../../src/tiering/index.ts';
import { eventually } from '../support/patience.ts';
import { keysOf, partitionOf, refuse, savedEnd, TIERED, upload } from './disasters.ts';
import { done, type LostCluster, run, startCluster } from './lab.ts';
import { storePartition } from './stored-topic.ts';

/** Deletes the first record, which only the newest manifest tells, and loses the cluster. */
async function deleteAndLose(store: ObjectStore, lost: LostCluster, topic: string): Promise<void> {
  const allow = refuse(store, 'put', /\/(watermarks|schemas)\//);
  await done(lost, `topic delete-records ${topic} --before-offset 1 --yes`);
  await eventually(() => partitionOf(lost, topic).status.remoteHead?.startOffset === 1, 'the head');
  await lost.stop();
  allow();
  await store.remove(await keysOf(store, /\/alive\//));
}

for (const isContinued of [false, true]) {
  test(`an older manifest does not undo a deletion${isContinued ? ' in a continued restore' : ''}`, async (t) => {
    const store = memoryStore();
    const lost = await startCluster(t, store);
    await done(lost, `topic create orders --partitions 1 ${TIERED} --config cleanup.policy=compact,delete`);
    for (const key of ['secret', 'kept']) await done(lost, `produce orders --key ${key}`, `${key}\n`);
    await upload(partitionOf(lost, 'orders'), 2);
    const older = await keysOf(store, /segments/);
    await done(lost, 'produce orders --key third', 'third\n');
    await upload(partitionOf(lost, 'orders'), 3);
    await savedEnd(store, 'orders', 0, 3);
    await deleteAndLose(store, lost, 'orders');
    await store.remove((await keysOf(store, /segments/)).filter((key) => !older.includes(key)));
    const cluster = await startCluster(t, store);
    if (isContinued) {
      const allow = refuse(store, 'get', /segments/);
      assert.match((await run(cluster, 'cluster restore')).stderr, /not complete/);
      allow();
    }
    assert.match((await run(cluster, 'cluster restore')).stderr, /an older manifest is used/);
    assert.equal(await done(cluster, 'consume orders'), 'kept\n');
  });
}

test('the newest manifest tells the start, and an older one with only deleted records is not used', async () => {
  const store = memoryStore();
  const id = { topic: 'orders', topicId: 'EEEEEEEEEEEEEEEEEEEEEE', partition: 0 };
  const write = async (term: number, segments: number[][], startOffset: number) => {
    const { key, manifest } = await storePartition(store, id, segments, { term });
    await store.put(key, encodeManifest({ ...manifest, startOffset }));
    await store.remove(manifest.segments.slice(1, 2).map((each) => each.key));
  };
  const look = async () => {
    const [stored] = (await findStoredPartitions(store, () => true)).partitions;
    return [stored!.intact.startOffset, stored!.manifest.endOffset];
  };
  await write(1, [[5]], 0);
  await write(2, [[10], [10], [10]], 7);
  assert.deepEqual(await look(), [7, 30]);
  await write(3, [[10], [10], [10]], 2);
  assert.deepEqual(await look(), [2, 30]);
});

test('the snapshot of the schemas does not undo a deletion that the manifest has', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create _schemas --partitions 1 ${TIERED}`);
  for (const key of ['secret', 'kept']) await done(lost, `produce _schemas --key ${key}`, `${key}\n`);
  await upload(partitionOf(lost, '_schemas'), 2);
  await savedEnd(store, '_schemas', 0, 2);
  await eventually(async () => {
    const key = (await keysOf(store, /\/schemas\//)).at(-1) ?? '';
    return (await store.get(key).catch(() => '')).includes('kept');
  }, 'the snapshot of the schemas');
  await deleteAndLose(store, lost, '_schemas');
  const cluster = await startCluster(t, store);
  await done(cluster, 'cluster restore');
  assert.equal(await done(cluster, 'consume _schemas'), 'kept\n');
});
