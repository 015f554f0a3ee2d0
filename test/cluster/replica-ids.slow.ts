import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { TestNodes } from './nodes.ts';

const THREE = { members: [1, 2, 3] };

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

const node = (id: number) => nodes.nodes.get(id)!;
const idsOf = (topic: string) => nodes.leader(topic)?.status.membership.replicaIds;

async function found(options = {}): Promise<void> {
  await nodes.found(THREE.members, options);
  await nodes.until(() => nodes.controller().metadata.featureLevel > 1, 'the level has risen');
}

async function moveTo(...replicas: number[]): Promise<void> {
  const { controller, metadata } = nodes.controller();
  const [outcome] = await controller.reassign([{ topic: 't', partition: 0, replicas }]);
  assert.equal(outcome!.errorMessage ?? null, null);
  await nodes.until(() => [...metadata.state.unsettled()].length === 0, `the move to ${replicas} is complete`);
}

it('a node that missed a move away and back replaces its log, and needs no snapshot', async () => {
  await found();
  await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 5, 10);
  await node(3).kill();
  await moveTo(1, 2);
  await nodes.write('t', 5, 10);
  const moving = moveTo(1, 2, 3);
  await nodes.sleep(2_000);
  await nodes.restart(3, THREE);
  await moving;
  assert.deepEqual(idsOf('t'), { 3: 2 });
  assert.equal(node(3).partition('t', 0)!.status.logEndOffset, 10);
  assert.equal(nodes.said(3, /fetching a snapshot/), false);
});

it('a new disk gets new replica ids, also in the metadata, and keeps them over restarts', async () => {
  await found();
  await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 5, 10);
  await nodes.wipe(3);
  await nodes.restart(3, THREE);
  await nodes.until(() => nodes.leader('t')?.status.isr.length === 3 && idsOf('t') !== undefined, 'it is rebuilt');
  await nodes.sleep(1_000);
  assert.deepEqual([idsOf('t'), idsOf('__meta')], [{ 3: 2 }, { 3: 1 }]);
  await node(3).kill();
  await nodes.restart(3, THREE);
  await node(1).kill();
  await nodes.write('t', 1, 10);
});

it('a former folder elects no controller that lacks metadata', async () => {
  await found();
  await node(3).kill();
  nodes.lendFolder(4, 3);
  await nodes.restart(3, THREE);
  await nodes.until(() => idsOf('__meta')?.[3] === 1 && nodes.leader('__meta')!.status.isr.length === 3, 'it votes');
  await nodes.sleep(2_000);
  await node(2).kill();
  await nodes.sleep(2_000);
  await nodes.createTopic('u', [1, 3]);
  nodes.network.isolate(1);
  await Promise.all([1, 3].map((id) => node(id).kill()));
  nodes.network.heal();
  nodes.lendFolder(3, 3);
  for (const id of [3, 2]) {
    nodes.restart(id, THREE).catch(() => {});
    await nodes.sleep(1_500);
  }
  await nodes.sleep(3_000);
  assert.equal(nodes.leader('__meta'), undefined);
});

it('a move that began before the upgrade ends, and later ones get ids', async () => {
  const settings = { 'replica.move.max.bytes.per.second': '1048576' };
  await found({ settings, featureLevel: { min: 1, max: 7 } });
  await nodes.createTopic('t', [1]);
  await nodes.write('t', 30, 500_000);
  await nodes.controller().controller.reassign([{ topic: 't', partition: 0, replicas: [2] }]);
  for (const id of THREE.members) {
    await node(id).stop();
    await nodes.restart(id, { ...THREE, settings });
  }
  await nodes.until(() => node(1).metadata.featureLevel === 8, 'the level has risen');
  assert.deepEqual(nodes.leader('t')!.status.membership.voters, [1]);
  await moveTo(2);
  assert.equal(idsOf('t'), undefined);
  await moveTo(1);
  assert.deepEqual(idsOf('t'), { 1: 1 });
  assert.equal(nodes.leader('t')!.status.highWatermark, 30);
});

it('a partition that was restarted empty may move to a node that is down with its old log', async () => {
  await found();
  await nodes.createTopic('t', [3]);
  await nodes.write('t', 5, 10);
  await node(3).kill();
  await nodes.until(() => !node(1).metadata.state.brokers.has(3), 'node 3 is fenced');
  await nodes.controller().running.admin.restartPartition({ topic: 't', partition: 0 }, 100);
  await nodes.write('t', 1, 10);
  const moving = moveTo(3);
  await nodes.sleep(1_000);
  await nodes.restart(3, THREE);
  await moving;
  const { logStartOffset, highWatermark } = node(3).partition('t', 0)!.status;
  assert.deepEqual([logStartOffset, highWatermark], [100, 101]);
});

