import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { TestNodes } from './nodes.ts';

const MB = 2 ** 20;
const settings = { 'balancer.delay.ms': '500', 'balancer.node.away.ms': '2000', 'disk.reserve.bytes': String(8 * MB) };

let nodes: TestNodes;
beforeEach(async () => {
  nodes = new TestNodes();
  await nodes.found([1, 2, 3, 4, 5], { settings });
  await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 640, 16_384);
});
afterEach(() => nodes.close());

it('a node is removed although its partition does not fit on the node with the fewest replicas', async () => {
  const { metadata, running } = nodes.nodes.get(1)!;
  nodes.leaveFree(4, 11 * MB);
  await nodes.sleep(1_500);
  await running.admin.removeNode(3, new AbortController().signal)[Symbol.asyncIterator]().next();
  await nodes.until(() => !metadata.state.members.has(3), 'node 3 is removed');
});

it('the removal of a node starts only the moves that fit, and continues when there is room', async () => {
  const { metadata, running } = nodes.nodes.get(1)!;
  await nodes.createTopic('u', [1, 2, 3]);
  await nodes.write('u', 640, 16_384);
  nodes.leaveFree(4, 15 * MB);
  nodes.leaveFree(5, 27 * MB);
  await nodes.sleep(1_500);
  const holders = () => ['t', 'u'].map((name) => metadata.state.assignment(metadata.topic(name)!.id, 0)!.holders);
  await running.admin.removeNode(3, new AbortController().signal)[Symbol.asyncIterator]().next();
  await nodes.until(() => holders().some((each) => !each.includes(3)), 'one partition has moved');
  await nodes.sleep(15_000);
  assert.deepEqual(
    holders()
      .map((each) => each.toSorted().join())
      .sort(),
    ['1,2,3', '1,2,5'],
  );
  nodes.leaveFree(4, 100 * MB);
  await nodes.until(() => !metadata.state.members.has(3), 'node 3 is removed');
});

it('the removal of a node starts no move while the size of the partition is unknown', async () => {
  const { metadata, running } = nodes.nodes.get(1)!;
  await nodes.createTopic('u', [3, 4]);
  await nodes.write('u', 1, 10);
  await nodes.nodes.get(4)!.kill();
  await nodes.until(() => nodes.leader('u') === undefined, 'the partition has no leader');
  await running.admin.removeNode(3, new AbortController().signal)[Symbol.asyncIterator]().next();
  await nodes.sleep(5_000);
  assert.equal(metadata.state.assignment(metadata.topic('u')!.id, 0)!.target, undefined);
});

it('a repair continues on another node if the disk of its target fills up', async () => {
  const { metadata } = nodes.nodes.get(1)!;
  const assignment = () => metadata.state.assignment(metadata.topic('t')!.id, 0)!;
  await nodes.nodes.get(3)!.kill();
  await nodes.until(() => assignment().target?.includes(4) === true, 'the repair has begun');
  nodes.leaveFree(4, 3 * MB);
  await nodes.until(
    () => assignment().target === undefined && assignment().replicas.includes(5),
    'node 5 has the replica',
  );
});
