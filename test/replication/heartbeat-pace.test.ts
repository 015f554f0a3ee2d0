import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ORDERS, TestCluster } from './support/cluster.ts';

const PARTITIONS = Array.from({ length: 250 }, (_, partition) => ({ ...ORDERS, partition }));

async function ledByNode1(): Promise<TestCluster> {
  const cluster = new TestCluster(1, { nodes: [1, 2, 3], partitions: PARTITIONS });
  await cluster.runFor(8_000);
  assert.ok(PARTITIONS.every((id) => cluster.leader(id) === 1));
  return cluster;
}

/** Keeps all groups awake. Returns the heartbeats that a follower got in each group and second. */
async function heartbeats(cluster: TestCluster, seconds: number): Promise<number> {
  const counters = cluster.nodes.get(2)!.transport.metrics.counters('heartbeat');
  const before = counters.received;
  for (let ms = 0; ms < 1_000 * seconds; ms += 50) {
    for (const { group } of cluster.nodes.get(1)!.replicas.all()) group.wake();
    await cluster.runFor(50);
  }
  return Math.round((counters.received - before) / PARTITIONS.length / seconds);
}

test('hundreds of active groups send fewer heartbeats, without elections, and fail over without waiting for ticks', async () => {
  const cluster = await ledByNode1();
  assert.equal(await heartbeats(cluster, 6), 1);
  for (const { metrics } of cluster.nodes.get(2)!.replicas.all()) assert.equal(metrics.electionTimeouts, 0);
  cluster.isolate(1);
  await cluster.runFor(2_800);
  assert.ok(PARTITIONS.every((id) => cluster.leader(id)! > 1));
  await cluster.runFor(1_500);
  assert.ok(PARTITIONS.every((id) => !cluster.partition(1, id)!.status.isLeader));
});

test('a group with a member of release 0.5 sends a heartbeat in every tick', async () => {
  const cluster = await ledByNode1();
  cluster.nodes.get(3)!.transport.announce(() => undefined as never);
  await cluster.runFor(500);
  assert.ok((await heartbeats(cluster, 1)) >= 10);
});
