import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { ResourceType } from '../../src/config/index.ts';
import { TestNodes } from './nodes.ts';

const THREE = {
  members: [1, 2, 3],
  featureLevel: { min: 1, max: 7 },
  settings: { 'balancer.enable': 'false', 'metadata.snapshot.min.events': '100' },
};

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

it('a change that waits for a snapshot of the metadata is not written in a later epoch', async () => {
  const all = await nodes.found(THREE.members, THREE);
  await nodes.sleep(1_000);
  const first = nodes.controller();
  const second = all.find((node) => node !== first)!;
  // The controller waits two seconds for followers that do not confirm the new log start.
  nodes.network.lostMethods.add('replication.log-start');
  for (let at = 0; first.running.partition.status.logStartOffset === 0; at++) {
    const change = new Map([['consumer.session.timeout.ms', String(45_000 + at)]]);
    await first.controller.alterConfigs(ResourceType.Group, 'g', change, { validateOnly: false });
    await nodes.sleep(100);
  }

  const topic = { name: 't', numPartitions: 1, replicationFactor: 3, assignments: new Map(), configs: new Map() };
  const created = second.controller.createTopic(topic, { validateOnly: false });
  await nodes.sleep(20);
  assert.equal(first.metadata.topic('t'), undefined);
  assert.ok(await first.running.partition.transferLeadership(second.nodeId));
  await nodes.until(() => first.metadata.topic('t') !== undefined, 'the next controller has created the topic');
  await nodes.sleep(100);
  assert.ok(await second.running.partition.transferLeadership(first.nodeId));
  await nodes.sleep(3_000);

  for (const { nodeId } of all) assert.ok(!nodes.said(nodeId, /cannot read the metadata/));
  const { id } = await created;
  assert.equal((await nodes.restart(first.nodeId, THREE)).metadata.topic('t')?.id, id);
});
