import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { eventually } from '../support/patience.ts';
import { runInProcess } from '../support/run-command.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { done, startCluster } from './lab.ts';

test('a transaction that was open at the point is aborted, also if the store lacks its marker', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const settings = '--config remote.storage.enable=true --config remote.copy.interval.ms=-1';
  await done(cluster, `topic create orders --partitions 1 ${settings}`);
  const producer = await TransactionalClient.start(Number(cluster.bootstrapServers.split(':')[1]), 'writer', 2);
  t.after(() => producer.close());
  await eventually(async () => (await producer.produce('orders', 0, 'late')) === ErrorCode.NONE, 'the record');
  const partition = cluster.servers[0]!.partitions.get('orders', 0) as RaftPartition;
  await partition.closeSegment();
  const pointMs = Date.now() + 1;
  await eventually(() => Date.now() > pointMs, 'the point');
  assert.equal(await producer.end(true), ErrorCode.NONE);
  await eventually(() => partition.status.remoteHead?.endOffset === 1, 'the copy');

  const restore = ['topic', 'restore', 'orders', '--as', 'copy', '--to', String(pointMs), ...cluster.options];
  const { code, stderr } = await runInProcess(restore, {});
  assert.equal(code, 0, stderr);
  const copy = cluster.servers[0]!.partitions.get('copy', 0) as RaftPartition;
  await eventually(() => copy.status.highWatermark === 2, 'the marker');
  assert.equal((await copy.log.abortedTransactions(0, 2)).length, 1);
});
