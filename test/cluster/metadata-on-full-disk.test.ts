import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { ResourceType } from '../../src/config/index.ts';
import { METADATA_TOPIC, SAFETY_LEVEL } from '../../src/metadata/index.ts';
import { type TestNode, TestNodes } from './nodes.ts';

const THREE = {
  members: [1, 2, 3],
  settings: {
    'balancer.enable': 'false',
    'metadata.snapshot.min.events': '100',
    'log.retention.check.interval.ms': '100',
  },
};

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

const logOf = ({ replicas }: TestNode) => replicas.get(METADATA_TOPIC, 0)!.log;

it('a node keeps its metadata while it has no room for newer', async () => {
  const all = await nodes.found(THREE.members, THREE);
  await nodes.until(() => all.every(({ featureLevel }) => featureLevel === SAFETY_LEVEL), 'the level has risen');
  await nodes.createTopic('t', THREE.members);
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
  const survivor = await nodes.restart(nodeId, THREE);
  await nodes.until(() => (survivor.partition('t', 0)?.status.highWatermark ?? 0) >= 5, 'the records are there');
});
