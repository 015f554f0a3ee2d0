import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { backUp, restore, Transfer } from '../../src/backup/index.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { nodeClient } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';

/** A topic whose first record is saved. */
async function savedTopic(t: TestContext, policy: string) {
  const cluster = await startCluster(t, memoryStore());
  const { node, nodeRequests: requests } = cluster.servers[0]!.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const store = memoryStore();
  const common = { topics: ['orders'], parallel: 1, clock: systemClock, signal: t.signal, transfer: new Transfer() };
  const save = () => backUp(connect, store, { ...common, groups: [], random: systemRandom });
  const saveWhileDeleting = (offset: number) => {
    const put = store.put.bind(store);
    // The note is written when the starts are known, and before any record is read.
    store.put = async (...args) => {
      store.put = put;
      await done(cluster, `topic delete-records orders --before-offset ${offset} --yes`);
      return put(...args);
    };
    return save();
  };
  const options = { ...common, as: 'copy', settings: {}, replicationFactor: -1, groups: false, onNote: () => {} };
  await done(cluster, `topic create orders --partitions 1 --config cleanup.policy=${policy}`);
  await done(cluster, 'produce orders --key a', 'one\n');
  await save();
  return { cluster, saveWhileDeleting, restoreCopy: () => restore(connect, store, options) };
}

test('a key stays deleted if its tombstone is deleted during a backup', async (t) => {
  const { cluster, saveWhileDeleting, restoreCopy } = await savedTopic(t, 'compact,delete');
  await done(cluster, 'produce orders --key a --null none', 'none\n');
  await done(cluster, 'produce orders --key b', 'two\n');
  await saveWhileDeleting(2);

  assert.deepEqual((await restoreCopy()).failed, []);
  assert.equal(await done(cluster, 'consume copy'), 'two\n');
});

test('a backup reports the offsets that were deleted before it and during it', async (t) => {
  const { cluster, saveWhileDeleting } = await savedTopic(t, 'delete');
  for (const value of ['two', 'three', 'four']) await done(cluster, 'produce orders', `${value}\n`);
  await done(cluster, 'topic delete-records orders --before-offset 2 --yes');

  const { missing } = (await saveWhileDeleting(3)).topics[0]!.partitions[0]!;
  assert.deepEqual([missing[0]![0], missing.at(-1)![1]], [1, 2]);
});
