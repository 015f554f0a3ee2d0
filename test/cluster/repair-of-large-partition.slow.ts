import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { TestNodes } from './nodes.ts';

const MB = 2 ** 20;
const settings = {
  'balancer.delay.ms': '500',
  'balancer.node.away.ms': '2000',
  'disk.reserve.bytes': String(4 * MB),
  'log.segment.bytes': String(MB),
  'memory.tail.bytes': String(MB),
  'replica.move.max.bytes.per.second': String(2 * MB),
};

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

it('a repair keeps a target on which its snapshot takes more than half of the free space', async () => {
  await nodes.found([1, 2, 3, 4, 5], { settings });
  const id = await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 1_024, 16_384);
  await nodes.leader('t')!.deleteRecordsBefore(100);
  // 15 MiB fit, and leave more than twice the reserve.
  for (const node of [4, 5]) nodes.leaveFree(node, 25 * MB);
  await nodes.sleep(1_500);
  const assignment = () => nodes.nodes.get(1)!.metadata.state.assignment(id, 0)!;
  await nodes.nodes.get(3)!.kill();
  await nodes.until(() => assignment().target?.includes(4) === true, 'the repair has begun');
  await nodes.until(() => assignment().target === undefined, 'the repair has ended');
  assert.deepEqual(assignment().replicas, [1, 2, 4]);
});
