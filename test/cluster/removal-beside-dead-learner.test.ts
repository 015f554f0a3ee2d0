import { afterEach, beforeEach, it } from 'node:test';
import { TestNodes } from './nodes.ts';

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

it('a voter of the metadata is removed although the only learner is down', async () => {
  await nodes.found([1, 2, 3, 4, 5, 6], { settings: { 'balancer.enable': 'false' } });
  const { metadata, running } = nodes.nodes.get(1)!;
  await nodes.until(() => running.partition.status.membership.learners.includes(6), 'node 6 is a learner');
  await nodes.nodes.get(6)!.kill();
  await nodes.until(() => metadata.fencedBrokers.has(6), 'node 6 is fenced');
  await nodes.sleep(1_000);

  await running.admin.removeNode(5, new AbortController().signal)[Symbol.asyncIterator]().next();
  await nodes.until(() => !metadata.state.members.has(5), 'node 5 is removed');
});
