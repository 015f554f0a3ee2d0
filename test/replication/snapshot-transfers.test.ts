import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Disk, LogId } from '../../src/log/index.ts';
import { buildBatch } from '../../src/protocol/index.ts';
import { overridden } from '../log/overridden.ts';
import { batchOf, NONE, ORDERS, TestCluster } from './support/cluster.ts';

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

const NODES = [1, 2, 3];
/** More than the snapshots that a node offers in all. */
const MOVED = Array.from({ length: 70 }, (_, at) => ({ ...ORDERS, partition: at + 1 }));

/** Writes two segments on node 1 and deletes the first, so that an empty replica needs a snapshot. */
async function fill(cluster: TestCluster, ids: readonly LogId[]): Promise<void> {
  await cluster.until(() => ids.every((id) => cluster.leader(id) === 1));
  const logs = ids.map((id) => cluster.log(1, id));
  const options = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 12 } as const;
  for (const end of [1, 2]) {
    cluster.world.machine(1).run(() => {
      for (const id of ids) void cluster.partition(1, id)!.append(batchOf(['x'.repeat(10_000)]), options);
    });
    await cluster.until(() => logs.every((log) => log.highWatermark === end));
    for (const log of logs) void log.closeSegment();
    await cluster.until(() => logs.every((log) => log.flushedOffset === end));
  }
  for (const log of logs) void log.deleteRecordsBefore(1);
  await cluster.until(() => logs.every((log) => log.firstIndex > 2));
}

test('a voter gets its snapshot while many moves wait for theirs', async () => {
  const cluster = new TestCluster(1, { nodes: NODES, partitions: [], commitsLogStart: () => true });
  await cluster.until(() => NODES.every((node) => cluster.nodes.get(node)?.isReady === true));
  cluster.target = [1];
  for (const id of MOVED) cluster.join(1, id, [1]);
  await fill(cluster, MOVED);
  cluster.target = NODES;
  for (const node of NODES) cluster.join(node, ORDERS, NODES);
  await cluster.runFor(2_000);
  cluster.kill(3);
  await fill(cluster, [ORDERS]);
  cluster.restart(3);
  await cluster.until(() => cluster.nodes.get(3)?.isReady === true);

  cluster.nodes.get(3)!.replicas.throttle(() => [{ key: 'follower', bytesPerSecond: 100 }]);
  cluster.target = [1, 3];
  for (const id of MOVED) {
    const target = { voters: [1, 3], learners: [], replicationFactor: 2 };
    cluster.nodes.get(1)!.replicas.setTarget(id.topic, id.partition, target);
    cluster.join(3, id);
  }
  await cluster.runFor(3_000);
  cluster.target = NODES;
  cluster.join(3);
  cluster.kill(2);
  await cluster.until(() => cluster.partition(3)?.status.highWatermark === 2, 60_000, 'the voter');
  await cluster.runFor(1_000);
  assert.equal((await cluster.append(['next'])).errorCode, NONE);
});

const SYNC_MS = 12_000;

test('a snapshot arrives although the sync of a received segment takes longer than the leader waits', async () => {
  const settings = { retentionMs: -1, segmentBytesMax: 50_000, fileDeleteDelayMs: 0 };
  const cluster = new TestCluster(3, {
    nodes: [1, 2, 3],
    settings,
    commitsLogStart: () => true,
    tailBytesMax: 1 << 14,
  });
  await cluster.until(() => cluster.leader() === 1);
  await cluster.append(['first']);
  cluster.kill(3);
  for (let at = 0; at < 10; at++) await cluster.append(['z'.repeat(20_000)]);
  cluster.world.machine(1).run(() => void cluster.partition(1)!.deleteRecordsBefore(6));
  await cluster.runFor(3_000);
  void cluster.nodes.get(1)!.logs.runPeriodicTasks();
  await cluster.until(() => cluster.log(1).firstIndex > 6);

  const disk = cluster.world.disk(3);
  const mount = disk.mount.bind(disk);
  disk.mount = () => {
    const mounted = mount();
    const open: Disk['open'] = async (path, options) => {
      const file = await mounted.open(path, options);
      if (!/\.log\.\d+\.received$/.test(path)) return file;
      const sync = async (): Promise<void> => {
        await new Promise<void>((resolve) => cluster.world.machine(3).clock.setTimer(SYNC_MS, resolve));
        await file.sync();
      };
      return overridden(file, { sync });
    };
    return overridden(mounted, { open });
  };
  cluster.restart(3);
  await cluster.until(() => cluster.nodes.get(3)?.isReady === true);
  for (let seconds = 0; seconds < 600 && cluster.log(3).logEndOffset < 11; seconds++) await cluster.runFor(1_000);
  assert.equal(cluster.log(3).logEndOffset, 11);
});
