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

test('a follower that reports an older deletion is still told the newer one', async (t) => {
  const cluster = new TestCluster(7, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 0; at < 10; at++) assert.equal((await cluster.append([`${at}`])).errorCode, NONE);
  await cluster.runFor(1_000);
  const deleteBefore = async (offset: number): Promise<void> => {
    cluster.world.machine(1).run(() => void cluster.partition(1)!.deleteRecordsBefore(offset));
    await cluster.runFor(3_000);
  };
  await deleteBefore(3);
  assert.equal(cluster.log(3).logStartOffset, 3);
  cluster.kill(3);
  await deleteBefore(7);

  // The follower's call comes before the leader's.
  const { transport } = cluster.nodes.get(1)!;
  const call = transport.call.bind(transport);
  const lossy = t.mock.method(transport, 'call', (...args: Parameters<typeof call>) =>
    args[1] === 'replication.log-start' ? Promise.reject(new Error('lost')) : call(...args),
  );
  cluster.restart(3);
  await cluster.until(() => cluster.partition(3)?.status.highWatermark === 10, 10_000, 'it to return');
  await cluster.runFor(2_000);
  lossy.mock.restore();

  await cluster.runFor(10_000);
  assert.equal(cluster.log(3).logStartOffset, 7);
});
