import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TopicSettings } from '../../../src/config/index.ts';
import { emptyHead, firstHead, keptManifest, type LogPlan } from '../../../src/disaster-recovery/restore/log-plan.ts';
import { findStoredPartitions } from '../../../src/disaster-recovery/source/stored-partitions.ts';
import { findCut } from '../../../src/disaster-recovery/topics/cut.ts';
import { memoryStore, ObjectStoreError } from '../../../src/object-store/index.ts';
import { EMPTY_LEDGER } from '../../../src/recovery-points/index.ts';
import { decodeManifest, encodeManifest, manifestKey } from '../../../src/tiering/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { Replicas } from './replicas.ts';
import { checkCopies, DAY_MS, FakePartition, keysOf, manifestOf, newCopier } from './support.ts';

const NOW_MS = 1_750_000_000_000;
const AT_ONCE = { segmentBytesMax: 1500 };
const LAGGING = { ...AT_ONCE, remoteCopyLagMs: DAY_MS };

test('the objects from which the end of a log was restored stay while its own copy is not due', async () => {
  const clock = new ManualClock(NOW_MS);
  const store = memoryStore(clock);
  const [lost, restored] = [new FakePartition(clock, AT_ONCE), new FakePartition(clock, LAGGING)];
  lost.fill(4);
  await newCopier(clock, [lost], { store }).run();

  const manifest = await manifestOf(store, lost);
  const [kept, appended] = [manifest.segments.slice(0, 2), manifest.segments.slice(2)];
  const extent = { manifest, startOffset: 0, endOffset: 40, ledger: EMPTY_LEDGER, continueAt: 40 };
  const plan: LogPlan = { ...extent, kept, appended, beginAt: 20, isRefilled: true };
  const key = manifestKey(restored.log.id, { term: 0, counter: NOW_MS });
  await store.put(key, encodeManifest(await keptManifest(store, plan, new AbortController().signal)));
  restored.fill(4);
  restored.segments.splice(0, 2);
  restored.remoteHead = firstHead(plan, key, lost.leaderEpoch);
  restored.setLeader(true, lost.leaderEpoch + 2);
  const { run } = newCopier(clock, [restored], { store });
  await run();
  clock.advance(30 * 60_000);
  await run();
  assert.equal((await findStoredPartitions(store, () => true)).partitions[0]?.manifest.endOffset, 41);
});

test('the objects from which a log was restored stay while its own copy is not due', async () => {
  const clock = new ManualClock(NOW_MS);
  const store = memoryStore(clock);
  const [lost, restored] = [new FakePartition(clock, AT_ONCE), new FakePartition(clock, LAGGING)];
  lost.fill(4);
  await newCopier(clock, [lost], { store }).run();

  restored.fill(4);
  restored.remoteHead = emptyHead(0, lost.leaderEpoch);
  restored.setLeader(true, lost.leaderEpoch + 2);
  const { run } = newCopier(clock, [restored], { store });
  await run();
  clock.advance(30 * 60_000);
  await run();
  assert.equal((await findStoredPartitions(store, () => true)).partitions[0]?.manifest.endOffset, 41);
});

/** A log that was restored from all segments of a lost one, and has not uploaded any. */
async function refilled(segments: number, settings: Partial<TopicSettings>) {
  const clock = new ManualClock(NOW_MS);
  const store = memoryStore(clock);
  const [lost, restored] = [new FakePartition(clock, AT_ONCE), new FakePartition(clock, { ...AT_ONCE, ...settings })];
  lost.fill(segments);
  await newCopier(clock, [lost], { store }).run();
  restored.fill(segments);
  restored.remoteHead = emptyHead(0, lost.leaderEpoch);
  restored.setLeader(true, lost.leaderEpoch + 2);
  const storedEnd = async () => (await findStoredPartitions(store, () => true)).partitions[0]?.manifest.endOffset;
  return { restored, store, clock, storedEnd, run: newCopier(clock, [restored], { store }).run };
}

test('a restored log that may not upload hides no objects when its start rises', async () => {
  for (const cleanupCompact of [true, false]) {
    const { restored, storedEnd, run } = await refilled(4, { cleanupCompact, remoteCopyDisabled: true });
    for (const offset of [10, 20]) {
      restored.deletedOffset = offset;
      await run();
      assert.equal(restored.remoteHead!.startOffset, offset);
      assert.equal(await storedEnd(), 40);
    }
  }
});

