import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { done, run, startCluster } from '../disaster-recovery/lab.ts';
import { withFolder } from '../support/process.ts';

test('a backup refuses, and a restore says what to do, if the saved topic itself has fewer partitions than its backup', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create orders --partitions 1');
    await done(source, 'produce orders', 'one\n');
    await done(source, `backup orders --to ${folder}/early`);
    await done(source, 'topic alter orders --partitions 2');
    await done(source, 'produce orders --partition 1', 'two\n');
    await done(source, `backup orders --to ${folder}/late`);
    const target = await startCluster(t, memoryStore());
    await done(target, `cluster restore --from file://${folder}/early/backup`);

    assert.match((await run(target, `backup orders --to ${folder}/late`)).stderr, /1 partitions, but its backup has 2/);
    const { stderr } = await run(target, `restore orders --from ${folder}/late`);
    assert.match(stderr, /"chronik topic alter orders --partitions 2"/);
    await done(target, 'topic alter orders --partitions 2');
    await done(target, `restore orders --from ${folder}/late`);
    assert.equal(await done(target, 'consume orders --partitions 1'), 'two\n');
  }));
