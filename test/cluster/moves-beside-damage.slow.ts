import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { TestNodes } from './nodes.ts';

const OPTIONS = { members: [1, 2, 3], settings: { 'balancer.enable': 'false' } };

/** The `damaged` nodes have damage in `t` that no other node repairs, and the partition is to move to node 3, which is down. */
async function stalledMove(t: TestContext, replicas: number[], damaged = [1]) {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const [, , third] = await nodes.found(OPTIONS.members, OPTIONS);
  await nodes.createTopic('t', replicas);
  await nodes.write('t', 9, 10);
  nodes.network.refusedMethods.add('replication.read-batches');
  for (const id of damaged) {
    await nodes.nodes.get(id)!.replicas.get('t', 0)!.closeSegment();
    await nodes.nodes.get(id)!.kill();
    nodes.rot(id, 't-0/00000000000000000000.log');
    await nodes.restart(id, OPTIONS);
  }
  await nodes.sleep(5_000);
  await third!.kill();
  const move = { topic: 't', partition: 0, replicas: [3] };
  await nodes.controller().controller.reassign([move], { allowReplicationFactorChange: true });
  await nodes.sleep(20_000);
  const { running, metadata } = nodes.nodes.get(1)!;
  return { nodes, admin: running.admin, metadata };
}

test('a rebalance does not redirect a move to the damaged replica that it leaves', async (t) => {
  const { admin } = await stalledMove(t, [1, 2]);
  assert.deepEqual((await admin.planRebalance({})).moves, [{ topic: 't', partition: 0, from: [3], to: [2] }]);
});

test('a removal redirects a move back to a damaged replica that is the only one', async (t) => {
  const { nodes, admin, metadata } = await stalledMove(t, [1]);
  for (const nodeId of [2, 3])
    await admin.removeNode(nodeId, new AbortController().signal)[Symbol.asyncIterator]().next();
  await nodes.until(() => !metadata.state.members.has(3), 'node 3 is removed');
  assert.deepEqual(metadata.state.assignment(metadata.topic('t')!.id, 0)!.holders, [1]);
});

test('a removal does not choose between two damaged replicas that a move leaves, and says what to do', async (t) => {
  const { nodes, admin, metadata } = await stalledMove(t, [1, 2], [1, 2]);
  await admin.removeNode(3, new AbortController().signal)[Symbol.asyncIterator]().next();
  await nodes.sleep(30_000);
  assert.deepEqual(metadata.state.assignment(metadata.topic('t')!.id, 0)!.holders, [1, 2, 3]);
  assert.ok([1, 2].some((id) => nodes.said(id, /only damaged replicas.*reassign t:0=[12]$/)));
});

test('a reassignment that keeps only the damaged replica is refused', async (t) => {
  const { nodes } = await stalledMove(t, [1, 2]);
  const keep = async (replicas: number[]) => {
    const move = { topic: 't', partition: 0, replicas };
    return (await nodes.controller().controller.reassign([move], { allowReplicationFactorChange: true }))[0]!;
  };
  assert.match((await keep([1])).errorMessage!, /broker 1 is damaged, so broker 2 may have the only intact records/);
  assert.equal((await keep([2])).errorMessage, null);
});

test('no replica is rebuilt while all others are damaged too', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const all = await nodes.found(OPTIONS.members, OPTIONS);
  await nodes.createTopic('t', OPTIONS.members);
  await nodes.write('t', 9, 10);
  await nodes.sleep(500);
  nodes.network.refusedMethods.add('replication.read-batches');
  for (const node of all) await node.replicas.get('t', 0)!.closeSegment();
  for (const node of all) await node.kill();
  for (const id of OPTIONS.members) nodes.rot(id, 't-0/00000000000000000000.log');
  await Promise.all(OPTIONS.members.map((id) => nodes.restart(id, OPTIONS)));
  await nodes.sleep(120_000);
  assert.deepEqual(nodes.leader('t')!.status.membership.voters, OPTIONS.members);
});

test('a removal does not trust a lagging voter that only a new leader takes to be in sync', async (t) => {
  const options = { ...OPTIONS, members: [1, 2, 3, 4] };
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const all = await nodes.found(options.members, options);
  const topicId = await nodes.createTopic('t', options.members);
  await nodes.sleep(500);
  const { transport } = all[2]!;
  const send = transport!.send.bind(transport);
  // The leader never learns that node 3 has caught up.
  t.mock.method(transport!, 'send', (...args: Parameters<typeof send>) =>
    args[0].topicId === topicId && 'hintIndex' in args[1] ? true : send(...args),
  );
  await nodes.write('t', 9, 10);
  nodes.network.refusedMethods.add('replication.read-batches');
  nodes.network.lostMethods.add('replication.may-leave').add('replication.is-whole');
  for (const id of [1, 2]) {
    await nodes.nodes.get(id)!.replicas.get('t', 0)!.closeSegment();
    await nodes.nodes.get(id)!.kill();
    nodes.rot(id, 't-0/00000000000000000000.log');
    await nodes.restart(id, options);
    await nodes.sleep(5_000);
  }
  const { running, metadata } = nodes.nodes.get(1)!;
  const other = nodes.leader('t')!.status.leaderId === 1 ? 2 : 1;
  assert.equal(await nodes.leader('t')!.transferLeadership(other), true);
  await nodes.sleep(500);
  await running.admin.removeNode(4, new AbortController().signal)[Symbol.asyncIterator]().next();
  await nodes.sleep(30_000);
  assert.ok(metadata.state.assignment(topicId, 0)!.holders.includes(4));
});
