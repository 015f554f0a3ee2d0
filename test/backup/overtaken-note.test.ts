import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { backUp, restore, Transfer } from '../../src/backup/index.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { nodeClient } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';

async function twoRuns(t: TestContext) {
  const cluster = await startCluster(t, memoryStore());
  const { node, nodeRequests: requests } = cluster.servers[0]!.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const store = memoryStore();
  const common = { topics: ['orders'], parallel: 1, clock: systemClock, signal: t.signal, transfer: new Transfer() };
  const save = () => backUp(connect, store, { ...common, groups: [], random: systemRandom });
  /** Pauses a run after it has written an object with `part` in its key, for `change` and another complete run. */
  const overtake = async (part: string, change: () => Promise<void>): Promise<void> => {
    const put = store.put.bind(store);
    let isOvertaken = false;
    store.put = async (...args) => {
      await put(...args);
      if (!args[0].includes(part)) return;
      store.put = put;
      await change();
      await save();
      isOvertaken = true;
    };
    await save().catch((error: unknown) => assert.match(String(error), /another backup/));
    assert.ok(isOvertaken);
  };
  const options = { ...common, as: 'copy', settings: {}, replicationFactor: -1, groups: false, onNote: () => {} };
  return { cluster, overtake, restoreCopy: () => restore(connect, store, options) };
}

test('an overtaken backup does not bring back a key that the later run knows to be deleted', async (t) => {
  const { cluster, overtake, restoreCopy } = await twoRuns(t);
  await done(cluster, 'topic create orders --partitions 2 --config cleanup.policy=compact,delete');
  for (const partition of [0, 0, 1]) await done(cluster, `produce orders --partition ${partition} --key a`, 'one\n');
  await overtake('/manifests/', async () => {
    await done(cluster, 'produce orders --partition 0 --key a --null none', 'none\n');
    await done(cluster, 'produce orders --partition 0 --key b', 'two\n');
    await done(cluster, 'topic delete-records orders --partitions 0 --before-offset 3 --yes');
    await done(cluster, 'topic delete-records orders --partitions 1 --before-offset 1 --yes');
  });

  assert.deepEqual((await restoreCopy()).failed, []);
  assert.equal(await done(cluster, 'consume copy'), 'two\n');
});

test('an overtaken backup does not hide a partition that the later run has saved', async (t) => {
  const { cluster, overtake, restoreCopy } = await twoRuns(t);
  await done(cluster, 'topic create orders --partitions 1');
  for (const value of ['one', 'two']) await done(cluster, 'produce orders', `${value}\n`);
  await overtake('topic.json', async () => {
    await done(cluster, 'topic delete-records orders --before-offset 1 --yes');
    await done(cluster, 'topic alter orders --partitions 2');
    await done(cluster, 'produce orders --partition 1', 'later\n');
  });

  const { topics } = await restoreCopy();
  assert.deepEqual(
    topics[0]?.partitions.map(({ addedRecords }) => addedRecords),
    [1, 1],
  );
});
