import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { type NodeOptions, TestNodes } from './nodes.ts';

const settings = { 'balancer.enable': 'false' };

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

/** Returns the offset of the record. */
async function write(): Promise<number> {
  await nodes.write('t', 1, 10);
  return nodes.leader('t')!.status.highWatermark - 1;
}

/** Copies the folder of a node, writes a record to its sole replica, and starts the node from the copy. */
async function assertNoOffsetTwice(nodeId: number, options: NodeOptions): Promise<void> {
  await nodes.sleep(1_100);
  const putBack = nodes.snapshot(nodeId);
  const used = await write();
  await nodes.sleep(1_100);
  await nodes.nodes.get(nodeId)!.kill();
  putBack();
  nodes.network.heal();
  await nodes.restart(nodeId, options);
  const offset = await write();
  assert.ok(offset > used, `offset ${offset} was used before`);
}

it('an old copy is recognized although one peer has missed its later writes', async () => {
  const options = { members: [1, 2, 3], settings };
  await nodes.found(options.members, options);
  await nodes.until(() => nodes.controller().metadata.featureLevel > 1, 'the level has risen');
  const [copied, unaware] = options.members.filter((id) => id !== nodes.controller().nodeId);
  await nodes.createTopic('t', [copied!]);
  await nodes.write('t', 5, 10);
  await nodes.sleep(1_100);
  nodes.network.cut(copied!, unaware!);
  await assertNoOffsetTwice(copied!, options);
});
