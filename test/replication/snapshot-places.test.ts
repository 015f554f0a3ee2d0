import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogId } from '../../src/log/index.ts';
import { batchOf, NONE, ORDERS, TestCluster } from './support/cluster.ts';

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
