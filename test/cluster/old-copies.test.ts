import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { UNKNOWN_OFFSETS } from '../../src/recovery-points/index.ts';
import { type NodeOptions, TestNodes } from './nodes.ts';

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

const settings = { 'balancer.enable': 'false' };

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

for (const [from, to] of [
  [[3], [2]],
  [
    [1, 3],
    [1, 2],
  ],
] as const)
  it(`a move from ${from} to ${to} that waits for a dead node ends when that returns as an old copy`, async () => {
    await nodes.found(THREE.members, THREE);
    const { controller, metadata } = nodes.nodes.get(1)!;
    await nodes.until(() => metadata.featureLevel > 1, 'the level has risen');
    await nodes.createTopic('t', from);
    await nodes.write('t', 5, 10);
    await nodes.sleep(500);
    await nodes.nodes.get(3)!.kill();
    const putBack = nodes.snapshot(3);
    await nodes.restart(3, THREE);
    await nodes.sleep(3_000);

    await nodes.nodes.get(3)!.kill();
    await nodes.until(() => metadata.fencedBrokers.has(3), 'node 3 is fenced');
    await controller.reassign([{ topic: 't', partition: 0, replicas: to }]);
    await nodes.sleep(1_000);
    putBack();
    const returned = await nodes.restart(3, THREE);
    assert.ok(nodes.said(3, /is an old copy/));
    assert.equal(returned.partition('t', 0)?.status.failure, undefined);

    await nodes.until(() => [...metadata.state.unsettled()].length === 0, 'the move is complete');
    await nodes.write('t', 1, 10);
    assert.equal(nodes.leader('t')!.status.highWatermark, from.length === 1 ? 6 + UNKNOWN_OFFSETS : 6);
  });
