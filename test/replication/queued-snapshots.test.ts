import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogId } from '../../src/log/index.ts';
import { buildBatch } from '../../src/protocol/index.ts';
import { ORDERS, TestCluster } from './support/cluster.ts';

/** A node fetches four snapshots for moves at a time. */
const RUNNING = [1, 2, 3, 4].map((partition) => ({ ...ORDERS, partition }));
const ALL = [...RUNNING, ORDERS];
const KEYS = 10;

async function writeAllKeys(cluster: TestCluster, id: LogId): Promise<void> {
  await cluster.until(() => cluster.leader(id) === 1);
  const partition = cluster.partition(1, id)!;
  const end = partition.status.highWatermark + KEYS;
  const options = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 12 } as const;
  cluster.world.machine(1).run(() => {
    for (let at = 0; at < KEYS; at++) {
      const record = { key: Buffer.from(`${at}`), value: Buffer.alloc(10_000), timestamp: -1 };
      void partition.append(buildBatch([record], {}), options);
    }
  });
  await cluster.until(() => partition.status.highWatermark === end);
}

test('a partition is compacted while its move waits for other moves, and is copied after them', async () => {
  const cluster = new TestCluster(3, {
    nodes: [1, 2],
    replicas: [1],
    partitions: ALL,
    settings: { cleanupCompact: true, cleanupDelete: false, segmentBytesMax: 25_000 },
    commitsLogStart: () => true,
    tailBytesMax: 1 << 15,
  });
  const isCompacted = (id: LogId): boolean => cluster.log(1, id).cleanOffset > cluster.log(1, id).logEndOffset - KEYS;
  for (const id of [...ALL, ...ALL]) await writeAllKeys(cluster, id);
  await cluster.until(() => ALL.every(isCompacted), 60_000, 'compaction');

  const { replicas } = cluster.nodes.get(2)!;
  replicas.throttle(() => [{ key: 'follower', bytesPerSecond: 1_000 }]);
  cluster.target = [1, 2];
  for (const id of ALL) {
    const target = { voters: [1, 2], learners: [], replicationFactor: 2 };
    cluster.nodes.get(1)!.replicas.setTarget(id.topic, id.partition, target);
    cluster.join(2, id);
    await cluster.runFor(1_000);
  }
  for (let round = 0; round < 2; round++) await writeAllKeys(cluster, ORDERS);
  await cluster.until(() => isCompacted(ORDERS), 120_000, 'compaction during the wait');
  assert.equal(cluster.log(2).logEndOffset, 0, 'the move still waits');

  replicas.throttle(() => []);
  await cluster.until(() => cluster.partition(2)!.status.highWatermark === 4 * KEYS, 60_000, 'the move');
});
