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

test('the only replica that reaches a majority does not keep withdrawing for the others', async () => {
  for (let seed = 1; seed <= 8; seed++) {
    const cluster = new TestCluster(seed, { nodes: [1, 2, 3, 4, 5], replicas: [5, 1, 2, 3, 4] });
    await cluster.until(() => cluster.leader() === 5);
    await cluster.runFor(300);
    for (const from of [1, 2, 3]) for (const to of [1, 2, 3]) if (from !== to) cluster.world.network.shut(from, to);
    for (const node of [1, 2, 3, 4]) cluster.world.machine(node).slownessUs = 300_000;
    cluster.kill(5);
    await cluster.until(() => cluster.leader() === 4, 4_000, `a leader with seed ${seed}`);
  }
});
