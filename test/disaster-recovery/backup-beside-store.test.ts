import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openObjectStore } from '../../src/object-store/index.ts';
import { withFolder } from '../support/process.ts';
import { keysOf, partitionOf, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

test('where a backup lies in the store of a cluster, commands say which they read, and can read either', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    const cluster = await startCluster(t, store);
    await done(cluster, `topic create a --partitions 1 ${TIERED}`);
    await done(cluster, 'produce a', 'old\n');
    await done(cluster, `backup a --to ${folder}`);
    await done(cluster, 'produce a', 'new\n');
    await upload(partitionOf(cluster, 'a'), 2);
    for (const command of ['backup verify', 'backup list', 'restore a --as saved']) {
      const { code, stderr } = await run(cluster, `${command} --from ${folder}`);
      assert.deepEqual([code, /only the backup .* add --tiered/.test(stderr)], [0, true], stderr);
    }
    assert.doesNotMatch((await run(cluster, `backup verify --from ${folder}/backup`)).stderr, /--tiered/);
    await done(cluster, `restore a --as tiered --from ${folder} --tiered`);
    assert.equal(await done(cluster, 'consume saved --format %v,'), 'old,');
    assert.equal(await done(cluster, 'consume tiered --format %v,'), 'old,new,');
    await store.remove(await keysOf(store, /^topics\/a\/.*segments/));
    assert.equal((await run(cluster, `backup verify a --from ${folder} --tiered`)).code, 1);
  }));
