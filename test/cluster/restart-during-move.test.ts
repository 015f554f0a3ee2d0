import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { SCALE_LEVEL } from '../../src/metadata/index.ts';
import { type TestNode, TestNodes } from './nodes.ts';

const T0 = { topic: 't', partition: 0 };

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

/** Kills all nodes that have a replica of the partition. Returns node 1. */
async function loseReplicas(members: readonly number[], replicas: readonly number[], max: number): Promise<TestNode> {
  await nodes.found(members, { featureLevel: { min: 1, max }, settings: { 'balancer.enable': 'false' } });
  const one = nodes.nodes.get(1)!;
  await nodes.until(() => one.metadata.featureLevel === max, 'the level has risen');
  await nodes.createTopic('t', replicas);
  await nodes.write('t', 5, 10);
  for (const id of replicas) await nodes.nodes.get(id)!.kill();
  await nodes.until(() => replicas.every((id) => one.metadata.fencedBrokers.has(id)), 'the nodes are fenced');
  return one;
}

const max = SCALE_LEVEL;
it(`a lost partition is restarted although a move waits for it`, async () => {
  const { controller, running } = await loseReplicas([1, 2, 3], [3], max);
  await controller.reassign([{ ...T0, replicas: [2] }]);
  await nodes.sleep(1_000);

  await running.admin.restartPartition(T0, 50);
  await nodes.write('t', 1, 10);
  assert.equal(nodes.leader('t')!.status.highWatermark, 51);
});

it(`a lost partition is restarted during the removal of its node`, async () => {
  const { metadata, running } = await loseReplicas([1, 2, 3, 4, 5], [4, 5], max);
  await running.admin.removeNode(4, new AbortController().signal)[Symbol.asyncIterator]().next();
  await nodes.until(() => [...metadata.state.unsettled()].length === 1, 'the move has begun');
  await nodes.sleep(1_000);

  await running.admin.restartPartition(T0, 50);
  await nodes.until(() => !metadata.state.members.has(4), 'node 4 is removed');
});
