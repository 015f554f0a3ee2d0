import { afterEach, beforeEach, it } from 'node:test';
import { TestNodes } from './nodes.ts';

/** As many as a removal moves at a time. */
const PARTITIONS = Array.from({ length: 50 }, (_, partition) => partition);

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

it('a dead node is removed although many moves wait for it', async () => {
  await nodes.found([1, 2, 3, 4], { settings: { 'balancer.enable': 'false' } });
  const { controller, metadata, running } = nodes.nodes.get(1)!;
  const assignments = new Map(PARTITIONS.map((partition) => [partition, [1, 2, 3]]));
  const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: new Map() };
  await controller.createTopic(topic, { validateOnly: false });
  await nodes.nodes.get(4)!.kill();
  await nodes.until(() => metadata.fencedBrokers.has(4), 'node 4 is fenced');
  await controller.reassign(PARTITIONS.map((partition) => ({ topic: 't', partition, replicas: [1, 2, 4] })));

  await running.admin.removeNode(4, new AbortController().signal)[Symbol.asyncIterator]().next();
  await nodes.until(() => !metadata.state.members.has(4), 'node 4 is removed');
});

it('a node is removed although many moves wait for another one', async () => {
  await nodes.found([1, 2, 3, 4, 5], { settings: { 'balancer.enable': 'false' } });
  const { controller, metadata, running } = nodes.nodes.get(1)!;
  const assignments = new Map(PARTITIONS.map((partition) => [partition, [1]]));
  const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: new Map() };
  await controller.createTopic(topic, { validateOnly: false });
  await nodes.createTopic('other', [1, 2, 5]);
  await nodes.nodes.get(4)!.kill();
  await nodes.until(() => metadata.fencedBrokers.has(4), 'node 4 is fenced');
  await controller.reassign(PARTITIONS.map((partition) => ({ topic: 't', partition, replicas: [4] })));

  await running.admin.removeNode(5, new AbortController().signal)[Symbol.asyncIterator]().next();
  await nodes.until(() => !metadata.state.members.has(5), 'node 5 is removed');
});

it('a node is removed although many moves of other partitions have no leader', async () => {
  await nodes.found([1, 2, 3, 4, 5], { settings: { 'balancer.enable': 'false' } });
  const { controller, metadata, running } = nodes.nodes.get(1)!;
  const assignments = new Map(PARTITIONS.map((partition) => [partition, [4, 1]]));
  const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: new Map() };
  await controller.createTopic(topic, { validateOnly: false });
  await nodes.createTopic('other', [1, 2, 5]);
  await nodes.nodes.get(4)!.kill();
  await nodes.until(() => metadata.fencedBrokers.has(4), 'node 4 is fenced');
  await controller.reassign(PARTITIONS.map((partition) => ({ topic: 't', partition, replicas: [2, 1] })));

  await running.admin.removeNode(5, new AbortController().signal)[Symbol.asyncIterator]().next();
  await nodes.until(() => !metadata.state.members.has(5), 'node 5 is removed');
});
