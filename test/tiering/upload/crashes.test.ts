import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, type ObjectStore, ObjectStoreError } from '../../../src/object-store/index.ts';
import { partitionPrefix } from '../../../src/tiering/format/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { checkCopies, DAY_MS, FakePartition, keysOf, newCopier, type TestCopier } from './support.ts';

const NOW_MS = 1_750_000_000_000;
const SEPARATE = { segmentBytesMax: 1500 };
/** By then, a new leader has looked for what earlier ones left. */
const SEARCHED_MS = 30 * 60_000;

/** Lets the first `steps` changes of the store happen, and one more if `isLost` without telling anybody. */
function mortal(store: ObjectStore, steps: number, isLost: boolean): ObjectStore {
  let left = steps;
  const change = async (work: () => Promise<void>): Promise<void> => {
    if (left-- > 0) return work();
    if (left === -1 && isLost) await work();
    throw new ObjectStoreError('unreachable', 'The node has crashed.');
  };
  return {
    description: store.description,
    put: (...given) => change(() => store.put(...given)),
    upload: (...given) => change(() => store.upload(...given)),
    remove: (...given) => change(() => store.remove(...given)),
    copy: (...given) => change(() => store.copy(...given)),
    get: (...given) => store.get(...given),
    list: (...given) => store.list(...given),
    close: async () => {},
  };
}

function successor({ clock, store }: TestCopier, partition: FakePartition): TestCopier {
  partition.setLeader(true, partition.leaderEpoch + 1);
  return newCopier(clock, [partition], { store });
}

test('a crash between any two steps loses nothing and leaves nothing', async () => {
  for (const isLost of [false, true]) {
    for (const isHeadCommitted of [false, true]) {
      let steps = 0;
      for (let isDone = false; !isDone; steps++) {
        const clock = new ManualClock(NOW_MS);
        const partition = new FakePartition(clock, { ...SEPARATE, retentionMs: DAY_MS });
        const store = memoryStore(clock);
        partition.fill(2);
        await newCopier(clock, [partition], { store }).run();
        clock.advance(DAY_MS + 1);
        // Two segments have expired, two follow.
        partition.roll();
        partition.fill(2);
        const before = partition.remoteHead;
        // The leader crashes before it learns that its head is committed.
        partition.onHead = (head) => {
          if (isHeadCommitted) partition.remoteHead = head;
          return false;
        };
        const crashing = newCopier(clock, [partition], { store: mortal(store, steps, isLost) });
        await crashing.copier.look();
        await crashing.copier.idle();
        isDone = crashing.copier.metrics.copyErrors === 0;
        partition.onHead = undefined;
        assert.ok(isHeadCommitted || partition.remoteHead === before);

        const next = successor({ ...crashing, store }, partition);
        await next.run();
        clock.advance(SEARCHED_MS);
        await next.run();
        assert.deepEqual(await checkCopies(store, partition), ['21-30', '31-40'], `${steps} steps`);
      }
      assert.ok(steps > 3);
    }
  }
});

test('a leader that is replaced during an upload stops, and its successor removes what it stored', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SEPARATE);
  partition.fill(3);
  const working = memoryStore(clock);
  let uploads = 0;
  const store: ObjectStore = {
    ...mortal(working, Number.POSITIVE_INFINITY, false),
    upload: async (...given) => {
      if (++uploads === 2) partition.setLeader(false);
      await working.upload(...given);
    },
  };
  const first = newCopier(clock, [partition], { store });
  await first.run();
  assert.equal(partition.remoteHead, undefined);
  assert.equal(partition.pins, 0);
  assert.equal(uploads, 2);
  assert.equal((await keysOf(working)).length, 1);

  const second = successor({ ...first, store: working }, partition);
  await second.run();
  clock.advance(SEARCHED_MS);
  await second.run();
  assert.deepEqual(await checkCopies(working, partition), ['0-9', '10-19', '20-29']);
});

test('objects of others are left alone', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SEPARATE);
  partition.fill(1);
  const { store, run } = newCopier(clock, [partition]);
  await run();
  const folder = partition.remoteHead!.manifest.replace(/manifests.*/, '');
  const kept = [`${folder}notes`, folder.replace('/0/', '/1/x')];
  const orphan = `${folder}segments/00000000000000000000-5-17`;
  for (const key of [...kept, orphan]) await store.put(key, Buffer.from('x'));
  clock.advance(SEARCHED_MS);
  await run();
  const keys = await keysOf(store);
  for (const key of kept) assert.ok(keys.includes(key), key);
  assert.ok(!keys.includes(orphan));
});

test('manifests of later terms are deleted only by a leader without a successor', async () => {
  for (const hasSuccessor of [true, false]) {
    const clock = new ManualClock(NOW_MS);
    const partition = new FakePartition(clock, SEPARATE);
    partition.fill(1);
    const { store, run } = newCopier(clock, [partition]);
    await run();
    const later = `${partitionPrefix(partition.log.id)}manifests/0000000006-0000000000001`;
    await store.put(later, Buffer.from('x'));
    partition.confirmLeadership = async () => !hasSuccessor;
    clock.advance(SEARCHED_MS);
    await run();
    await run();
    assert.equal((await keysOf(store)).includes(later), hasSuccessor);
  }
});

