import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, type ObjectStore } from '../../../src/object-store/index.ts';
import { StoreCheck } from '../../../src/tiering/upload/store-check.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { checkCopies, DAY_MS, FakePartition, keysOf, NO_POINTS, newCopier } from './support.ts';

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

test('a replica that leaves during the check shows that the store is wrong, unless its topic was deleted', async () => {
  const clock = new ManualClock(1_750_000_000_000);
  const older = new FakePartition(clock, { segmentBytesMax: 1500 });
  older.fill(1);
  await newCopier(clock, [older]).run();
  const confirm = (topicStays: boolean) => {
    const partitions = [older];
    const hasTopic = () => partitions.length > 0 || topicStays;
    const checking = new StoreCheck(memoryStore(clock), () => partitions, hasTopic, NO_POINTS).confirm(
      new AbortController().signal,
    );
    partitions.pop();
    return checking;
  };
  await confirm(false);
  await assert.rejects(confirm(true), /nothing of orders-0/);
});

const DELAYED_DELETION = { segmentBytesMax: 1500, retentionMs: -1, fileDeleteDelayMs: 3_600_000 };

/** A cluster that has uploaded four segments, and its copy, which leads in a later term. */
async function twoClusters() {
  const clock = new ManualClock(1_750_000_000_000);
  const store = memoryStore(clock);
  const [own, other] = [
    new FakePartition(clock, DELAYED_DELETION),
    new FakePartition(clock, { ...DELAYED_DELETION, fileDeleteDelayMs: 0 }),
  ];
  const state = { isReplaced: false };
  const copier = newCopier(clock, [], {
    store,
    hasTakenOver: () => true,
    isReplaced: () => state.isReplaced,
    partitions: () => (state.isReplaced ? [] : [own]),
  });
  own.fill(4);
  await copier.run();
  const segments = own.segments.map((each) => ({ ...each }));
  Object.assign(other, { remoteHead: own.remoteHead, segments, leaderEpoch: own.leaderEpoch + 1 });
  const pass = async (minutes: number, copiers = [copier]): Promise<void> => {
    for (let minute = 0; minute < minutes; minute++) {
      clock.advance(60_000);
      for (const each of copiers) await each.run();
    }
  };
  /** The copy owns the store for a while, and hands it back. */
  const handOver = async (): Promise<void> => {
    state.isReplaced = true;
    const owner = newCopier(clock, [other], { store });
    await pass(25, [copier, owner]);
    await owner.copier.close();
    state.isReplaced = false;
  };
  const manifests = async () => (await keysOf(store)).filter((key) => key.includes('/manifests/'));
  return { own, other, copier, pass, handOver, manifests };
}

test('deletions that waited while another cluster owned the store are dropped', async () => {
  const { own, copier, pass, handOver, manifests } = await twoClusters();
  const common = own.remoteHead!.manifest;
  own.fill(1);
  await copier.run();
  await handOver();
  assert.deepEqual(await manifests(), [common]);
  await pass(60);
  assert.ok((await manifests()).includes(common));
});

test('the manifest of the former owner goes soon after the missing one is written again', async () => {
  const { own, other, pass, handOver, manifests } = await twoClusters();
  other.fill(1);
  await handOver();
  await pass(45);
  assert.deepEqual(await manifests(), [own.remoteHead!.manifest]);
});

test('the search for orphans has a deleted manifest written again', async () => {
  const { own, copier, pass, manifests } = await twoClusters();
  await copier.store.remove(await manifests());
  await pass(25);
  assert.deepEqual(await manifests(), [own.remoteHead!.manifest]);
});
