import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { withFolder } from '../support/process.ts';
import { done, run, startCluster } from './lab.ts';

test('a backup reports the records that were written and deleted since it found the partition empty', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create a --partitions 1');
    await done(cluster, `backup a --to ${folder}`);
    await done(cluster, 'produce a', '1\n2\n3\n');
    await done(cluster, 'topic delete-records a --all --yes');
    assert.match((await run(cluster, `backup a --to ${folder}`)).stderr, /no records with offsets 0 to 2/);
    await done(cluster, 'produce a', '4\n');
    assert.doesNotMatch((await run(cluster, `backup a --to ${folder}`)).stderr, /no records/);
  }));
