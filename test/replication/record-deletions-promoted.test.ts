import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NONE, ORDERS, TestCluster } from './support/cluster.ts';

async function deleteBefore(cluster: TestCluster, offset: number): Promise<number | string> {
  let outcome: number | string | undefined;
  cluster.world.machine(1).run(async () => {
    outcome = await cluster.partition(1)!.deleteRecordsBefore(offset).catch(String);
  });
  await cluster.until(() => outcome !== undefined);
  return outcome!;
}

test('a deletion by calls can be repeated after an informed learner has become a voter', async () => {
  const cluster = new TestCluster(6, { nodes: [1, 2], replicas: [1] });
  await cluster.until(() => cluster.leader() === 1 && cluster.nodes.size === 2);
  for (let at = 0; at < 10; at++) assert.equal((await cluster.append([`${at}`])).errorCode, NONE);
  const learning = { voters: [1], learners: [2], replicationFactor: 1 };
  cluster.nodes.get(1)!.replicas.setTarget(ORDERS.topic, ORDERS.partition, learning);
  cluster.target = [1, 2];
  cluster.join(2);
  await cluster.until(() => cluster.partition(2)?.status.highWatermark === 10, 10_000, 'the learner to catch up');
  await cluster.runFor(1_000);
  assert.equal(await deleteBefore(cluster, 5), 5);
  assert.equal(cluster.log(2).logStartOffset, 5);

  cluster.setTarget([1, 2]);
  await cluster.until(() => cluster.partition(1)!.status.isr.length === 2, 10_000, 'it to vote');
  await cluster.runFor(5_000);
  assert.equal(await deleteBefore(cluster, 5), 5);
});
