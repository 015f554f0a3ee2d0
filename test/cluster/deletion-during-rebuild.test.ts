import { afterEach, beforeEach, it } from 'node:test';
import { TestNodes } from './nodes.ts';

const THREE = [1, 2, 3];

let nodes: TestNodes;
beforeEach(async () => {
  nodes = new TestNodes();
  await nodes.found(THREE, { settings: { 'balancer.enable': 'false' } });
});
afterEach(() => nodes.close());

it('a topic can be created again after it was deleted while a log of it was being replaced', async (t) => {
  const { controller } = nodes.nodes.get(1)!;
  const { replicas, metadata } = nodes.nodes.get(3)!;
  const assignments = new Map([0, 1].map((partition) => [partition, THREE] as const));
  const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: new Map() };
  const { id } = await controller.createTopic(topic, { validateOnly: false });
  await nodes.write('t', 5, 10);
  await nodes.sleep(1_000);
  const rebuild = replicas.rebuild.bind(replicas);
  const slow = t.mock.method(replicas, 'rebuild', async (...args: Parameters<typeof rebuild>) => {
    await rebuild(...args);
    await nodes.until(() => metadata.topic('t') === undefined, 'node 3 knows of the deletion');
  });
  replicas.get('t', 0)!.log.markDamaged('the disk has failed');
  await nodes.until(() => replicas.metrics.rebuilds === 1, 'the log is replaced');
  await controller.deleteTopic(id);
  await nodes.sleep(500);
  slow.mock.restore();

  const next = await nodes.createTopic('t', THREE);
  await nodes.until(() => replicas.get('t', 0)?.topicId === next, 'node 3 has its replica');
});
