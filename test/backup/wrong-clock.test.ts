import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listBackup } from '../../src/backup/index.ts';
import { readGroupNotes, writeTopicNote } from '../../src/backup/notes.ts';
import { systemClock } from '../../src/base/index.ts';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { withFolder } from '../support/process.ts';
import { backupsOf } from './support.ts';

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

test('group offsets are saved if a clock that was set back passes the time of the last backup', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  await done(cluster, 'topic create orders --partitions 1');
  const store = memoryStore();
  let shiftMs = 0;
  const clock = new Proxy(systemClock, {
    get: (real, name) => (name === 'wallMs' ? () => Date.now() + shiftMs : Reflect.get(real, name).bind(real)),
  });
  const save = async (): Promise<void> => {
    await done(cluster, 'produce orders', 'x\n');
    await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
    await backupsOf(t, cluster, store, 'orders').save({ clock, groups: ['billing'] });
  };
  await save();
  shiftMs = -60_000;
  const upload = store.upload.bind(store);
  store.upload = (...args) => {
    shiftMs = 60_000;
    return upload(...args);
  };
  await save();

  const { value: note } = await readGroupNotes(store).next();
  assert.equal(note.offsets[0].committed, 2);
});
