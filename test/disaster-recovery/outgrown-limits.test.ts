import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { withFolder } from '../support/process.ts';
import { keysOf, partitionOf, savedEnd, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';
import { storePartition } from './stored-topic.ts';

for (const [own, changedDefault] of [
  ['max.compaction.lag.ms=3600000', 'log.cleaner.min.compaction.lag.ms=7200000'],
  ['local.retention.ms=172800000', 'log.retention.ms=86400000'],
]) {
  test(`a topic with ${own} is restored after the default has become ${changedDefault}`, (t) =>
    withFolder(async (folder) => {
      const store = memoryStore();
      const lost = await startCluster(t, store);
      await done(lost, `topic create orders --partitions 1 ${TIERED} --config ${own}`);
      await done(lost, `config set broker: ${changedDefault}`);
      await done(lost, 'produce orders', 'a\n');
      await upload(partitionOf(lost, 'orders'), 1);
      await savedEnd(store, 'orders', 0, 1);
      await done(lost, 'topic restore orders --as copy');
      await done(lost, `backup orders --to ${folder}`);
      const { code, stderr } = await run(lost, `restore orders --from ${folder} --as saved`);
      assert.match(stderr, new RegExp(`saved is restored without ${own}: Conflict`));
      assert.equal(code, 0);
      await lost.stop();
      await store.remove(await keysOf(store, /\/alive\//));

      const cluster = await startCluster(t, store);
      await done(cluster, 'cluster restore');
      assert.equal(await done(cluster, 'consume orders'), 'a\n');
    }));
}

test('the report names a topic that gets more partitions than the snapshot of the metadata has', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED}`);
  await done(lost, 'produce orders', 'a\n');
  await savedEnd(store, 'orders', 0, 1);
  await storePartition(store, { ...partitionOf(lost, 'orders').log.id, partition: 1 }, [[1]]);
  await lost.stop();
  const { stderr } = await run(await startCluster(t, store), 'cluster restore --dry-run');
  assert.match(stderr, /orders gets 2 partitions, although the copy of the metadata has 1/);
});
