import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { listClusters } from '../../src/disaster-recovery/source/cluster-listing.ts';
import { readClusterSource } from '../../src/disaster-recovery/source/cluster-source.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { keysOf, partitionOf, refuse, savedEnd, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

/** A cluster whose snapshots have the batch of `first` and `second` in `_schemas`. */
async function startSource(t: TestContext, options: string) {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create _schemas --partitions 1 ${options}`);
  await done(lost, 'produce _schemas --key a', 'first\nsecond\n');
  await savedEnd(store, '_schemas', 0, 2);
  await eventually(async () => {
    const key = (await keysOf(store, /\/schemas\//)).at(-1) ?? '';
    return (await store.get(key).catch(() => '')).includes('second');
  }, 'the snapshot of the schemas');
  const lose = async (): Promise<void> => {
    await lost.stop();
    await store.remove(await keysOf(store, /\/alive\//));
  };
  return { store, lost, lose };
}

test('uploads of the schemas that are newer than their snapshot, but incomplete, count as damage', async (t) => {
  const { store, lost, lose } = await startSource(t, TIERED);
  await upload(partitionOf(lost, '_schemas'), 2);
  const allow = refuse(store, 'put', /^clusters.*\/(schemas|watermarks)\//);
  await done(lost, 'produce _schemas --key b', 'third\n');
  await upload(partitionOf(lost, '_schemas'), 3);
  await lose();
  allow();
  await store.remove((await keysOf(store, /_schemas.*segments/)).slice(0, 1));
  const { code, stdout, stderr } = await run(await startCluster(t, store), 'cluster restore');
  assert.match(stdout, /^_schemas +0 +0 +2 +1 /m);
  assert.match(stderr, /offsets 2 to 2 are lost/);
  assert.equal(code, 1);
});

for (const [startOffset, expected] of [
  [1, 'second,'],
  [3, ''],
] as const) {
  test(`records that are deleted up to ${startOffset} do not come back with the snapshot of the schemas`, async (t) => {
    const { store, lost, lose } = await startSource(t, '--config retention.ms=-1');
    const allow = refuse(store, 'put', /\/schemas\//);
    await done(lost, 'produce _schemas --key b', 'third\n');
    await done(lost, `topic delete-records _schemas --before-offset ${startOffset} --yes`);
    await eventually(async () => {
      const [cluster] = (await listClusters(store)).values();
      const { watermarks } = await readClusterSource(store, cluster!, '_schemas');
      return watermarks.get(partitionOf(lost, '_schemas').topicId, 0)?.startOffset === startOffset;
    }, 'the snapshot of the watermarks');
    await lose();
    allow();
    const cluster = await startCluster(t, store);
    await done(cluster, 'cluster restore');
    assert.equal(await done(cluster, 'consume _schemas --format %v,'), expected);
  });
}
