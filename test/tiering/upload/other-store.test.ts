import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, type ObjectStore } from '../../../src/object-store/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { checkCopies, DAY_MS, FakePartition, keysOf, newCopier } from './support.ts';

const SETTINGS = { segmentBytesMax: 1500, retentionMs: -1 };

/** A partition with uploads on a disk. `state.isAway` leads all requests to the folder below it. */
async function uploaded() {
  const clock = new ManualClock(1_750_000_000_000);
  const [disk, below] = [memoryStore(clock), memoryStore(clock)];
  const state = { isAway: false, onWrite: (_key: string): void => {} };
  const current = (): ObjectStore => (state.isAway ? below : disk);
  const writing = (key: string): ObjectStore => {
    state.onWrite(key);
    return current();
  };
  const store: ObjectStore = {
    description: 'the store',
    put: (...given) => writing(given[0]).put(...given),
    upload: (...given) => writing(given[0]).upload(...given),
    remove: (...given) => current().remove(...given),
    copy: (...given) => current().copy(...given),
    get: (...given) => current().get(...given),
    list: (...given) => current().list(...given),
    close: async () => {},
  };
  const partition = new FakePartition(clock, SETTINGS);
  const partitions = [partition];
  const copier = newCopier(clock, partitions, { store });
  partition.fill(1);
  await copier.run();
  return { ...copier, disk, state, partition, partitions };
}

const ABSENCES: Record<string, (key: string) => boolean> = {
  'for a whole round': () => true,
  'for the manifest': (key) => key.includes('/manifests/'),
  'for one segment': (key) => /\/segments\/0*10-/.test(key),
};

for (const [when, isAway] of Object.entries(ABSENCES)) {
  test(`no head is committed if the disk of the store is away ${when}`, async () => {
    const { clock, run, disk, state, partition } = await uploaded();
    const head = partition.remoteHead;
    state.onWrite = (key) => {
      state.isAway = isAway(key);
    };
    partition.fill(2);
    await run();
    assert.equal(partition.remoteHead, head);

    Object.assign(state, { isAway: false, onWrite: () => {} });
    clock.advance(DAY_MS);
    await run();
    assert.deepEqual(await checkCopies(disk, partition), ['0-9', '10-20', '21-30']);
  });
}

test('a new partition gets no head while the disk of the store is away', async () => {
  const { clock, run, state, partitions } = await uploaded();
  const added = new FakePartition(clock, SETTINGS, 'added');
  partitions.push(added);
  added.fill(1);
  state.isAway = true;
  await run();
  assert.equal(added.remoteHead, undefined);
});

test('a manifest that somebody has deleted is replaced from memory', async () => {
  const { run, disk, partition } = await uploaded();
  await disk.remove([partition.remoteHead!.manifest]);
  partition.fill(1);
  await run();
  assert.ok((await keysOf(disk)).includes(partition.remoteHead!.manifest));
});

test('no head is committed if the disk of the store returns right after a segment was checked', async () => {
  const { run, store, state, partition } = await uploaded();
  const head = partition.remoteHead;
  const { get } = store;
  store.get = (...given) =>
    get(...given).then((bytes) => {
      state.isAway &&= !given[0].includes('/segments/');
      return bytes;
    });
  state.isAway = true;
  partition.fill(1);
  await run();
  assert.equal(partition.remoteHead, head);
});

test('a topic whose objects are lost does not keep new partitions from the store', async () => {
  const { clock, run, disk, partitions } = await uploaded();
  const lost = [0, 1, 2, 3].map((partition) =>
    Object.assign(new FakePartition(clock, SETTINGS, 'lost'), { partition }),
  );
  partitions.unshift(...lost);
  for (const each of lost) each.fill(1);
  await run();
  await disk.remove((await keysOf(disk)).filter((key) => key.startsWith('topics/lost/')));
  const added = new FakePartition(clock, SETTINGS, 'added');
  partitions.push(added);
  added.fill(1);
  await run();
  assert.equal(added.remoteHead?.endOffset, 10);
});
