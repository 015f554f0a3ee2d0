import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { ClusterComponents } from '../../src/cluster/cluster-node.ts';
import { type TestNode, TestNodes } from './nodes.ts';

const settings = { 'balancer.enable': 'false' };

async function found(t: TestContext, members: number[]) {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await nodes.found(members, { settings });
  await nodes.sleep(2_000);
  const node = nodes.controller();
  return { nodes, node, other: members.findLast((id) => id !== node.nodeId)! };
}

function drain({ running }: TestNode, nodeId: number, draining: boolean): Promise<unknown> {
  return (running as ClusterComponents).channel.call(
    'controller.drain',
    { nodeId, draining },
    { timeoutMs: 5_000, idempotent: true },
  );
}

async function rebalanceOn({ running }: TestNode, replicationFactor?: number): Promise<void> {
  const options = replicationFactor === undefined ? {} : { replicationFactor };
  for await (const _ of running.admin.rebalance(options, new AbortController().signal));
}

/** Creates a topic whose partitions are all on one node. */
async function createOn(node: TestNode, nodeId: number, count: number) {
  const partitions = Array.from({ length: count }, (_, partition) => partition);
  const assignments = new Map(partitions.map((partition) => [partition, [nodeId]]));
  const topic = { name: 'orders', numPartitions: -1, replicationFactor: -1, configs: new Map(), assignments };
  const { id } = await node.controller.createTopic(topic, { validateOnly: false });
  return {
    moveTo: (replicas: number[]) =>
      node.controller.reassign(partitions.map((partition) => ({ topic: 'orders', partition, replicas }))),
    factors: () =>
      new Set(partitions.map((partition) => node.metadata.state.assignment(id, partition)!.replicas.length)),
  };
}

test('a rebalance does not undo a replication factor that was raised since its plan', async (t) => {
  const { nodes, node } = await found(t, [1, 2, 3]);
  const { moveTo, factors } = await createOn(node, 1, 36);
  await nodes.sleep(2_000);
  const progress = node.running.admin.rebalance({}, new AbortController().signal)[Symbol.asyncIterator]();
  await progress.next();
  await moveTo([1, 2, 3]);
  await nodes.sleep(5_000);
  await assert.rejects(async () => {
    while (!(await progress.next()).done);
  }, /orders-\d+ has changed during the rebalance/);
  assert.deepEqual(factors(), new Set([3]));
});

test('the removal of a node does not undo a reassignment that was being written', async (t) => {
  const { nodes, node, other } = await found(t, [1, 2, 3, 4]);
  const { moveTo, factors } = await createOn(node, other, 20);
  await nodes.sleep(2_000);
  await Promise.all([moveTo([1, 2, 3, 4].filter((id) => id !== other)), drain(node, other, true)]);
  await nodes.sleep(10_000);
  assert.deepEqual(factors(), new Set([3]));
});

test('a removal whose cancellation is interrupted leaves no member outside the group of the metadata', async (t) => {
  const { nodes, node, other } = await found(t, [1, 2, 3, 4]);
  await drain(node, other, true);
  await nodes.until(() => {
    const { voters, votersOutgoing } = node.running.partition.status.membership;
    return ![...voters, ...votersOutgoing].includes(other);
  }, 'the node has left the group');
  const propose = node.metadata.propose.bind(node.metadata);
  node.metadata.propose = async (events) => {
    await propose(events);
    if (events.some((event) => event.kind === 'broker-draining' && !event.draining)) await node.kill();
  };
  await drain(node, other, false).catch(() => {});
  await nodes.restart(node.nodeId, { members: [1, 2, 3, 4], settings });
  await nodes.sleep(30_000);
  const { members, metadataMembers } = nodes.controller().metadata.state;
  assert.equal(members.get(other)!.draining, false);
  assert.ok([...metadataMembers.voters, ...metadataMembers.learners].includes(other));
});

test('a rebalance does not undo a reassignment that was being written', async (t) => {
  const { nodes, node } = await found(t, [1, 2, 3]);
  const { moveTo, factors } = await createOn(node, 1, 24);
  await nodes.sleep(2_000);
  const reassign = node.controller.reassign.bind(node.controller);
  let byHand: Promise<unknown> | undefined;
  node.controller.reassign = (moves, options) => {
    if (options?.isPlanned === true) byHand ??= moveTo([1, 2, 3]);
    return reassign(moves, options);
  };
  const rebalance = rebalanceOn(node);
  await assert.rejects(rebalance, /reassigned meanwhile/);
  await byHand;
  await nodes.sleep(5_000);
  assert.deepEqual(factors(), new Set([3]));
});

test('a rebalance whose moves are cancelled does not report the new replication factor', async (t) => {
  const { nodes, node } = await found(t, [1, 2, 3]);
  await createOn(node, 1, 1);
  await nodes.sleep(2_000);
  const reassign = node.controller.reassign.bind(node.controller);
  node.controller.reassign = async (moves, options) => {
    const cancellations = moves.map((move) => ({ ...move, replicas: null }));
    return (await Promise.all([reassign(moves, options), reassign(cancellations)]))[0];
  };
  const rebalance = rebalanceOn(node, 3);
  await assert.rejects(rebalance, /has changed during the rebalance/);
});

test('no move begins after a removal is cancelled', async (t) => {
  const { nodes, node, other } = await found(t, [1, 2, 3]);
  const { moveTo, factors } = await createOn(node, 1, 20);
  await moveTo([1, 2, 3]);
  await nodes.sleep(5_000);
  await drain(node, other, true);
  await nodes.until(() => node.controller.listReassignments().length > 0, 'the first move');
  await drain(node, other, false);
  await nodes.sleep(5_000);
  assert.ok(factors().has(3));
});

test('a rebalance does not count a move that was sent elsewhere', async (t) => {
  const { nodes, node, other } = await found(t, [1, 2, 3]);
  const { moveTo } = await createOn(node, node.nodeId, 3);
  await nodes.sleep(2_000);
  const progress = node.running.admin.rebalance({}, new AbortController().signal)[Symbol.asyncIterator]();
  await progress.next();
  await moveTo([other]);
  await assert.rejects(async () => {
    while (!(await progress.next()).done);
  }, /orders-\d has changed during the rebalance. The move to \d was cancelled or redirected/);
});

test('a rebalance ends although the topic of all its moves is deleted', async (t) => {
  const { nodes, node } = await found(t, [1, 2, 3]);
  await createOn(node, 1, 66);
  await nodes.sleep(2_000);
  const progress = node.running.admin.rebalance({}, new AbortController().signal)[Symbol.asyncIterator]();
  await progress.next();
  await node.controller.deleteTopic(node.metadata.topic('orders')!.id);
  let hasEnded = false;
  void (async () => {
    while (!(await progress.next()).done);
    hasEnded = true;
  })();
  await nodes.until(() => hasEnded, 'the rebalance has ended');
});
