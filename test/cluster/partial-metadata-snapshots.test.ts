import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ResourceType } from '../../src/config/index.ts';
import type { MetadataEvent } from '../../src/metadata/index.ts';
import { TestNodes } from './nodes.ts';

const settings = { 'balancer.enable': 'false', 'metadata.snapshot.min.events': '100' };
const change = (resourceName: string): MetadataEvent => ({
  kind: 'configs-changed',
  resourceType: ResourceType.Group,
  resourceName,
  changes: { 'consumer.session.timeout.ms': '45000' },
});

async function found(t: TestContext) {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const all = await nodes.found([1, 2, 3], { members: [1, 2, 3], settings });
  await nodes.createTopic('orders', [1, 2, 3]);
  await nodes.sleep(1_000);
  const controller = nodes.controller();
  return { nodes, all, controller, follower: all.find((each) => each !== controller)! };
}

test('a follower keeps its old events until it has the snapshot that replaces them', async (t) => {
  const { nodes, all, controller, follower } = await found(t);
  const transport = controller.transport!;
  const send = transport.send.bind(transport);
  transport.send = (group, message, done) => {
    const isSnapshot =
      'entries' in message && message.entries.some(({ data }) => Buffer.from(data).includes('snapshot:'));
    if (message.to !== follower.nodeId || !isSnapshot) return send(group, message, done);
    done?.();
    return true;
  };
  await controller.metadata.propose(Array.from({ length: 200 }, () => change('g')));
  await nodes.sleep(1_500);
  assert.ok(controller.running.partition.status.logStartOffset > 0);
  assert.equal(follower.running.partition.status.logStartOffset, 0);

  for (const node of all) await node.kill();
  await nodes.recover([follower.nodeId], (plan) => {
    assert.notEqual(plan.state.topic('orders'), undefined);
    return true;
  });
});

test('a node that returns gets all of the snapshot at once', async (t) => {
  const { nodes, controller, follower } = await found(t);
  nodes.network.isolate(follower.nodeId);
  await nodes.sleep(2_000);
  await controller.metadata.propose([change('g')]);
  const { partition } = controller.running;
  const replica = controller.replicas.get(partition.topic, 0)!;
  const append = replica.append.bind(replica);
  // The segments end where the snapshot begins.
  replica.append = async (records, options) => {
    if (records.includes('snapshot:')) await replica.closeSegment();
    return await append(records, options);
  };
  await controller.metadata.propose(Array.from({ length: 200 }, () => change('g')));
  await nodes.sleep(2_000);

  const { logEndOffset } = partition.status;
  const ends: number[] = [];
  const own = follower.running.partition;
  own.onStateChange(() => {
    if (own.status.logStartOffset > 0) ends.push(own.status.logEndOffset);
  });
  nodes.network.heal();
  await nodes.sleep(5_000);
  assert.ok(ends[0]! >= logEndOffset, `${ends[0]} of ${logEndOffset} events`);
});
