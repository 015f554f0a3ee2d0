import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { withFolder } from '../support/process.ts';

test('the backup of an attached topic that ends in a gap can be attached', (t) =>
  withFolder(async (folder) => {
    const [source, attached, target] = await Promise.all([1, 2, 3].map(() => startCluster(t, memoryStore())));
    await done(source!, 'topic create orders --partitions 1');
    await done(source!, 'produce orders', 'a\nb\n');
    await done(source!, `backup orders --to ${folder}/1`);
    await done(source!, 'produce orders', 'c\n');
    await done(source!, 'topic delete-records orders --all --yes');
    await done(source!, `backup orders --to ${folder}/1`);
    await done(attached!, `topic attach orders --from file://${folder}/1/backup`);
    await done(attached!, `backup orders --to ${folder}/2`);

    await done(target!, `topic attach orders --from file://${folder}/2/backup`);
    assert.equal(await done(target!, 'consume orders'), 'a\nb\n');
  }));
