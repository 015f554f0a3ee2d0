import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptyHead } from '../../../src/disaster-recovery/restore/log-plan.ts';
import { LogError } from '../../../src/log/index.ts';
import { memoryStore, ObjectStoreError } from '../../../src/object-store/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { DAY_MS, FakePartition, keysOf, newCopier, type TestCopier } from './support.ts';

const SETTINGS = { segmentBytesMax: 1500, retentionMs: -1 };
const NOW_MS = 1_750_000_000_000;

async function pass({ clock, copier, run }: TestCopier, minutes: number): Promise<void> {
  for (let minute = 0; minute < minutes; minute++) {
    clock.advance(60_000);
    await copier.idle();
    await run();
  }
}

test('a restored log whose uploads are enabled during a round gets a manifest with its records', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { ...SETTINGS, cleanupCompact: true, remoteCopyDisabled: true });
  for (let count = 0; count < 4; count++) partition.append();
  Object.assign(partition, { remoteHead: emptyHead(0, 4), deletedOffset: 10 });
  partition.onCopy = () => {
    partition.settings = { ...partition.settings, remoteCopyDisabled: false };
    partition.onCopy = undefined;
  };
  await newCopier(clock, [partition]).run();
  assert.equal(partition.remoteHead!.endOffset, 40);
});

/** A recovered partition whose manifest a leader of the lost history has replaced. */
async function recovered() {
  const clock = new ManualClock(NOW_MS);
  const [lost, survivor] = [new FakePartition(clock, SETTINGS), new FakePartition(clock, SETTINGS)];
  const { store, run } = newCopier(clock, [lost]);
  lost.fill(4);
  await run();
  Object.assign(survivor, { remoteHead: lost.remoteHead, segments: lost.segments.slice(0, 4), leaderEpoch: 6 });
  lost.fill(1);
  await run();
  return { store, survivor, copier: newCopier(clock, [survivor], { store, hasTakenOver: () => true }) };
}

test('the replacement of a missing manifest names no object that went to another store', async (t) => {
  const { store, survivor, copier } = await recovered();
  const head = survivor.remoteHead;
  const other = memoryStore();
  t.mock.method(store, 'upload', other.upload.bind(other));
  await pass(copier, 2);
  assert.equal(survivor.remoteHead, head);
});

for (const method of ['put', 'upload'] as const) {
  test(`the replacement of a missing manifest leaves no duplicates while ${method} fails`, async (t) => {
    const { store, survivor, copier } = await recovered();
    const before = (await keysOf(store)).length;
    const working = store[method].bind(store) as (key: string, ...rest: unknown[]) => Promise<void>;
    const failing = t.mock.method(store, method, async (key: string, ...rest: unknown[]) => {
      if (/manifests|0030-/.test(key)) throw new ObjectStoreError('busy', 'It is overloaded.');
      await working(key, ...rest);
    });
    await pass(copier, 10);
    assert.ok((await keysOf(store)).length <= before + 4);
    failing.mock.restore();
    await pass(copier, 2);
    assert.ok((await keysOf(store)).includes(survivor.remoteHead!.manifest));
  });
}

test('stored records expire although a damaged segment stops the uploads', async (t) => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SETTINGS);
  const copier = newCopier(clock, [partition]);
  partition.fill(4);
  await copier.run();
  t.mock.method(copier.store, 'upload', () => Promise.reject(new LogError('damaged', 'a batch is damaged')));
  partition.fill(1);
  partition.settings = { ...partition.settings, retentionBytes: 3_000 };
  await pass(copier, 3);
  assert.ok(partition.remoteHead!.startOffset > 0);
});

