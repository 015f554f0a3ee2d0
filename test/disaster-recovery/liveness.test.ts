import assert from 'node:assert/strict';
import { test } from 'node:test';
import { watchLiveness } from '../../src/disaster-recovery/restore/liveness.ts';
import { listClusters } from '../../src/disaster-recovery/source/cluster-listing.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { eventually } from '../support/patience.ts';
import { startCluster } from './lab.ts';

test('a heartbeat from a clock that was ahead does not prolong the wait for a lost cluster', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  const { clusterId } = await eventually(
    async () => [...(await listClusters(store)).values()].find(({ copies }) => copies.has('alive')),
    'a heartbeat',
  );
  await lost.stop();
  const storeMs = (): number => Date.now() - 86_400_000;
  const watch = watchLiveness({ store, clusterId, storeMs, clock: new ManualClock(), signal: t.signal });
  assert.ok(Number((await watch.next()).value) < 10);
});
