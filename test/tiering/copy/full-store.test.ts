import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, ObjectStoreError } from '../../../src/object-store/index.ts';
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

for (const cleanupCompact of [false, true]) {
  test(`retention frees a store that refuses uploads${cleanupCompact ? ' of a compacted topic' : ''}`, async (t) => {
    const { store, live, pass } = await full(t, { cleanupCompact });
    live.settings = { ...live.settings, retentionBytes: 3_000 };
    await pass(3);
    assert.ok(live.remoteHead!.startOffset > 0);
    assert.ok(!(await keysOf(store)).some((key) => /^topics\/live\/.*\/segments\/0+-/.test(key)));
  });
}

test('uploads resume within a minute after a long time of invalid answers', async (t) => {
  const { live, refusing, pass } = await full(t, {}, 'invalid');
  await pass(100);
  refusing.mock.restore();
  await pass(1);
  assert.equal(live.remoteHead!.endOffset, live.end - 1);
});
