import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listBackup } from '../../src/backup/index.ts';
import { writeTopicNote } from '../../src/backup/notes.ts';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { withFolder } from '../support/process.ts';

test('a deleted topic that was saved with a clock that was ahead does not pass for the newest', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    const save = async (value: string): Promise<void> => {
      await done(cluster, 'topic create orders --partitions 1');
      await done(cluster, 'produce orders', `${value}\n`);
      await done(cluster, `backup orders --to ${folder}`);
      await done(cluster, 'topic delete orders');
    };
    await save('first');
    const store = await openObjectStore(`file://${folder}/backup`);
    const { note } = (await listBackup(store, null))[0]!;
    await writeTopicNote(store, { ...note, savedMs: note.savedMs + 3_600_000 });
    await save('second');
    await save('third');

    await done(cluster, `restore orders --from ${folder}`);
    assert.equal(await done(cluster, 'consume orders'), 'third\n');
    await done(cluster, `restore orders --from ${folder} --generation 2 --as earlier`);
    assert.equal(await done(cluster, 'consume earlier'), 'second\n');
    const restored = await startCluster(t, memoryStore());
    await done(restored, `cluster restore --from file://${folder}/backup`);
    assert.equal(await done(restored, 'consume orders'), 'third\n');
  }));
