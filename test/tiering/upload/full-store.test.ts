import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptyHead } from '../../../src/disaster-recovery/restore/log-plan.ts';
import { memoryStore, ObjectStoreError } from '../../../src/object-store/index.ts';
import type { Replica } from '../../../src/replication/index.ts';
import { partitionPrefix, segmentKey } from '../../../src/tiering/format/index.ts';
import { UploadStates } from '../../../src/tiering/upload/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { FakePartition, keysOf, newCopier } from './support.ts';

const SETTINGS = { segmentBytesMax: 1500, retentionMs: -1 };

/** Two partitions with uploads, in a store that has refused the last segment of `live`. */
async function full(t: { mock: typeof test.mock }, settings = {}, reason: 'busy' | 'invalid' = 'busy') {
  const clock = new ManualClock(1_750_000_000_000);
  const store = memoryStore(clock);
  const [live, old] = ['live', 'old'].map((topic) => new FakePartition(clock, { ...SETTINGS, ...settings }, topic));
  const deleted: FakePartition[] = [];
  const copier = newCopier(clock, [live!, old!], {
    store,
    deletedTopics: { list: () => deleted, forget: async () => {} },
  });
  for (const each of [live!, old!]) each.fill(5);
  await copier.run();
  const refusing = t.mock.method(store, 'upload', () => Promise.reject(new ObjectStoreError(reason, 'It is full.')));
  live!.fill(1);
  await copier.run();
  const pass = async (minutes: number): Promise<void> => {
    for (let minute = 0; minute < minutes; minute++) {
      clock.advance(60_000);
      await copier.copier.idle();
      await copier.run();
    }
  };
  return { ...copier, live: live!, old: old!, deleted, refusing, pass };
}

test('the objects of a deleted topic are removed while uploads pause', async (t) => {
  const { store, run, old, deleted } = await full(t);
  deleted.push(old);
  await run();
  assert.deepEqual(
    (await keysOf(store)).filter((key) => key.startsWith('topics/old/')),
    [],
  );
});

test('retention frees a store that refuses uploads', async (t) => {
  const { store, live, pass } = await full(t);
  live.settings = { ...live.settings, retentionBytes: 3_000 };
  await pass(3);
  assert.ok(live.remoteHead!.startOffset > 0);
  assert.ok(!(await keysOf(store)).some((key) => /^topics\/live\/.*\/segments\/0+-/.test(key)));
});

test('a restored compacted log stores no manifest before its records, also after a failed upload', async (t) => {
  const { live, pass } = await full(t, { cleanupCompact: true });
  const head = emptyHead(0, live.leaderEpoch);
  Object.assign(live, { remoteHead: head, deletedOffset: 5 });
  live.setLeader(true, 7);
  await pass(3);
  assert.equal(live.remoteHead, head);
});

for (const isElectedAgain of [false, true]) {
  test(`the objects of a failed round do not keep a store full${isElectedAgain ? ', after an election' : ''}`, async (t) => {
    const { store, clock, live, refusing, pass } = await full(t);
    refusing.mock.restore();
    const upload = store.upload.bind(store);
    const stored = async () => (await keysOf(store)).filter((key) => /^topics\/live\/.*\/segments\//.test(key)).length;
    let room = 8;
    store.upload = async (...given) => {
      if ((await stored()) >= room) throw new ObjectStoreError('busy', 'It is full.');
      return upload(...given);
    };
    live.fill(4);
    // What an earlier leader has left.
    if (isElectedAgain) {
      for (const counter of [1, 2, 3])
        await store.put(segmentKey(partitionPrefix(live.log.id), 50, { term: 5, counter }), Buffer.from('x'));
      live.setLeader(true, 7);
    }
    await pass(2);
    room = 10;
    // The search for orphans becomes due.
    clock.advance(3_600_000);
    await pass(30);
    assert.equal(live.remoteHead!.endOffset, live.end - 1);
  });
}

test('uploads resume within a minute after a long time of invalid answers', async (t) => {
  const { live, refusing, pass } = await full(t, {}, 'invalid');
  await pass(100);
  refusing.mock.restore();
  await pass(1);
  assert.equal(live.remoteHead!.endOffset, live.end - 1);
});

test('segments are not uploaded again while their manifest fails', async (t) => {
  const { store, live, refusing, pass } = await full(t);
  refusing.mock.restore();
  const uploads = t.mock.method(store, 'upload');
  const failing = t.mock.method(store, 'put', () => Promise.reject(new ObjectStoreError('busy', 'It is overloaded.')));
  await pass(5);
  failing.mock.restore();
  await pass(2);
  assert.deepEqual([uploads.mock.callCount(), live.remoteHead!.endOffset], [1, live.end - 1]);
});

test('a first upload that keeps failing commits no empty head', async (t) => {
  const clock = new ManualClock(1_750_000_000_000);
  const partition = new FakePartition(clock, SETTINGS);
  const { store, copier, run } = newCopier(clock, [partition], { mayDelete: () => false });
  await store.put(segmentKey(partitionPrefix(partition.log.id), 0, { term: 4, counter: 1 }), Buffer.from('x'));
  t.mock.method(store, 'upload', () => Promise.reject(new ObjectStoreError('busy', 'It is full.')));
  partition.fill(2);
  for (let minute = 0; minute < 30; minute++) {
    await run();
    clock.advance(60_000);
    await copier.idle();
  }
  assert.equal(partition.remoteHead, undefined);
});

test('a failure of the store is not given to partitions that copy nothing', async () => {
  const clock = new ManualClock();
  const error = { message: 'The store is overloaded.', timeMs: 1, isCurrent: true };
  const partitions = [{}, { remoteCopyDisabled: true }, { remoteSource: 'other' }].map(
    (settings) => new FakePartition(clock, settings) as unknown as Replica,
  );
  const states = await new UploadStates({ lastErrorOf: () => error }, clock, () => true).of(partitions);
  assert.deepEqual(
    states.map((each) => [each.mode, each.error]),
    [
      ['copying', error],
      ['stopped', null],
      ['attached', null],
    ],
  );
});
