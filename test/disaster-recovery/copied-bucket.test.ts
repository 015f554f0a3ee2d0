import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findTieredTopics } from '../../src/disaster-recovery/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { keysOf } from './disasters.ts';
import { done, startCluster } from './lab.ts';

test('the settings of a restored cluster replace the earlier ones, in whatever order a bucket was copied', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, 'topic create orders --partitions 1 --config cleanup.policy=compact');
  await lost.stop();
  const restored = await startCluster(t, store);
  await done(restored, 'cluster restore');
  await done(restored, 'config set topic:orders cleanup.policy=delete');
  await restored.stop();
  const keys = await keysOf(store, /./);
  for (const order of [keys, keys.toReversed()]) {
    const clock = new ManualClock(0);
    const copy = memoryStore(clock);
    for (const key of order) {
      clock.advance(1);
      await copy.put(key, await store.get(key));
    }
    assert.equal((await findTieredTopics(copy))[0]!.configs['cleanup.policy'], 'delete');
  }
});
