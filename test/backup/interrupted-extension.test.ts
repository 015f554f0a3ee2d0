import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backUp, restore, Transfer } from '../../src/backup/index.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { nodeClient } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { eventually } from '../support/patience.ts';

test('a backup that is interrupted before it has the new value of a compacted key is not complete', async (t) => {
  const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
  const cluster = await startCluster(t, memoryStore(), { settings });
  const server = cluster.servers[0]!;
  await done(cluster, 'topic create table --config cleanup.policy=compact --config max.compaction.lag.ms=20');
  await done(cluster, 'produce table --key changed', 'old\n');
  await done(cluster, 'produce table --key kept', 'value\n');
  const isCompacted = async (): Promise<boolean> => {
    const read = await server.partitions.get('table', 0)!.read(0, 1, true, false);
    const baseOffset = batchHeader.baseOffset(Buffer.concat(read.buffers), 0);
    read.release();
    return baseOffset > 0;
  };
  const [store, transfer, abort] = [memoryStore(), new Transfer(), new AbortController()];
  const put = store.put.bind(store);
  // The note is written when the end is known, and before any record is read.
  store.put = async (...args) => {
    store.put = put;
    await done(cluster, 'produce table --key changed', 'new\n');
    await eventually(isCompacted, 'the removal of the old value');
    // The total grows when the second pass begins.
    transfer.expect = () => abort.abort(new Error('interrupted'));
    return put(...args);
  };
  const { node, nodeRequests: requests } = server.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const common = { parallel: 1, clock: systemClock, topics: ['table'] };
  await assert.rejects(
    backUp(connect, store, { ...common, groups: [], random: systemRandom, signal: abort.signal, transfer }),
    /interrupted/,
  );

  const options = { ...common, as: 'copy', settings: {}, replicationFactor: -1, groups: false, onNote: () => {} };
  const { failed } = await restore(connect, store, { ...options, signal: t.signal, transfer: new Transfer() });
  assert.deepEqual(
    failed.map(({ error }) => /did not finish|was interrupted/.test(error)),
    [true],
  );
});