test('the first manifest of a restored log has all its segments, whatever the limits of a round and the lag', async () => {
  for (const settings of [{}, { remoteCopyLagMs: DAY_MS, remoteCopyLagBytes: 20_000 }]) {
    const { restored, run } = await refilled(70, settings);
    const ends: number[] = [];
    restored.onHead = ({ endOffset }) => ends.push(endOffset) > 0;
    await run();
    assert.deepEqual(ends, [701]);
  }
});

test('a failed upload does not repeat the earlier rounds of a restored log', async (t) => {
  const { restored, store, clock, run } = await refilled(140, {});
  const upload = store.upload.bind(store);
  let count = 0;
  t.mock.method(store, 'upload', (...args: Parameters<typeof upload>) =>
    ++count % 100 === 0 ? Promise.reject(new ObjectStoreError('busy', 'slow down')) : upload(...args),
  );
  const ends: number[] = [];
  restored.onHead = ({ endOffset }) => ends.push(endOffset) > 0;
  for (let attempt = 0; attempt < 4; attempt++) {
    await run();
    clock.advance(60_000);
  }
  assert.deepEqual(ends, [1401]);
  const { segments } = await manifestOf(store, restored);
  assert.equal(segments.length, 141);
  for (const { key } of segments) await store.get(key);
});

test('a leader that has restored records in its open segment uploads them before it deletes their source', async () => {
  for (const cleanupCompact of [true, false]) {
    for (const closed of [0, 2]) {
      const { restored, clock, storedEnd, run } = await refilled(4, { cleanupCompact });
      restored.segments = [];
      for (let batch = 1; batch <= 4; batch++) {
        restored.append();
        if (batch <= closed) restored.roll();
      }
      await run();
      clock.advance(30 * 60_000);
      await run();
      await run();
      assert.equal(await storedEnd(), 40);
    }
  }
});

const SEPARATE = { segmentBytesMax: 1500 };
const COMPACTED = { ...SEPARATE, cleanupCompact: true, cleanupDelete: false };

test('the objects from which a compacted log was restored stay until it is copied again', async () => {
  const clock = new ManualClock(NOW_MS);
  const store = memoryStore(clock);
  const [lost, restored] = [new FakePartition(clock, COMPACTED), new FakePartition(clock, COMPACTED)];
  lost.fill(4);
  await newCopier(clock, [lost], { store }).run();

  restored.fill(4);
  restored.remoteHead = emptyHead(0, lost.leaderEpoch);
  restored.setLeader(true, lost.leaderEpoch + 2);
  const { copier, run } = newCopier(clock, [restored], { store });
  const restorableEnds: (number | undefined)[] = [];
  const upload = store.upload.bind(store);
  store.upload = async (...args) => {
    await upload(...args);
    clock.advance(10 * 60_000);
    await copier.removals.run();
    restorableEnds.push((await findStoredPartitions(store, () => true)).partitions[0]?.manifest.endOffset);
  };
  await run();
  assert.deepEqual(restorableEnds, [40, 40, 40, 40, 40]);

  clock.advance(2 * DAY_MS);
  await run();
  assert.deepEqual(await checkCopies(store, restored), ['0-9', '10-19', '20-29', '30-39', '40-40']);
});

test('a partition with an empty head is not copied to a store that lacks the older ones', async () => {
  const clock = new ManualClock(NOW_MS);
  const [older, restored] = [new FakePartition(clock, SEPARATE), new FakePartition(clock, SEPARATE, 'payments')];
  older.fill(1);
  await newCopier(clock, [older]).run();
  restored.remoteHead = emptyHead(0, 3);
  restored.fill(1);
  const { store: wrong, run } = newCopier(clock, [older, restored]);
  await run();
  assert.deepEqual(await keysOf(wrong), []);
});

test('a transaction that was uploaded before the point stays committed, also if the store lacks its marker', async () => {
  await using replicas = await Replicas.open({});
  await replicas.write('key', 'value', { producerId: 7 });
  await replicas.log.closeSegment();
  await replicas.end(7, true);
  await replicas.copy();
  const key = replicas.remoteHead!.manifest;
  const manifest = decodeManifest(await replicas.store.get(key), key);
  assert.equal(manifest.endOffset, 1);

  for (const point of ['end', { timestampMs: replicas.clock.wallMs() + DAY_MS }] as const) {
    const { ledger } = await findCut(replicas.store, manifest, 0, point, new AbortController().signal);
    const outcomes = ledger.open.map(({ outcome }) => outcome);
    assert.deepEqual(outcomes, ['whole'], JSON.stringify(point));
  }
});
