import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { TestNodes } from './nodes.ts';

const THREE = { members: [1, 2, 3], settings: { 'balancer.enable': 'false' } };

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

it('a copy of a data folder from before its node joined the cluster is recognized as old', async () => {
  await (await nodes.open(3, THREE)).kill();
  const putBack = nodes.snapshot(3);
  await nodes.found(THREE.members, THREE);
  await nodes.createTopic('t', [3]);
  await nodes.write('t', 5, 10);
  await nodes.sleep(3_000);
  await nodes.nodes.get(3)!.kill();
  putBack();

  const node = await nodes.restart(3, THREE);
  await nodes.until(() => nodes.leader('t') !== undefined, 'it has a leader');
  await nodes.write('t', 1, 10);
  assert.ok(nodes.leader('t')!.status.highWatermark > 5, 'no offset is used twice');
  assert.deepEqual(node.fatal, []);
});

it('a recovery with the intact folder keeps all records if the others were found to be old copies', async () => {
  await nodes.found(THREE.members, THREE);
  await nodes.createTopic('t', [1, 2, 3]);
  await nodes.sleep(1_000);
  const copies = [2, 3].map((id) => nodes.snapshot(id));
  await nodes.write('t', 5, 10);
  await nodes.sleep(3_000);
  nodes.network.isolate(1);
  for (const id of [2, 3]) await nodes.nodes.get(id)!.kill();
  for (const putBack of copies) putBack();
  await Promise.all([2, 3].map((id) => nodes.restart(id, THREE)));
  nodes.network.heal();
  await nodes.until(() => [2, 3].every((id) => nodes.nodes.get(id)!.fatal.length > 0), 'both have stopped');
  await Promise.all([...nodes.nodes.values()].map((node) => node.kill()));

  await nodes.recover([1], ({ partitions }) => {
    assert.equal(partitions.find(({ topic }) => topic === 't')!.endOffset, 5);
    return true;
  });
  await nodes.restart(1, THREE);
  await nodes.until(() => nodes.leader('t') !== undefined, 'it has a leader');
});

it('a cluster whose folders were all restored, one after another, starts after a restart of all nodes', async () => {
  await nodes.found(THREE.members, THREE);
  await nodes.createTopic('t', [1, 2, 3]);
  await nodes.sleep(1_000);
  const copies = THREE.members.map((id) => nodes.snapshot(id));
  await nodes.write('t', 5, 10);
  await nodes.sleep(3_000);
  for (const id of [1, 2]) await nodes.nodes.get(id)!.kill();
  for (const id of [1, 2]) {
    copies[id - 1]!();
    (await nodes.open(id, THREE)).start().catch(() => {});
  }
  await nodes.sleep(4_000);
  for (const id of THREE.members) await nodes.nodes.get(id)!.kill();
  await nodes.sleep(8_000);
  copies[2]!();
  let started = 0;
  for (const id of THREE.members) void nodes.restart(id, THREE).then(() => started++);
  await nodes.until(() => started === 3, 'all have started');
  assert.ok([...nodes.nodes.values()].every(({ state }) => state.record.wasCalledOld !== true));
});
