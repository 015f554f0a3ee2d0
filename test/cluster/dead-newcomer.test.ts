import { afterEach, beforeEach, it } from 'node:test';
import { SCALE_LEVEL } from '../../src/metadata/index.ts';
import { type NodeOptions, type TestNode, TestNodes } from './nodes.ts';

const THREE = [1, 2, 3];

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

/** Founds a cluster that node 4 joins. It dies before it has the metadata. Returns node 1. */
async function foundWithDeadNewcomer(options: NodeOptions): Promise<TestNode> {
  await nodes.found(THREE, options);
  const one = nodes.nodes.get(1)!;
  await nodes.until(() => one.metadata.featureLevel === options.featureLevel!.max, 'the level has risen');
  const newcomer = await nodes.open(4, { ...options, members: [...THREE, 4] });
  newcomer.transport!.onMessage(() => {});
  newcomer.start().catch(() => {});
  await nodes.until(() => one.running.partition.status.membership.learners.includes(4), 'node 4 is a learner');
  await nodes.sleep(1_000);
  await newcomer.kill();
  return one;
}

const max = SCALE_LEVEL;
const options = { members: THREE, featureLevel: { min: 1, max } };

it(`a node with a new disk votes again although a newcomer has died`, async () => {
  const { running } = await foundWithDeadNewcomer(options);
  await nodes.wipe(3);
  const replaced = await nodes.open(3, options);
  replaced.start().catch(() => {});

  await nodes.until(() => replaced.featureLevel === max, 'node 3 has started');
  await nodes.until(() => running.partition.status.membership.voters.includes(3), 'node 3 votes');
});

it(`a voter of the metadata is removed although a newcomer has died`, async () => {
  const { metadata, running } = await foundWithDeadNewcomer(options);

  await running.admin.removeNode(3, new AbortController().signal)[Symbol.asyncIterator]().next();
  await nodes.until(() => !metadata.state.members.has(3), 'node 3 is removed');
});

it('a node with a new disk votes again although a registered newcomer is fenced only after its return', async () => {
  const options = { members: THREE, featureLevel: { min: 1, max: SCALE_LEVEL } };
  await nodes.found(THREE, options);
  await nodes.sleep(1_000);
  const { partition } = nodes.nodes.get(1)!.running;
  await (await nodes.open(4, { ...options, members: [...THREE, 4] })).start();
  nodes.network.isolate(4);
  await nodes.wipe(3);
  const replaced = await nodes.open(3, options);
  replaced.start().catch(() => {});

  await nodes.until(() => replaced.featureLevel > 0, 'node 3 has started');
  await nodes.until(() => partition.status.membership.voters.includes(3), 'node 3 votes');
  nodes.network.heal();
  await nodes.until(() => partition.status.membership.voters.includes(4), 'node 4 votes');
});

it('a node with a new disk votes again while the disk of a registered newcomer hangs', async () => {
  const options = { members: THREE, featureLevel: { min: 1, max: SCALE_LEVEL } };
  await nodes.found(THREE, options);
  await nodes.sleep(1_000);
  const { partition } = nodes.nodes.get(1)!.running;
  await (await nodes.open(4, { ...options, members: [...THREE, 4] })).start();
  const release = nodes.hangDisk(4);
  try {
    await nodes.wipe(3);
    await (await nodes.open(3, options)).start();
    await nodes.until(() => partition.status.membership.voters.toSorted().join() === '1,2,3', 'node 3 votes');
  } finally {
    release();
  }
  await nodes.until(() => partition.status.membership.voters.includes(4), 'node 4 votes');
});
