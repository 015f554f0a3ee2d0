import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backUp, restore, Transfer } from '../../src/backup/index.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { nodeClient } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';

test('a backup is restored although its last run did not reach a new partition', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const { node, nodeRequests: requests } = cluster.servers[0]!.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const [store, abort] = [memoryStore(), new AbortController()];
  const common = { parallel: 1, clock: systemClock, topics: ['orders'], transfer: new Transfer() };
  const save = () => backUp(connect, store, { ...common, groups: [], random: systemRandom, signal: abort.signal });
  await done(cluster, 'topic create orders --partitions 1');
  await done(cluster, 'produce orders', 'saved\n');
  await save();

  await done(cluster, 'topic alter orders --partitions 2');
  await done(cluster, 'produce orders --partition 1', 'later\n');
  const put = store.put.bind(store);
  // The note is written before any record is read.
  store.put = async (...args) => {
    await put(...args);
    abort.abort(new Error('interrupted'));
  };
  await assert.rejects(save(), /interrupted/);

  const options = { ...common, as: 'copy', settings: {}, replicationFactor: -1, groups: false, onNote: () => {} };
  const { topics, failed } = await restore(connect, store, { ...options, signal: t.signal });
  assert.deepEqual(
    topics[0]?.partitions.map(({ addedRecords }) => addedRecords),
    [1],
  );
  assert.match(failed[0]!.error, /did not finish/);
});
