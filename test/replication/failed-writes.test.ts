import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import type { AppendResult } from '../../src/replication/index.ts';
import { batchOf, NONE, ORDERS, SETTINGS, TestCluster } from './support/cluster.ts';

const RESTORED = { ...ORDERS, topic: 'restored', topicId: 'AAAAAAAAAAAAAAAAAAAAAw' };

test('a sole replica that continues another log leads with a later epoch, although its first write failed', async () => {
  const cluster = new TestCluster(1, { nodes: [1] });
  await cluster.until(() => cluster.leader() === 1);
  await cluster.runFor(1_000);
  const disk = cluster.world.disk(1);
  disk.refusesWrites = true;
  const epochs = [[7, 50] as const];
  const firstHead = { startOffset: 50, endOffset: 50, sizeBytes: 0, manifest: '', epochs, beginAt: 50 };
  const { replicas } = cluster.nodes.get(1)!;
  const open = (): void => {
    cluster.world.machine(1).run(() => {
      void replicas.open(RESTORED, SETTINGS, [1], [1], { firstHead }).catch(() => undefined);
    });
  };
  open();
  await cluster.runFor(500);
  disk.refusesWrites = false;
  // As the cluster does if opening fails.
  open();
  await cluster.until(() => cluster.leader(RESTORED) === 1, 5_000, 'a leader');
  await cluster.runFor(1_000);
  assert.ok(cluster.partition(1, RESTORED)!.status.leaderEpoch > 7);
});

test('a record that is acknowledged from memory with acks=1 stays, if an earlier write fails in the same turn', async () => {
  const writeCaching = { flushMs: 200, flushBytes: 1 << 20, flushRecords: 1_000 };
  const cluster = new TestCluster(5, { nodes: [1], settings: { writeCaching }, walBytesMax: 8 << 16 });
  await cluster.until(() => cluster.leader() === 1);
  await cluster.runFor(1_000);
  for (const value of ['a', 'b']) assert.equal((await cluster.append([value])).errorCode, NONE);

  // A request is read just before the failure is reported.
  const { entryLog } = cluster.log(1) as UnifiedLog;
  const onItemsFailed = entryLog.onItemsFailed.bind(entryLog);
  let late: Promise<AppendResult> | undefined;
  entryLog.onItemsFailed = (items, error) => {
    const options = { acks: 1, origin: 'client', timeoutMs: 1_000, apiVersion: 12 } as const;
    late ??= cluster.partition(1)!.append(batchOf(['late']), options);
    onItemsFailed(items, error);
  };
  const disk = cluster.world.disk(1);
  disk.capacityBytes = disk.usedBytes;
  for (let at = 0; late === undefined; at++) {
    assert.ok(at < 400, 'the disk never was full');
    await cluster.append(['x'.repeat(20_000)]);
  }
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  await cluster.runFor(3_000);

  const isAcknowledged = (await late).errorCode === NONE;
  assert.ok(!isAcknowledged || (await cluster.values(1)).includes('late'), 'an acknowledged record is gone');
});
