import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { partitionOf, TIERED, upload } from '../disaster-recovery/disasters.ts';
import { done, run, startCluster } from '../disaster-recovery/lab.ts';
import { withFolder } from '../support/process.ts';

test('a backup refuses a topic that a restore is still filling, and saves the others', (t) =>
  withFolder(async (folder) => {
    const store = memoryStore();
    const cluster = await startCluster(t, store);
    await done(cluster, `topic create orders --partitions 1 ${TIERED}`);
    for (const value of ['a', 'b', 'c']) await done(cluster, 'produce orders', `${value}\n`);
    await upload(partitionOf(cluster, 'orders'), 3);
    const [isFilling, mayFill] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const get = store.get.bind(store);
    store.get = async (key, ...rest) => {
      if (/^topics\/copy\/.*\/segments/.test(key)) {
        isFilling.resolve();
        await mayFill.promise;
      }
      return await get(key, ...rest);
    };
    const restoring = run(cluster, 'topic restore orders --as copy --to 2');
    await isFilling.promise;
    const outcomes = [
      await run(cluster, `backup copy --to ${folder}`),
      await run(cluster, `backup --all --to ${folder}`),
    ];
    mayFill.resolve();
    await restoring;
    for (const { code, stderr } of outcomes) {
      assert.equal(code, 1);
      assert.match(stderr, /copy is not backed up: a restore/);
    }
    const listed = await done(cluster, `backup list --from ${folder}`);
    assert.match(listed, /^orders /m);
    assert.doesNotMatch(listed, /^copy /m);
  }));
