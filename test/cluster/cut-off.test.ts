import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestNodes } from './nodes.ts';

test('a node is cut off while the others can go on without it, but not when their processes are gone', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const all = await nodes.found([1, 2, 3]);
  const cutOff = (): string => all.flatMap(({ cluster, nodeId }) => (cluster.isCutOff ? nodeId : [])).join();
  assert.equal(cutOff(), '');
  const first = nodes.controller();
  nodes.network.isolate(first.nodeId);
  await nodes.sleep(2_000);
  assert.equal(cutOff(), `${first.nodeId}`);
  assert.ok(first.metadata.brokers.has(first.nodeId), 'it cannot know that it is fenced');
  nodes.network.heal();
  await nodes.until(() => cutOff() === '', 'the node is back');

  const follower = all.find((node) => node !== nodes.controller())!;
  nodes.network.cut(follower.nodeId, nodes.controller().nodeId);
  await nodes.sleep(2_000);
  assert.equal(cutOff(), '', 'the node that reaches both has become the controller');
  nodes.network.heal();
  for (const other of all) if (other !== first) await other.kill();
  await nodes.sleep(2_000);
  assert.equal(first.cluster.isCutOff, false);
});

test('a node whose disk hangs is cut off, since it applies no metadata', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const [hung, other] = await nodes.found([1, 2, 3]);
  t.mock.getter(hung!.replicas, 'isDiskHung', () => true);
  assert.deepEqual([hung!.cluster.isCutOff, other!.cluster.isCutOff], [true, false]);
});