test('a restored compacted log commits no empty manifest after a refused one', async (t) => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { ...SETTINGS, cleanupCompact: true, retentionBytes: 5_000 });
  partition.fill(6);
  const head = emptyHead(0, 4);
  partition.remoteHead = head;
  let confirmations = 0;
  const confirmSettings = async (): Promise<boolean> => {
    if (++confirmations !== 2) return true;
    partition.append(1);
    t.mock.method(copier.store, 'upload', () => Promise.reject(new ObjectStoreError('busy', 'It is full.')));
    return false;
  };
  const copier = newCopier(clock, [partition], { confirmSettings });
  await pass(copier, 3);
  assert.ok(confirmations >= 2);
  assert.equal(partition.remoteHead, head);
});

test('a manifest whose write fails although it is stored does not stay the newest', async (t) => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SETTINGS);
  const copier = newCopier(clock, [partition]);
  const { store } = copier;
  partition.fill(4);
  await copier.run();
  const { settings } = partition;
  const put = store.put.bind(store);
  const failing = t.mock.method(store, 'put', async (key: string, bytes: Buffer) => {
    await put(key, bytes);
    failing.mock.restore();
    partition.settings = settings;
    throw new ObjectStoreError('unreachable', 'It does not answer.');
  });
  partition.settings = { ...settings, retentionBytes: 2_000 };
  await pass(copier, 3);
  assert.equal(
    (await keysOf(store)).findLast((key) => key.includes('/manifests/')),
    partition.remoteHead!.manifest,
  );
});

test('the replacement of a missing manifest uploads nothing while an older object is empty', async () => {
  const { store, survivor, copier } = await recovered();
  survivor.segments.shift();
  const before = await keysOf(store);
  await store.put(before.find((key) => key.includes('/segments/'))!, Buffer.alloc(0));
  await pass(copier, 5);
  assert.deepEqual(await keysOf(store), before);
});

test('a failed first manifest of a restored log is not followed by one without its records', async (t) => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SETTINGS);
  const copier = newCopier(clock, [partition]);
  partition.fill(2);
  await copier.run();
  const head = { ...partition.remoteHead!, beginAt: 20 };
  partition.remoteHead = head;
  const failing = t.mock.method(copier.store, 'put', () => Promise.reject(new ObjectStoreError('busy', 'It is full.')));
  await pass(copier, 2);
  assert.ok(failing.mock.callCount() > 0);
  failing.mock.restore();
  partition.settings = { ...partition.settings, remoteCopyDisabled: true };
  await pass(copier, 3);
  assert.equal(partition.remoteHead, head);
});

test('a retention that is shortened during a round applies to the store', async (t) => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SETTINGS);
  const copier = newCopier(clock, [partition]);
  const put = copier.store.put.bind(copier.store);
  const changing = t.mock.method(copier.store, 'put', (key: string, bytes: Buffer) => {
    changing.mock.restore();
    partition.settings = { ...partition.settings, retentionMs: 60_000, remoteCopyDisabled: true };
    return put(key, bytes);
  });
  partition.fill(2);
  await copier.run();
  await pass(copier, 3);
  assert.equal(partition.remoteHead!.startOffset, 20);
});

test('segments expire before an upload that waits for longer than the retention', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { ...SETTINGS, retentionMs: 60_000, remoteCopyLagMs: DAY_MS });
  const copier = newCopier(clock, [partition]);
  for (const start of [10, 20]) {
    partition.append();
    partition.roll();
    await pass(copier, 3);
    assert.equal(partition.remoteHead?.startOffset, start);
  }
});

test('uploads go on within a minute after a damaged manifest is put back', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SETTINGS);
  const { store, run } = newCopier(clock, [partition]);
  partition.fill(1);
  await run();
  const head = partition.remoteHead!;
  const intact = Buffer.from(await store.get(head.manifest));
  await store.put(head.manifest, Buffer.alloc(intact.length));
  const copier = newCopier(clock, [partition], { store });
  partition.fill(1);
  await pass(copier, 100);
  await store.put(head.manifest, intact);
  await pass(copier, 1);
  assert.notEqual(partition.remoteHead, head);
});

