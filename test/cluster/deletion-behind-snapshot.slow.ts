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
/** More than are opened together. */
const PARTITIONS = 130;

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

const logOf = ({ replicas }: TestNode) => replicas.get(METADATA_TOPIC, 0)!.log;

async function createLargeTopic(): Promise<string> {
  const assignments = new Map(Array.from({ length: PARTITIONS }, (_, at) => [at, THREE.members] as const));
  const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: new Map() };
  return (await nodes.controller().controller.createTopic(topic, { validateOnly: false })).id;
}

it('a topic can be created again on a node that learned of its deletion from a snapshot while opening it', async (t) => {
  const all = await nodes.found(THREE.members, THREE);
  await nodes.until(() => all.every(({ featureLevel }) => featureLevel === SAFETY_LEVEL), 'the level has risen');
  const id = await createLargeTopic();
  await nodes.sleep(1_000);
  // Later entries store the commit index of the metadata.
  await nodes.createTopic('other', THREE.members);
  await nodes.sleep(1_000);
  const leader = nodes.controller();
  const behind = all.findLast((node) => node !== leader)!;
  const others = all.filter((node) => node !== behind).map(logOf);
  const { nodeId } = behind;
  const { lastIndex } = logOf(behind);

  await behind.kill();
  await leader.controller.deleteTopic(id);
  for (let at = 0; others.some(({ firstIndex }) => firstIndex <= lastIndex + 1); at++) {
    const change = new Map([['retention.ms', String(1e9 + at)]]);
    await leader.controller.alterConfigs(ResourceType.Topic, 'other', change, { validateOnly: false });
    if (at % 50 === 0) for (const log of others) await log.closeSegment();
  }

  const back = await nodes.open(nodeId, THREE);
  const { replicas } = back;
  const open = replicas.open.bind(replicas);
  const caughtUp = nodes
    .until(() => nodes.said(nodeId, /a snapshot replaced the log/), 'the metadata is replaced')
    .then(() => nodes.sleep(200));
  // As on a node with thousands of replicas.
  t.mock.method(replicas, 'open', async (...args: Parameters<typeof open>) => {
    if (args[0].topicId === id) await caughtUp;
    return await open(...args);
  });
  await back.start();

  const next = await createLargeTopic();
  await nodes.until(() => replicas.get('t', PARTITIONS - 1)?.topicId === next, `node ${nodeId} has its last replica`);
});
