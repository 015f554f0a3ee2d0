import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { ResourceType } from '../../src/config/index.ts';
import { type TestNode, TestNodes } from './nodes.ts';

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

/** Returns a node that is cut off once the controller has its next request of this method. */
async function losingAnswer(method: string): Promise<TestNode> {
  const all = await nodes.found([1, 2, 3], { settings: { 'balancer.enable': 'false' } });
  await nodes.sleep(1_000);
  const { network } = nodes;
  network.onCall = (from, _to, called) => {
    if (called !== method) return;
    network.onCall = () => {};
    queueMicrotask(() => network.isolate(from));
  };
  return all.find((node) => node !== nodes.controller())!;
}

it('a repeated creation does not bring back the id of a deleted topic', async () => {
  const asking = await losingAnswer('controller.create-topic');
  const { controller, metadata } = nodes.controller();
  const topic = { name: 't', numPartitions: 1, replicationFactor: 3, assignments: new Map(), configs: new Map() };
  const created = asking.controller.createTopic(topic, { validateOnly: false }).catch(() => undefined);
  await nodes.until(() => metadata.topic('t') !== undefined, 'the topic exists');
  const { id } = metadata.topic('t')!;
  await controller.deleteTopic(id);

  nodes.network.heal();
  await created;
  await nodes.sleep(1_000);
  assert.equal(metadata.topicById(id), undefined);
});

it('a repeated conditional change does not take its own result for a conflict', async () => {
  const asking = await losingAnswer('controller.alter-configs');
  const { metadata } = nodes.controller();
  const key = 'consumer.session.timeout.ms';
  const options = { validateOnly: false, basis: new Map([[key, null]]) };
  const changed = asking.controller.alterConfigs(ResourceType.Group, 'g', new Map([[key, '50000']]), options);
  await nodes.until(() => metadata.dynamicConfigs(ResourceType.Group, 'g').has(key), 'the change is made');

  nodes.network.heal();
  assert.equal(await changed, true);
});
