import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backUp, restore, Transfer } from '../../src/backup/index.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { nodeClient } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';

test('a backup that is overtaken before its first write does not hide a partition of the later run', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const { node, nodeRequests: requests } = cluster.servers[0]!.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const store = memoryStore();
  const common = { topics: ['orders'], parallel: 1, clock: systemClock, signal: t.signal, transfer: new Transfer() };
  const save = () => backUp(connect, store, { ...common, groups: [], random: systemRandom });
  await done(cluster, 'topic create orders --partitions 1');
  await done(cluster, 'produce orders', 'one\n');
  const list = store.list.bind(store);
  store.list = async function* (...args) {
    store.list = list;
    await done(cluster, 'topic alter orders --partitions 2');
    await done(cluster, 'produce orders --partition 1', 'later\n');
    await save();
    yield* list(...args);
  };
  await save().catch((error: unknown) => assert.match(String(error), /another backup/));

  const options = { ...common, as: 'copy', settings: {}, replicationFactor: -1, groups: false, onNote: () => {} };
  const { topics } = await restore(connect, store, options);
  assert.deepEqual(
    topics[0]?.partitions.map(({ addedRecords }) => addedRecords),
    [1, 1],
  );
});
