import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { ResourceType } from '../../src/config/index.ts';
import { METADATA_TOPIC, SAFETY_LEVEL } from '../../src/metadata/index.ts';
import { type TestNode, TestNodes } from './nodes.ts';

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

const OFTEN_CHECKED = {
  members: [1, 2, 3],
  settings: {
    'balancer.enable': 'false',
    'metadata.snapshot.min.events': '100',
    'log.retention.check.interval.ms': '100',
  },
};

const logOf = ({ replicas }: TestNode) => replicas.get(METADATA_TOPIC, 0)!.log;

it('a node keeps its metadata while it has no room for newer', async () => {
  const all = await nodes.found(OFTEN_CHECKED.members, OFTEN_CHECKED);
  await nodes.until(() => all.every(({ featureLevel }) => featureLevel === SAFETY_LEVEL), 'the level has risen');
  await nodes.createTopic('t', OFTEN_CHECKED.members);
  await nodes.write('t', 5, 10);
  await nodes.sleep(1_000);
  const leader = nodes.controller();
  const behind = all.findLast((node) => node !== leader)!;
  const others = all.filter((node) => node !== behind).map(logOf);
  const { nodeId } = behind;
  const { lastIndex, logStartOffset } = logOf(behind);

  nodes.network.isolate(nodeId);
  for (let at = 0; others.some(({ firstIndex }) => firstIndex <= lastIndex + 1); at++) {
    const change = new Map([['retention.ms', String(1e9 + at)]]);
    await leader.controller.alterConfigs(ResourceType.Topic, 't', change, { validateOnly: false });
    if (at % 50 === 0) for (const log of others) await log.closeSegment();
  }
  nodes.leaveFree(nodeId, 0);
  nodes.network.heal();
  await nodes.until(() => {
    nodes.leaveFree(nodeId, 0);
    return nodes.said(nodeId, /a snapshot could not be fetched.*no space/);
  }, 'the snapshot does not fit');
  await nodes.sleep(500);
  assert.equal(logOf(behind).logStartOffset, logStartOffset);

  await Promise.all(all.map((node) => node.kill()));
  nodes.leaveFree(nodeId, Number.POSITIVE_INFINITY);
  await nodes.recover([nodeId], () => true);
  const survivor = await nodes.restart(nodeId, OFTEN_CHECKED);
  await nodes.until(() => (survivor.partition('t', 0)?.status.highWatermark ?? 0) >= 5, 'the records are there');
});
