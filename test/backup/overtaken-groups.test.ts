import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backUp, restore, Transfer } from '../../src/backup/index.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { nodeClient } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { committedOffset } from '../support/transactional-client.ts';

test('an overtaken backup does not set back the offsets that a later run has saved', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const { node, nodeRequests: requests } = cluster.servers[0]!.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const store = memoryStore();
  const common = { parallel: 1, clock: systemClock, signal: t.signal, transfer: new Transfer() };
  const save = (topics: string[]) =>
    backUp(connect, store, { ...common, topics, groups: ['billing'], random: systemRandom });
  const consumeOne = async (): Promise<void> => {
    await done(cluster, 'produce orders', 'x\n');
    await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
  };
  for (const topic of ['orders', 'slow']) await done(cluster, `topic create ${topic} --partitions 1`);
  await done(cluster, 'produce slow', 'x\n');
  await consumeOne();
  await consumeOne();
  const put = store.put.bind(store);
  store.put = async (...args) => {
    await put(...args);
    if (!/^topics\/slow\/.*\/manifests\//.test(args[0])) return;
    store.put = put;
    await consumeOne();
    await save(['orders']);
  };
  await save(['orders', 'slow']).catch((error: unknown) => assert.match(String(error), /another backup/));

  const options = { ...common, topics: ['orders'], as: 'copy', settings: {}, replicationFactor: -1 };
  const { topics } = await restore(connect, store, { ...options, groups: true, onNote: () => {} });
  assert.equal(topics[0]?.partitions[0]?.endOffset, 3);
  assert.equal(await committedOffset(Number(cluster.bootstrapServers.split(':')[1]), 'billing', 'copy'), 3);
});
