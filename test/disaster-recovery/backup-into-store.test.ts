import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { withFolder } from '../support/process.ts';
import { keysOf, partitionOf, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

test('a backup refuses a place in which a cluster was restored', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create a --partitions 1');
    await done(source, 'produce a', 'old\n');
    await done(source, `backup a --to ${folder}`);
    const drill = await startCluster(t, memoryStore());
    await done(drill, `cluster restore --from file://${folder}/backup`);
    await done(source, `backup a --to ${folder}`);

    const store = await openObjectStore(`file://${folder}/backup`);
    const restored = await startCluster(t, store);
    await done(restored, 'cluster restore');
    await restored.stop();
    const before = await keysOf(store, /./);
    await done(source, 'produce a', 'new\n');
    const { code, stderr } = await run(source, `backup a --to ${folder}`);
    assert.deepEqual([code, /is the object store of a cluster/.test(stderr)], [1, true], stderr);
    assert.deepEqual(await keysOf(store, /./), before);
  }));

test('a backup refuses a partition that a cluster has uploaded to a store without snapshots', (t) =>
  withFolder(async (folder) => {
    const own = memoryStore();
    const cluster = await startCluster(t, own);
    await done(cluster, `topic create a --partitions 1 ${TIERED}`);
    await done(cluster, 'produce a', 'one\n');
    await upload(partitionOf(cluster, 'a'), 1);
    await done(cluster, 'produce a', 'two\n');
    const store = await openObjectStore(`file://${folder}/backup`);
    const uploads = await keysOf(own, /^topics/);
    for (const key of uploads) await store.put(key, await own.get(key));
    const { code, stderr } = await run(cluster, `backup a --to ${folder}`);
    assert.deepEqual([code, /is the object store of a cluster/.test(stderr)], [1, true], stderr);
    assert.deepEqual(await keysOf(store, /./), uploads);
  }));
