import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { TestNodes } from './nodes.ts';

const THREE = { members: [1, 2, 3], settings: { 'balancer.enable': 'false' } };
/** The second event loop of node 3. */
const LOOP = { ...THREE, members: [1, 2, 3, 4], owner: 3 };

let nodes: TestNodes;
beforeEach(async () => {
  nodes = new TestNodes();
  await nodes.found(THREE.members, THREE);
  await nodes.restart(4, LOOP);
  await nodes.until(() => nodes.controller().metadata.featureLevel > 1, 'the level has risen');
});
afterEach(() => nodes.close());

/** Returns the offset of the record. */
async function write(): Promise<number> {
  await nodes.write('t', 1, 10);
  return nodes.leader('t')!.status.highWatermark - 1;
}

it('a recovery uses no offset twice on a further event loop of a marked old copy', async () => {
  await nodes.createTopic('t', [4]);
  await nodes.write('t', 5, 10);
  await nodes.sleep(500);
  const copies = [3, 4].map((id) => nodes.snapshot(id));
  const used = await write();
  await nodes.sleep(1_100);
  await Promise.all([...nodes.nodes.values()].map((node) => node.kill()));
  for (const putBack of copies) putBack();
  // The further event loops start only after the first one has been rebuilt.
  const three = await nodes.open(3, THREE);
  await three.state.update({ isOldCopy: true, rollbacks: 1 });
  await three.kill();

  await nodes.recover([1, 3, 4], () => true);
  await Promise.all([nodes.restart(1, THREE), nodes.restart(3, THREE)]);
  await nodes.restart(4, LOOP);
  const offset = await write();
  assert.ok(offset > used, `offset ${offset} was used before`);
});