test('no orphans are deleted while the store lacks a segment of the head', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SETTINGS);
  const copier = newCopier(clock, [partition]);
  const { store, warnings } = copier;
  partition.fill(2);
  await copier.run();
  const segment = (await keysOf(store)).find((key) => key.includes('/segments/'))!;
  const successor = segment.replace(/\d+$/, '1');
  await store.copy(segment, successor);
  await store.remove([segment]);
  await pass(copier, 30);
  assert.ok((await keysOf(store)).includes(successor));
  assert.match(warnings.join(), /so unnamed objects of the partition are kept/);
});

test('a deleted manifest is not replaced from memory if one of its segments is gone too', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SETTINGS);
  const copier = newCopier(clock, [partition]);
  partition.fill(3);
  await copier.run();
  const head = partition.remoteHead;
  await copier.store.remove((await keysOf(copier.store)).filter((key) => /manifests|0010-/.test(key)));
  partition.fill(1);
  await pass(copier, 2);
  assert.equal(partition.remoteHead, head);
});

test('a quiet partition keeps a manifest in the store if another owner has replaced its own', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SETTINGS);
  const copier = newCopier(clock, [partition]);
  const { store } = copier;
  partition.fill(2);
  await copier.run();
  const { manifest } = partition.remoteHead!;
  await store.copy(manifest, manifest.replace(/\d$/, '9'));
  await store.remove([manifest]);
  await pass(copier, 30);
  assert.ok((await keysOf(store)).includes(partition.remoteHead!.manifest));
});

test('an uploader that waited while the leadership left and returned proposes no head', async () => {
  const clock = new ManualClock(NOW_MS);
  const [busy, waiting] = ['busy', 'waiting'].map((topic) => new FakePartition(clock, SETTINGS, topic));
  const settings = () => ({ intervalMs: 30_000, partitionsMax: 1, bytesPerSecondMax: 2 ** 63, orphanSearchMs: DAY_MS });
  const { copier, run } = newCopier(clock, [busy!, waiting!], { settings });
  waiting!.fill(1);
  await run();

  clock.advance(DAY_MS);
  busy!.fill(1);
  busy!.onCopy = () => waiting!.setLeader(true, 7);
  let proposed = 0;
  waiting!.onHead = () => ++proposed > 0;
  await copier.look();
  await copier.idle();
  assert.equal(proposed, 0);
});

test('a head that the leader refuses is proposed again without new records', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SETTINGS);
  const { run } = newCopier(clock, [partition]);
  partition.fill(1);
  partition.onHead = () => false;
  await run();
  partition.onHead = undefined;
  await run();
  assert.equal(partition.remoteHead?.endOffset, 10);
});

/** A partition that has left the store while its first manifest is being written. */
async function leftDuringUpload() {
  const clock = new ManualClock(1_750_000_000_000);
  const partition = new FakePartition(clock, { segmentBytesMax: 1500, retentionMs: -1, remoteDeleteOnDisable: true });
  const all = newCopier(clock, [partition]);
  const [reached, gate] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const put = all.store.put.bind(all.store);
  all.store.put = async (...given) => {
    reached.resolve();
    await gate.promise;
    return put(...given);
  };
  partition.fill(2);
  await all.copier.look();
  await reached.promise;
  partition.settings = { ...partition.settings, remoteEnabled: false };
  await all.copier.look();
  return { ...all, partition, resume: gate.resolve };
}

test('a partition that leaves the store and joins it again during a round has one round at a time', async () => {
  const { clock, copier, run, partition, resume } = await leftDuringUpload();
  partition.settings = { ...partition.settings, remoteEnabled: true };
  partition.fill(2);
  clock.advance(60_000);
  let rounds = 0;
  partition.onCopy = () => void rounds++;
  await copier.look();
  await new Promise(setImmediate);
  assert.equal(rounds, 0);
  resume();
  await run();
  assert.equal(partition.remoteHead?.endOffset, 41);
});

test('a partition that leaves the store during its first round leaves no objects', async () => {
  const { store, run, resume } = await leftDuringUpload();
  resume();
  await run();
  await run();
  assert.deepEqual(await keysOf(store), []);
});
