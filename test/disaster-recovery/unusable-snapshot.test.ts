import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findTieredTopics } from '../../src/disaster-recovery/index.ts';
import { memoryStore, ObjectStoreError } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { copiedTopic } from './copied-topic.ts';
import { keysOf, TIERED } from './disasters.ts';
import { done, startCluster } from './lab.ts';

test('the metadata of a source are read again if they were just replaced, and are refused if damaged', async (t) => {
  const store = memoryStore();
  const source = await startCluster(t, store);
  await done(source, `topic create orders --partitions 3 ${TIERED}`);
  await eventually(() => copiedTopic(store, 'orders'), 'the snapshot');
  await source.stop();
  const keys = await keysOf(store, /\/metadata\//);
  t.mock.method(store, 'get', () => Promise.reject(new ObjectStoreError('missing', 'It is gone.')), {
    times: keys.length,
  });
  assert.equal((await findTieredTopics(store)).find(({ topic }) => topic === 'orders')?.partitions, 3);

  // The intact snapshot stays as an older one.
  await store.put(
    keys.at(-1)!.replace(/\d+$/, (count) => String(Number(count) + 1).padStart(count.length, '0')),
    Buffer.from('garbage'),
  );
  await assert.rejects(findTieredTopics(store), /\/metadata\/.* cannot be used.*delete it/);
});
