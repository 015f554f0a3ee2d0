import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { TestNodes } from './nodes.ts';

const THREE = { members: [1, 2, 3], settings: { 'balancer.enable': 'false' } };

let nodes: TestNodes;
beforeEach(async () => {
  nodes = new TestNodes();
  await nodes.found(THREE.members, THREE);
  await nodes.until(() => nodes.controller().metadata.featureLevel > 1, 'the level has risen');
});
afterEach(() => nodes.close());

/** Returns the offset of the record. */
async function write(): Promise<number> {
  await nodes.write('t', 1, 10);
  return nodes.leader('t')!.status.highWatermark - 1;
}

async function killAll(): Promise<void> {
  await nodes.sleep(1_100);
  await Promise.all([...nodes.nodes.values()].map((node) => node.kill()));
}

async function recover(...ids: number[]): Promise<void> {
  await nodes.recover(ids, () => true);
  await Promise.all(ids.map((id) => nodes.restart(id, THREE)));
}

it('a recovery uses no offset twice if a survivor is an old copy with the only replica', async () => {
  await nodes.createTopic('t', [3]);
  await nodes.write('t', 5, 10);
  await nodes.nodes.get(3)!.kill();
  const putBack = nodes.snapshot(3);
  await nodes.restart(3, THREE);
  const used = await write();
  await killAll();
  putBack();

  await recover(1, 3);
  const offset = await write();
  assert.ok(offset > used, `offset ${offset} was used before`);
});

it('a recovery uses no offset twice in a lost partition that has skipped offsets before', async () => {
  const putBack = nodes.snapshot(3);
  await nodes.createTopic('t', [3]);
  await nodes.write('t', 5, 10);
  await nodes.sleep(1_100);
  await nodes.nodes.get(3)!.kill();
  putBack();
  await nodes.restart(3, THREE);
  const used = await write();
  await killAll();

  await recover(1);
  const offset = await write();
  assert.ok(offset > used, `offset ${offset} was used before`);
});
