import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backUp, restore, Transfer } from '../../src/backup/index.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { nodeClient } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { eventually } from '../support/patience.ts';
import { TransactionalClient } from '../support/transactional-client.ts';

test('a key that is written and compacted during a backup is not left out', async (t) => {
  const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
  const cluster = await startCluster(t, memoryStore(), { settings });
  const server = cluster.servers[0]!;
  await done(cluster, 'topic create table --config cleanup.policy=compact --config max.compaction.lag.ms=20');
  await done(cluster, 'topic create other');
  await done(cluster, 'produce table --key changed', 'old\n');
  await done(cluster, 'produce table --key kept', 'value\n');
  const producer = await TransactionalClient.start(Number(cluster.bootstrapServers.split(':')[1]), 'id', 2);
  t.after(() => producer.close());
  const isCompacted = async (): Promise<boolean> => {
    const read = await server.partitions.get('table', 0)!.read(0, 1, true, false);
    const baseOffset = batchHeader.baseOffset(Buffer.concat(read.buffers), 0);
    read.release();
    return baseOffset > 0;
  };
  const store = memoryStore();
  const put = store.put.bind(store);
  // The first note is written when the ends are known, and before any record is read.
  store.put = async (...args) => {
    store.put = put;
    await producer.produce('table', 0, 'new', { key: 'changed' });
    await producer.produce('other', 0, 'new');
    await producer.end(true);
    await eventually(isCompacted, 'the removal of the old value');
    return put(...args);
  };
  const { node, nodeRequests: requests } = server.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const common = { parallel: 1, clock: systemClock, signal: t.signal, transfer: new Transfer() };
  await backUp(connect, store, { ...common, topics: ['table', 'other'], groups: [], random: systemRandom });

  await done(cluster, 'topic delete table other');
  const options = { ...common, topics: null, settings: {}, replicationFactor: -1, groups: false, onNote: () => {} };
  const { transactions, failed } = await restore(connect, store, options);
  assert.deepEqual(failed, []);
  assert.equal(await done(cluster, 'consume table --format %k=%v,'), 'kept=value,changed=new,');
  assert.deepEqual(
    transactions.map(({ topic, state }) => [topic, state]),
    [['table', 'split']],
  );
});
