import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiKey, ErrorCode, type FindCoordinatorResponse } from '../../../src/protocol/index.ts';
import { startTestCluster, startTestServer } from '../../../src/server/testing.ts';
import { eventually } from '../../support/patience.ts';
import { connect, produce, values } from './support.ts';

test('a killed server breaks its connections, and returns at its address with its records', async () => {
  await using kafka = await startTestServer({ topics: ['orders'] });
  const client = await connect(kafka);
  await produce(client, 'before');
  await kafka.killNode();
  await client.waitForClose();
  await assert.rejects(kafka.records('orders'), /all nodes are stopped/);
  await kafka.startNode();
  await produce(await connect(kafka), 'after');
  assert.deepEqual(await values(kafka), ['before', 'after']);
  await assert.rejects(kafka.isolateNode(1), /a single node has no peers/);
});

test('leaders and coordinators move on request, and away from an isolated or killed node', async () => {
  const settings = { 'raft.heartbeat.interval.ms': 30, 'raft.election.timeout.ms': 300 };
  await using kafka = await startTestCluster({ topics: ['orders'], settings });
  const isAccepted = async (node: number, value: string) => (await produce(await connect(kafka, node), value))[0] === 0;
  await kafka.moveLeader({ topic: 'orders', node: 2 });
  assert.deepEqual(await produce(await connect(kafka, 1), 'a'), [ErrorCode.NOT_LEADER_OR_FOLLOWER]);
  assert.ok(await isAccepted(2, 'a'));
  const { from, node } = await kafka.moveCoordinator({ group: 'billing' });
  const found = await (await connect(kafka)).request<FindCoordinatorResponse>(ApiKey.FindCoordinator, 3, {
    key: 'billing',
  });
  assert.deepEqual([found.nodeId, from === node], [node, false]);

  await kafka.isolateNode(2);
  assert.equal(await isAccepted(2, 'unreplicated'), false);
  await eventually(async () => (await isAccepted(1, 'b')) || isAccepted(3, 'b'), 'a new leader');
  await kafka.reconnectNode(2);
  await kafka.moveLeader({ topic: 'orders', node: 2 });
  await kafka.killNode(2);
  await eventually(async () => (await isAccepted(1, 'c')) || isAccepted(3, 'c'), 'a new leader');
  assert.deepEqual(await values(kafka), ['a', 'b', 'c']);
  await assert.rejects(kafka.moveLeader({ topic: 'orders', node: 2 }), /cannot move to node 2/);

  await Promise.all([kafka.killNode(1), kafka.killNode(3)]);
  await kafka.startNode(1);
  await kafka.reset();
  assert.deepEqual(await values(kafka), []);
});
