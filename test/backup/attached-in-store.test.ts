import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { partitionOf, TIERED, upload } from '../disaster-recovery/disasters.ts';
import { done, run, startCluster } from '../disaster-recovery/lab.ts';
import { withFolder } from '../support/process.ts';

test('a restore from the store of a cluster creates no topic for an attached one', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, await openObjectStore(`file://${folder}/source`));
    await done(source, `topic create orders --partitions 1 ${TIERED}`);
    await done(source, 'produce orders', 'one\n');
    await upload(partitionOf(source, 'orders'), 1);
    const reader = await startCluster(t, await openObjectStore(`file://${folder}/reader`));
    await done(reader, `topic attach view --from file://${folder}/source --topic orders`);

    const target = await startCluster(t, memoryStore());
    const all = await run(target, `restore --from ${folder}/reader`);
    const named = await run(target, `restore view --from ${folder}/reader`);
    assert.deepEqual([all.code, named.code], [0, 1]);
    for (const { stderr } of [all, named]) assert.match(stderr, /view is not restored: it is attached/);
    assert.equal(target.servers[0]!.partitions.get('view', 0), undefined);
  }));
