import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { backUp, Transfer } from '../../src/backup/index.ts';
import { manifestKeys } from '../../src/backup/manifests.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { nodeClient } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';

async function setUp(t: TestContext) {
  const cluster = await startCluster(t, memoryStore());
  const { node, nodeRequests: requests } = cluster.servers[0]!.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const store = memoryStore();
  const common = { topics: ['orders'], parallel: 1, clock: systemClock, signal: t.signal, transfer: new Transfer() };
  await done(cluster, 'topic create orders --partitions 1');
  await done(cluster, 'produce orders', 'one\n');
  /** Runs `action` before the next write of an object with `part` in its key. */
  const beforePut = (part: string, action: () => Promise<unknown>): void => {
    const put = store.put.bind(store);
    store.put = async (...args) => {
      if (args[0].includes(part)) {
        store.put = put;
        await action();
      }
      await put(...args);
    };
  };
  return {
    cluster,
    store,
    beforePut,
    save: () => backUp(connect, store, { ...common, groups: [], random: systemRandom }),
  };
}

test('a backup fails if an earlier run has replaced its note', async (t) => {
  const { cluster, beforePut, save } = await setUp(t);
  const [isPaused, mayWrite] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  beforePut('topic.json', () => {
    isPaused.resolve();
    return mayWrite.promise;
  });
  const earlier = save();
  await isPaused.promise;
  await done(cluster, 'topic alter orders --partitions 2');
  await done(cluster, 'produce orders --partition 1', 'later\n');
  beforePut('/1/manifests/', () => {
    mayWrite.resolve();
    return earlier.catch(() => {});
  });

  await assert.rejects(save(), /another backup has written orders/);
});

test('of two backups that write the manifest of a partition at the same moment, one fails', async (t) => {
  const { store, beforePut, save } = await setUp(t);
  let other: Awaited<ReturnType<typeof save>> | undefined;
  beforePut('/manifests/', async () => {
    other = await save();
  });

  await assert.rejects(save(), /another backup has written orders-0/);
  assert.equal((await manifestKeys(store, { ...other!.topics[0]!, partition: 0 })).length, 1);
});