test('what a first copy has left is deleted although no segment is closed, but not beside an empty log', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SEPARATE);
  const { store, run } = newCopier(clock, [partition]);
  const orphan = `${partitionPrefix(partition.log.id)}segments/00000000000000000000-4-17`;
  await store.put(orphan, Buffer.from('x'));
  await run();
  clock.advance(SEARCHED_MS);
  await run();
  assert.deepEqual(await keysOf(store), [orphan]);
  partition.append();
  clock.advance(DAY_MS);
  await run();
  assert.ok(!(await keysOf(store)).includes(orphan));
  partition.fill(1);
  await run();
  assert.deepEqual(await checkCopies(store, partition), ['0-9', '10-19']);
});

test('after the loss of a manifest, a partition can begin anew', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SEPARATE);
  partition.fill(2);
  const first = newCopier(clock, [partition]);
  const { store } = first;
  await first.run();
  await store.remove([partition.remoteHead!.manifest]);
  const next = successor(first, partition);
  partition.append();
  await next.run();
  assert.match(next.warnings[0]!, /cannot copy orders-0 .*manifests/);
  const { settings } = partition;
  partition.settings = { ...settings, remoteEnabled: false, remoteDeleteOnDisable: true };
  clock.advance(3_600_000);
  await next.run();
  assert.deepEqual(await keysOf(store), []);
  partition.settings = settings;
  await next.run();
  assert.deepEqual(await checkCopies(store, partition), ['0-9', '10-19', '20-30']);
});

test('the objects of a deleted topic are removed, and once more after late uploads', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SEPARATE);
  partition.fill(2);
  const deleted = new Map<string, { topic: string; topicId: string }>();
  const { store, run } = newCopier(clock, [partition], {
    deletedTopics: { list: () => deleted.values(), forget: async (id) => void deleted.delete(id) },
  });
  await run();
  const late = partition.remoteHead!.manifest;
  partition.setLeader(false);
  deleted.set(partition.topicId, partition);
  await run();
  assert.deepEqual(await keysOf(store), []);
  assert.equal(deleted.size, 1);
  await store.put(late, Buffer.from('late'));
  clock.advance(2 * 3_600_000);
  await run();
  assert.deepEqual(await keysOf(store), []);
  assert.equal(deleted.size, 0);
});

test('frequent searches for orphans do not shorten the wait for late uploads of a deleted topic', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SEPARATE);
  partition.fill(2);
  const deleted = new Map<string, { topic: string; topicId: string }>();
  const { store, run } = newCopier(clock, [partition], {
    settings: () => ({ intervalMs: 30_000, partitionsMax: 10, bytesPerSecondMax: 2 ** 63, orphanSearchMs: 1_000 }),
    deletedTopics: { list: () => deleted.values(), forget: async (id) => void deleted.delete(id) },
  });
  await run();
  const late = partition.remoteHead!.manifest;
  partition.setLeader(false);
  deleted.set(partition.topicId, partition);
  await run();
  for (const afterMs of [2_000, 2_000, 3_600_000]) {
    assert.equal(deleted.size, 1);
    await store.put(late, Buffer.from('late'));
    clock.advance(afterMs);
    await run();
    assert.deepEqual(await keysOf(store), []);
  }
  assert.equal(deleted.size, 0);
});

test('a compacted log is copied again after compaction, all at once', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { ...SEPARATE, cleanupCompact: true, cleanupDelete: false });
  partition.fill(3);
  const { store, run } = newCopier(clock, [partition]);
  await run();
  assert.deepEqual(await checkCopies(store, partition), ['0-9', '10-19', '20-29']);
  const before = partition.remoteHead;

  // Compaction has made one segment of the first two, and removed the records of the first.
  const [first, second] = partition.segments;
  first!.bytes = second!.bytes;
  first!.nextOffset = second!.nextOffset;
  partition.segments.splice(1, 1);
  partition.roll();
  partition.append();
  partition.onHead = (head) => {
    assert.equal(head.endOffset, 31);
    partition.remoteHead = head;
    return true;
  };
  await run();
  assert.notEqual(partition.remoteHead, before);
  assert.deepEqual(await checkCopies(store, partition), ['0-19', '20-29', '30-30']);
});

test('the open segment of a compacted log is copied in pieces', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, {
    cleanupCompact: true,
    cleanupDelete: false,
    remoteCopyIntervalMs: 60_000,
  });
  partition.fill(1, 2000);
  partition.onCopy = () => partition.append(1);
  const { copier, store, run } = newCopier(clock, [partition]);
  for (let minute = 0; minute < 12; minute++) {
    await run();
    assert.equal(copier.metrics.copies, 2 + minute);
    clock.advance(60_000);
  }
  partition.onCopy = undefined;
  const ranges = await checkCopies(store, partition);
  assert.ok(ranges.length < 10 && ranges[0] === '0-9', ranges.join(' '));
  const copied = copier.metrics.copies;
  partition.roll();
  await run();
  assert.equal(copier.metrics.copies, copied + 1);
  assert.equal(partition.remoteHead!.endOffset, partition.end);
});