for (const first of [
  [1, 2],
  [1, 3],
])
  it(`one of two replicas is filled again if its folder is a copy from when they were ${first}`, async () => {
    await found();
    await nodes.createTopic('t', first);
    await nodes.write('t', 5, 10);
    await node(3).kill();
    const putBack = nodes.snapshot(3);
    await nodes.restart(3, THREE);
    await moveTo(1, 2);
    await moveTo(1, 3);
    await nodes.write('t', 50, 10);
    await nodes.sleep(3_000);
    await node(3).kill();
    putBack();
    await nodes.restart(3, THREE);
    await nodes.until(() => node(3).partition('t', 0)!.status.highWatermark === 55, 'node 3 has all records');
    await nodes.write('t', 1, 10);
  });

it('a log that a recovery has kept outlasts older metadata that names its successor', async () => {
  await found();
  await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 5, 10);
  await node(3).kill();
  await moveTo(1);
  await nodes.controller().controller.reassign([{ topic: 't', partition: 0, replicas: [1, 3] }]);
  // So much that the events of the recovery arrive in a later message.
  const changes = { padding: 'x'.repeat(200_000) };
  for (let count = 0; count < 30; count++) {
    await nodes
      .controller()
      .metadata.propose([{ kind: 'configs-changed', resourceType: 999, resourceName: '', changes }]);
  }
  await nodes.sleep(1_000);
  for (const id of [1, 2]) await node(id).kill();
  await nodes.recover([2, 3], async () => true);
  await nodes.restart(2, THREE);
  nodes.restart(3, THREE).catch(() => {});
  await nodes.until(() => node(3).replicas.metrics.rebuilds > 0, 'node 3 has an empty metadata log');
  await nodes.restart(3, THREE);
  await nodes.write('t', 1, 10);
  assert.equal(nodes.said(3, /t-0 is no longer used/), false);
});

it('one of two replicas is filled again if its folder is a copy with an earlier replica of three', async () => {
  await found();
  await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 5, 10);
  await node(3).kill();
  const putBack = nodes.snapshot(3);
  await nodes.restart(3, THREE);
  await moveTo(1, 2);
  await moveTo(1, 3);
  await nodes.write('t', 50, 10);
  await nodes.sleep(3_000);
  await node(3).kill();
  putBack();
  await nodes.restart(3, THREE);
  await nodes.until(() => node(3).partition('t', 0)!.status.highWatermark === 55, 'node 3 has all records');
  await nodes.write('t', 1, 10);
});

it('a replica that lost its log elects nobody while a third one may have more records', async () => {
  const FIVE = { members: [1, 2, 3, 4, 5] };
  await nodes.found(FIVE.members);
  await nodes.until(() => nodes.controller().metadata.featureLevel > 1, 'the level has risen');
  await nodes.createTopic('t', [2, 1]);
  await node(3).kill();
  const putBack = nodes.snapshot(3);
  await nodes.restart(3, FIVE);
  await moveTo(2, 1, 3);
  await nodes.write('t', 5, 10);
  await node(1).kill();
  await nodes.until(() => nodes.controller().metadata.fencedBrokers.has(1), 'node 1 is fenced');
  await nodes.write('t', 5, 10);
  await nodes.controller().controller.reassign([{ topic: 't', partition: 0, replicas: [1, 3] }]);
  // After a stop of all nodes, nobody recognizes the copy.
  for (const id of FIVE.members) await node(id).kill();
  putBack();
  await Promise.all([1, 3, 4, 5].map((id) => nodes.restart(id, FIVE)));
  await nodes.sleep(3_000);
  assert.equal(node(1).partition('t', 0)!.status.isLeader, false);
});

for (const max of [7, 8])
  for (const first of [[1], [1, 2]])
    it(`a move from ${first} to two replicas ends although the new one is damaged, at level ${max}`, async () => {
      const settings = { 'replica.move.max.bytes.per.second': '1048576', 'memory.tail.bytes': '4194304' };
      await found({ settings, featureLevel: { min: 1, max } });
      await nodes.createTopic('t', first);
      await nodes.write('t', 20, 500_000);
      const moving = moveTo(1, 3);
      await nodes.sleep(3_000);
      (node(3).partition('t', 0) as RaftPartition).log.markDamaged('the disk has failed');
      await moving;
      assert.deepEqual(nodes.leader('t')!.status.membership.voters.toSorted(), [1, 3]);
      await nodes.until(() => node(3).partition('t', 0)!.status.highWatermark === 20, 'node 3 has all records');
    });
