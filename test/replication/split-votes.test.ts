import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ORDERS, TestCluster } from './support/cluster.ts';

test('busy followers whose pre-votes cross replace a dead leader in one term', async () => {
  const partitions = Array.from({ length: 20 }, (_, partition) => ({ ...ORDERS, partition }));
  const cluster = new TestCluster(1, { nodes: [1, 2, 3], partitions });
  const terms = () => partitions.map((id) => cluster.partition(cluster.leader(id)!, id)!.status.leaderEpoch);
  await cluster.until(() => partitions.every((id) => cluster.leader(id) === 1));
  await cluster.runFor(300);
  const expected = terms().map((term) => term + 1);
  // Slower than the delay between the campaigns of the two replicas.
  for (const node of [2, 3]) {
    cluster.world.machine(node).slownessUs = 100_000;
    cluster.world.slowDisk(node, 30_000);
  }
  cluster.kill(1);
  await cluster.until(() => partitions.every((id) => cluster.leader(id) !== undefined));
  assert.deepEqual(terms(), expected);
});
