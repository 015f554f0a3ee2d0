import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, partitionOf, refuse, savedEnd, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

for (const partitions of [1, 2]) {
  test(`a restore that has begun without a snapshot fails although it is put back: ${partitions} partitions`, async (t) => {
    const store = memoryStore();
    const lost = await startCluster(t, store);
    await done(lost, `topic create slow --partitions ${partitions} ${TIERED} --config cleanup.policy=compact`);
    await done(lost, 'produce slow --partition 0 --key k', 'x\n');
    await upload(partitionOf(lost, 'slow'), 1);
    await savedEnd(store, 'slow', 0, 1);
    await lost.stop();
    // The watermarks would tell of the second partition.
    await store.remove(await keysOf(store, /\/(alive|watermarks)\//));
    const good = new Map<string, Buffer>();
    for (const key of await keysOf(store, /\/metadata\//)) {
      good.set(key, await store.get(key));
      await store.put(key, Buffer.from('damaged'));
    }
    const cluster = await startCluster(t, store);
    const allow = refuse(store, 'get', /slow.*segments/);
    assert.match((await run(cluster, 'cluster restore')).stderr, /not complete/);
    for (const [key, body] of good) await store.put(key, body);
    assert.match((await run(cluster, 'cluster restore')).stderr, /not complete/);
    allow();
    const { code, stderr } = await run(cluster, 'cluster restore');
    assert.match(stderr, /The copy \S+ cannot be used/);
    assert.equal(code, 1);
  });
}
