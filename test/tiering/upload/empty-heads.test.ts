import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptyHead } from '../../../src/disaster-recovery/restore/log-plan.ts';
import { findStoredPartitions } from '../../../src/disaster-recovery/source/stored-partitions.ts';
import { memoryStore } from '../../../src/object-store/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { checkCopies, DAY_MS, FakePartition, keysOf, newCopier } from './support.ts';

const NOW_MS = 1_750_000_000_000;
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
