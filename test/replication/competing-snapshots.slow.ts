import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogId } from '../../src/log/index.ts';
import { buildBatch } from '../../src/protocol/index.ts';
import { NONE, ORDERS, TestCluster } from './support/cluster.ts';

const OTHER = { ...ORDERS, partition: 1 };
const NODES = [1, 2, 3];
const RECORDS = 100;
const MOVED = 90;
const MISSED = 10;
const RECORD_BYTES = 20_000;
const RESERVE_BYTES = 1_000_000;

async function write(cluster: TestCluster, id: LogId, count: number): Promise<void> {
  await cluster.until(() => cluster.leader(id) !== undefined);
  const node = cluster.leader(id)!;
  const options = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 12 } as const;
  for (let at = 0; at < count; at++) {
    const record = { key: Buffer.from(`${at}`), value: Buffer.alloc(RECORD_BYTES), timestamp: -1 };
    const partition = cluster.partition(node, id)!;
    let errorCode: number | undefined;
    cluster.world.machine(node).run(() => {
      void partition.append(buildBatch([record], {}), options).then((result) => {
        errorCode = result.errorCode;
      });
    });
    await cluster.until(() => errorCode !== undefined);
    assert.equal(errorCode, NONE);
  }
}

function newCluster(): TestCluster {
  return new TestCluster(3, {
    nodes: NODES,
    partitions: [],
    settings: { cleanupCompact: true, cleanupDelete: false, segmentBytesMax: 25_000, fileDeleteDelayMs: 0 },
    replication: { snapshotBytesPerSecondMax: 200_000, moveBytesPerSecondMax: 200_000 },
    commitsLogStart: () => true,
    tailBytesMax: 1 << 17,
    reserveBytes: RESERVE_BYTES,
  });
}

async function create(cluster: TestCluster, id: LogId, voters: readonly number[], count: number): Promise<void> {
  await cluster.until(() => NODES.every((node) => cluster.nodes.get(node)?.isReady === true));
  cluster.target = voters;
  for (const node of voters) cluster.join(node, id, voters);
  await write(cluster, id, count);
  await cluster.runFor(1_000);
  cluster.target = NODES;
}

/** Compacts both partitions on nodes 1 and 2, and leaves node 3 room for either snapshot, but not for both. */
async function compact(cluster: TestCluster, otherTo: number): Promise<void> {
  for (const node of [1, 2]) void cluster.nodes.get(node)!.logs.runPeriodicTasks();
  const isCompacted = (id: LogId, to: number): boolean =>
    [1, 2].every((node) => cluster.log(node, id).cleanOffset > to);
  await cluster.until(() => isCompacted(ORDERS, MOVED / 2) && isCompacted(OTHER, otherTo), 60_000, 'compaction');
  const disk = cluster.world.disk(3);
  disk.capacityBytes = disk.usedBytes + RESERVE_BYTES / 2 + 1.6 * RECORDS * RECORD_BYTES;
}

async function beginMove(cluster: TestCluster, id: LogId): Promise<void> {
  const target = { voters: NODES, learners: [], replicationFactor: NODES.length };
  for (const node of [1, 2]) cluster.nodes.get(node)!.replicas.setTarget(id.topic, id.partition, target);
  cluster.join(3, id);
  const disk = cluster.world.disk(3);
  await cluster.until(() => disk.paths().some((path) => path.endsWith('.received')), 30_000, 'a copy to begin');
}

test("a move leaves a voter the room for its snapshot, also if it began before the voter's", async () => {
  const cluster = newCluster();
  await create(cluster, ORDERS, [1, 2], MOVED);
  await create(cluster, OTHER, NODES, RECORDS);
  cluster.kill(3);
  await write(cluster, OTHER, MISSED);
  await cluster.runFor(1_000);
  await compact(cluster, RECORDS + 1);
  cluster.restart(3);
  await cluster.until(() => cluster.nodes.get(3)?.isReady === true);

  await beginMove(cluster, ORDERS);
  cluster.join(3, OTHER);
  // One copy takes ten seconds.
  await cluster.until(
    () => cluster.partition(3, OTHER)?.status.highWatermark === RECORDS + MISSED,
    15_000,
    'the voter',
  );
  await cluster.until(() => cluster.partition(3)?.status.highWatermark === MOVED, 90_000, 'the move');
});

test('a repair that does not fit beside a throttled move is copied or refused without waiting for it', async () => {
  const cluster = newCluster();
  await create(cluster, ORDERS, [1, 2], MOVED);
  await create(cluster, OTHER, [1, 2], RECORDS);
  await compact(cluster, RECORDS / 2);
  await cluster.runFor(2_000);
  const slow = [{ key: 'follower', bytesPerSecond: 10_000 }];
  cluster.nodes.get(3)!.replicas.throttle(({ partition }) => (partition === ORDERS.partition ? slow : []));

  await beginMove(cluster, ORDERS);
  await beginMove(cluster, OTHER);
  const hasEnded = (): boolean => {
    const partition = cluster.partition(3, OTHER);
    return partition?.status.highWatermark === RECORDS || partition?.lacksRoomForCopy === true;
  };
  await cluster.until(hasEnded, 60_000, 'the repair to be copied or refused');
});

test('a follower gets two snapshots that fit on its disk only one after the other', async () => {
  const partitions = [ORDERS, OTHER];
  const reserveBytes = 600_000;
  const cluster = new TestCluster(3, {
    nodes: [1, 2, 3],
    partitions,
    settings: { cleanupCompact: true, cleanupDelete: false, segmentBytesMax: 25_000, fileDeleteDelayMs: 0 },
    replication: { snapshotBytesPerSecondMax: 200_000 },
    commitsLogStart: () => true,
    tailBytesMax: 1 << 17,
    reserveBytes,
  });
  for (const id of partitions) await write(cluster, id, RECORDS);
  await cluster.runFor(1_000);
  cluster.kill(3);
  for (const id of partitions) await write(cluster, id, MISSED);
  await cluster.runFor(1_000);
  for (const node of [1, 2]) void cluster.nodes.get(node)!.logs.runPeriodicTasks();
  const isCompacted = (id: LogId): boolean => [1, 2].every((node) => cluster.log(node, id).cleanOffset > RECORDS + 1);
  await cluster.until(() => partitions.every(isCompacted), 60_000, 'compaction');

  // Each snapshot frees as much as it takes when it replaces its log.
  const disk = cluster.world.disk(3);
  disk.capacityBytes = disk.usedBytes + reserveBytes / 2 + 1.5 * RECORDS * RECORD_BYTES;
  cluster.restart(3);
  const hasAll = (id: LogId): boolean => cluster.partition(3, id)?.status.highWatermark === RECORDS + MISSED;
  await cluster.until(() => partitions.every(hasAll), 60_000, 'the follower to catch up');
});
