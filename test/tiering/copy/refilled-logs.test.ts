import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_LEDGER } from '../../../src/copies/index.ts';
import { emptyHead, firstHead, keptManifest, type LogPlan } from '../../../src/disaster-recovery/restore/log-plan.ts';
import { findStoredPartitions } from '../../../src/disaster-recovery/source/stored-partitions.ts';
import { memoryStore } from '../../../src/object-store/index.ts';
import { encodeManifest, manifestKey } from '../../../src/tiering/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { DAY_MS, FakePartition, manifestOf, newCopier } from './support.ts';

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
  assert.equal((await findStoredPartitions(store, () => true)).partitions[0]?.manifest.endOffset, 40);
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
  assert.equal((await findStoredPartitions(store, () => true)).partitions[0]?.manifest.endOffset, 40);
});
