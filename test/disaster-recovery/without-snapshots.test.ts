import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { withFolder } from '../support/process.ts';
import { keysOf, partitionOf, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

test('without snapshots, an attached topic does not displace the topic that has the name of its source', (t) =>
  withFolder(async (folder) => {
    const store = memoryStore();
    const lost = await startCluster(t, store);
    const other = await startCluster(t, await openObjectStore(`file://${folder}`));
    for (const cluster of [lost, other]) {
      await done(cluster, `topic create orders --partitions 1 ${TIERED}`);
      await done(cluster, 'produce orders', cluster === lost ? 'own\n' : 'foreign\n');
      await upload(partitionOf(cluster, 'orders'), 1);
    }
    await done(lost, `topic attach view --from file://${folder} --topic orders`);
    await lost.stop();
    await store.remove(await keysOf(store, /^clusters/));

    const restored = await startCluster(t, store);
    const { code, stdout, stderr } = await run(restored, 'cluster restore');
    assert.equal(await done(restored, 'consume orders'), 'own\n');
    assert.equal(code, 0);
    assert.match(stdout + stderr, /view was attached/);
  }));
