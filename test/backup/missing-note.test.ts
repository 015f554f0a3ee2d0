import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { keysOf, partitionOf } from '../disaster-recovery/disasters.ts';
import { done, run, startCluster } from '../disaster-recovery/lab.ts';
import { withFolder } from '../support/process.ts';
import { removePoints } from './support.ts';

test('a backup without points and description is damaged, and restored only with --with-deleted', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create table --partitions 1 --config cleanup.policy=compact,delete');
    await done(source, 'produce table --key gone', 'gone\n');
    await done(source, `backup table --to ${folder}`);
    await done(source, 'produce table --key kept', 'kept\n');
    await partitionOf(source, 'table').deleteRecordsBefore(1);
    await done(source, `backup table --to ${folder}`);
    const store = await openObjectStore(`file://${folder}/backup`);
    await removePoints(store);
    await store.remove(await keysOf(store, /topic\.json/));

    const target = await startCluster(t, memoryStore());
    for (const command of [
      ...['backup verify', 'restore', 'restore --without-deleted'].map((each) => `${each} --from ${folder}`),
      ...['cluster restore', 'topic attach table'].map((each) => `${each} --from file://${folder}/backup`),
    ]) {
      const { code, stderr } = await run(target, command);
      assert.equal(code, 1, command);
      assert.match(stderr, /topic.json is (damaged or )?missing.*--with-deleted/);
    }
    await done(target, `restore --from ${folder} --with-deleted`);
    assert.equal(await done(target, 'consume table'), 'gone\nkept\n');
    await done(source, `backup table --to ${folder}`);
    await done(source, `backup verify --from ${folder}`);
  }));
