import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogId } from '../../src/log/index.ts';
import { buildBatch } from '../../src/protocol/index.ts';
import { NONE, ORDERS, TestCluster } from './support/cluster.ts';

const PARTITIONS = [ORDERS, { ...ORDERS, partition: 1 }];
const RECORDS = 100;
const MISSED = 10;
const RECORD_BYTES = 20_000;
const RESERVE_BYTES = 600_000;

async function write(cluster: TestCluster, id: LogId, count: number): Promise<void> {
  await cluster.until(() => cluster.leader(id) !== undefined);
  const node = cluster.leader(id)!;
  const options = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 12 } as const;
  for (let at = 0; at < count; at++) {
    const batch = buildBatch([{ key: Buffer.from(`${at}`), value: Buffer.alloc(RECORD_BYTES), timestamp: -1 }], {});
    const partition = cluster.partition(node, id)!;
    let errorCode: number | undefined;
    cluster.world.machine(node).run(() => {
      void partition.append(batch, options).then((result) => {
        errorCode = result.errorCode;
      });
    });
    await cluster.until(() => errorCode !== undefined);
    assert.equal(errorCode, NONE);
  }
}

test('a follower gets two snapshots that fit on its disk only one after the other', async () => {
  const cluster = new TestCluster(3, {
    nodes: [1, 2, 3],
    partitions: PARTITIONS,
    settings: { cleanupCompact: true, cleanupDelete: false, segmentBytesMax: 25_000, fileDeleteDelayMs: 0 },
    replication: { snapshotBytesPerSecondMax: 200_000 },
    commitsLogStart: () => true,
    tailBytesMax: 1 << 17,
    reserveBytes: RESERVE_BYTES,
  });
  for (const id of PARTITIONS) await write(cluster, id, RECORDS);
  await cluster.runFor(1_000);
  cluster.kill(3);
  for (const id of PARTITIONS) await write(cluster, id, MISSED);
  await cluster.runFor(1_000);
  for (const node of [1, 2]) void cluster.nodes.get(node)!.logs.runPeriodicTasks();
  const isCompacted = (id: LogId): boolean => [1, 2].every((node) => cluster.log(node, id).cleanOffset > RECORDS + 1);
  await cluster.until(() => PARTITIONS.every(isCompacted), 60_000, 'compaction');

  // Each snapshot frees as much as it takes when it replaces its log.
  const disk = cluster.world.disk(3);
  disk.capacityBytes = disk.usedBytes + RESERVE_BYTES / 2 + 1.5 * RECORDS * RECORD_BYTES;
  cluster.restart(3);
  const hasAll = (id: LogId): boolean => cluster.partition(3, id)?.status.highWatermark === RECORDS + MISSED;
  await cluster.until(() => PARTITIONS.every(hasAll), 60_000, 'the follower to catch up');
});
