import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { TestNodes } from './nodes.ts';

const options = { members: [1, 2, 3], settings: { 'balancer.enable': 'false' } };

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

it('an old copy starts although a topic is deleted while its replicas are marked', async (t) => {
  const [one] = await nodes.found(options.members, options);
  await nodes.until(() => one!.featureLevel > 1, 'the level has risen');
  await nodes.createTopic('a', [1, 2, 3]);
  const deleted = await nodes.createTopic('b', [1, 2]);
  await nodes.sleep(1_100);
  const putBack = nodes.snapshot(3);
  await nodes.write('a', 5, 10);
  await nodes.sleep(1_100);
  await nodes.nodes.get(3)!.kill();
  putBack();

  const three = await nodes.open(3, options);
  const open = three.logs.open.bind(three.logs);
  t.mock.method(three.logs, 'open', async (...args: Parameters<typeof open>) => {
    if (args[0].topic === 'a' && one!.metadata.topicById(deleted) !== undefined) {
      await one!.controller.deleteTopic(deleted);
      await nodes.sleep(500);
    }
    return open(...args);
  });
  await three.start();
  assert.ok(nodes.said(3, /is an old copy/));
});
