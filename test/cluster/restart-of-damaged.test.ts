import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { TestNodes } from './nodes.ts';

const T0 = { topic: 't', partition: 0 };

async function damagedOn(t: TestContext, members: number[], replicas: number[], damaged = replicas, max = 8) {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const options = { members, settings: { 'balancer.enable': 'false' }, featureLevel: { min: 1, max } };
  await nodes.found(members, options);
  await nodes.createTopic('t', replicas);
  await nodes.write('t', 5, 10);
  for (const id of damaged) await nodes.nodes.get(id)!.kill();
  for (const id of damaged) {
    for (const file of ['checkpoint', 'checkpoint.copy']) nodes.rot(id, file, /^.*t [\w-]{22} 0.{5}/s);
  }
  await Promise.all(damaged.map((id) => nodes.restart(id, options)));
  await nodes.until(() => damaged.every((id) => nodes.said(id, /t-0 stays offline/)), 'the replicas are offline');
  return { nodes, options, admin: nodes.nodes.get(1)!.running.admin };
}

for (const [members, replicas, level] of [
  [[1, 2], [2], 7],
  [[1, 2], [2], 8],
  [[1, 2], [1, 2], 8],
  [[1, 2, 3], [2, 3], 8],
] as [number[], number[], number][]) {
  test(`damaged replicas on ${replicas} of the nodes ${members} are given up while all run, at level ${level}`, async (t) => {
    const { nodes, options, admin } = await damagedOn(t, members, replicas, replicas, level);
    await admin.restartPartition(T0, 100);
    await nodes.write('t', 1, 10);
    assert.equal(nodes.leader('t')!.status.highWatermark, 101);
    await nodes.restart(1, options);
    await nodes.controller().controller.reassign([{ ...T0, replicas: members }]);
    await nodes.until(() => nodes.leader('t')?.status.isr.length === members.length, 'all nodes are in sync');
    await nodes.write('t', 1, 10);
    assert.equal(nodes.leader('t')!.status.highWatermark, 102);
  });
}

test('the successor of a damaged replica is not reported as damaged', async (t) => {
  const { nodes, admin } = await damagedOn(t, [1, 2, 3], [2]);
  await admin.restartPartition(T0, 100);
  await nodes.write('t', 1, 10);
  await nodes.controller().controller.reassign([{ ...T0, replicas: [2, 1, 3] }]);
  await nodes.sleep(5_000);
  const { state } = nodes.controller().metadata;
  assert.deepEqual(state.assignment(state.topic('t')!.id, 0)!.lost, []);
  assert.equal(nodes.said(2, /is rebuilt from the others/), false);
});

test('a partition is not restarted while an intact replica runs beside a damaged one', async (t) => {
  const { admin } = await damagedOn(t, [1, 2, 3], [2, 3], [2]);
  await assert.rejects(admin.restartPartition(T0, 100), /Node 3 is running and has a replica/);
});
