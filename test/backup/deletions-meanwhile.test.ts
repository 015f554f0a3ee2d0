import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { backUp, Transfer, verifyBackup } from '../../src/backup/index.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { nodeClient } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';

/** Two topics, of which `busy` is saved first. */
async function twoTopics(t: TestContext) {
  const cluster = await startCluster(t, memoryStore());
  const { node, nodeRequests: requests } = cluster.servers[0]!.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  for (const topic of ['busy', 'orders']) await done(cluster, `topic create ${topic} --partitions 1`);
  for (const topic of ['busy', 'busy', 'orders']) await done(cluster, `produce ${topic}`, 'one\n');
  const store = memoryStore();
  const common = { topics: null, parallel: 1, signal: t.signal, transfer: new Transfer() };
  const save = () => backUp(connect, store, { ...common, groups: [], clock: systemClock, random: systemRandom });
  const verified = async () => (await verifyBackup(store, common)).find(({ topic }) => topic === 'orders')?.records;
  return { cluster, store, save, verified };
}

test('records that are deleted while their partition waits for its turn do not end a backup', async (t) => {
  const { cluster, store, save, verified } = await twoTopics(t);
  const put = store.put.bind(store);
  // The first note is written when the starts are known, and before any record is read.
  store.put = async (...args) => {
    store.put = put;
    await done(cluster, 'topic delete-records busy --before-offset 1 --yes');
    return put(...args);
  };
  const { topics } = await save();
  assert.equal(topics.find(({ topic }) => topic === 'busy')!.partitions[0]!.addedRecords, 1);
  assert.equal(await verified(), 1);
});

test('a topic that was deleted before its first backup was complete does not prevent checks', async (t) => {
  const { cluster, store, save, verified } = await twoTopics(t);
  const upload = store.upload.bind(store);
  store.upload = () => Promise.reject(new Error('interrupted'));
  await assert.rejects(save(), /interrupted/);
  store.upload = upload;

  await done(cluster, 'topic delete busy');
  await save();
  assert.equal(await verified(), 1);
});
