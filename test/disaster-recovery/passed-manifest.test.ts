import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Watermarks } from '../../src/disaster-recovery/format/watermarks-snapshot.ts';
import { findStoredPartitions } from '../../src/disaster-recovery/source/stored-partitions.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { encodeManifest } from '../../src/tiering/index.ts';
import { eventually } from '../support/patience.ts';
import { keysOf, partitionOf, refuse, savedEnd, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';
import { storePartition } from './stored-topic.ts';

/** Only the newest manifest knows of the offsets 2 to 4, and their object is lost. */
async function loseNewestObject(t: TestContext, topic: string) {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create ${topic} --partitions 1 ${TIERED} --config cleanup.policy=compact`);
  await done(lost, `produce ${topic} --key k`, 'a\nb\n');
  await upload(partitionOf(lost, topic), 2);
  const older = await keysOf(store, /segments/);
  await savedEnd(store, topic, 0, 2);
  const hasSnapshot = async () => topic !== '_schemas' || (await keysOf(store, /\/schemas\//)).length > 0;
  await eventually(hasSnapshot, 'the snapshot of the schemas');
  const allow = refuse(store, 'put', /\/(watermarks|schemas)\//);
  await done(lost, `produce ${topic} --key k`, 'c\nd\ne\n');
  await upload(partitionOf(lost, topic), 5);
  await lost.stop();
  allow();
  await store.remove(await keysOf(store, /\/alive\//));
  await store.remove((await keysOf(store, /segments/)).filter((key) => !older.includes(key)));
  return store;
}

for (const [topic, isContinued] of [
  ['orders', false],
  ['orders', true],
  ['_schemas', false],
] as const) {
  test(`the offsets of a manifest of ${topic} that lacks objects count as lost${isContinued ? ' in a continued restore' : ''}`, async (t) => {
    const store = await loseNewestObject(t, topic);
    const cluster = await startCluster(t, store);
    if (isContinued) {
      const allow = refuse(store, 'get', /segments/);
      assert.match((await run(cluster, 'cluster restore')).stderr, /not complete/);
      allow();
    }
    assert.match((await run(cluster, 'cluster restore')).stdout, new RegExp(`^${topic} +0 +0 +2 +3 `, 'm'));
  });
}

for (const source of ['the manifest', 'the watermarks']) {
  test(`the newest manifest is used if its missing object had only deleted records, by ${source}`, async () => {
    const store = memoryStore();
    const id = { topic: 'orders', topicId: 'EEEEEEEEEEEEEEEEEEEEEE', partition: 0 };
    await storePartition(store, id, [[15]], { term: 1 });
    const { key, manifest } = await storePartition(store, id, [[10], [10], [10]], { term: 2 });
    await store.remove([manifest.segments[0]!.key]);
    const watermarks = new Watermarks();
    if (source === 'the manifest') await store.put(key, encodeManifest({ ...manifest, startOffset: 10 }));
    else watermarks.note(id.topicId, 0, { leaderEpoch: 2, startOffset: 10, highWatermark: 30 });
    const { partitions, problems } = await findStoredPartitions(store, () => true, { watermarks });
    assert.deepEqual([partitions[0]!.manifestKey, problems], [key, []]);
    assert.deepEqual([partitions[0]!.intact.startOffset, partitions[0]!.lostAtStart], [10, 0]);
  });
}
