import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { TestNodes } from './nodes.ts';

const THREE = { members: [1, 2, 3] };

let nodes: TestNodes;
beforeEach(async () => {
  nodes = new TestNodes();
  await nodes.found(THREE.members);
  await nodes.until(() => nodes.controller().metadata.featureLevel > 1, 'the level has risen');
});
afterEach(() => nodes.close());

const node = (id: number) => nodes.nodes.get(id)!;
const replica = (id: number) => node(id).partition('t', 0) as RaftPartition;

async function moveTo(...replicas: number[]): Promise<void> {
  const { controller, metadata } = nodes.controller();
  await controller.reassign([{ topic: 't', partition: 0, replicas }]);
  await nodes.until(() => [...metadata.state.unsettled()].length === 0, `the move to ${replicas} is complete`);
}

/** Copies the folder of node 3. Returns a function that restarts the node with the copy. */
async function copyFolder(): Promise<() => Promise<unknown>> {
  await node(3).kill();
  const putBack = nodes.snapshot(3);
  await nodes.restart(3, THREE);
  return async () => {
    await node(3).kill();
    putBack();
    return nodes.restart(3, THREE);
  };
}

for (const first of [[1], [1, 3]])
  it(`offsets of lost cached records are skipped although the other folder is a copy from when they were ${first}`, async () => {
    await nodes.createTopic('t', first, { 'write.caching': 'true' });
    const restoreCopy = await copyFolder();
    await moveTo(1, 3);
    await nodes.write('t', 20, 10);
    assert.ok(replica(1).log.durableIndex < replica(1).log.lastIndex);
    const losePower = nodes.snapshot(1);
    await node(1).kill();
    losePower();
    await Promise.all([restoreCopy(), nodes.restart(1, THREE)]);
    await nodes.write('t', 1, 10);
    assert.ok(nodes.leader('t')!.status.logEndOffset > 20);
  });

for (const first of [[3], [1, 2, 3]])
  for (const isBefore of [true, false])
    it(`a replica that was one of ${first} is filled again from a copy ${isBefore ? 'without' : 'with'} its log`, async () => {
      const before = isBefore ? await copyFolder() : undefined;
      await nodes.createTopic('t', first);
      await nodes.write('t', 5, 10);
      const restoreCopy = before ?? (await copyFolder());
      await moveTo(1, 3);
      await nodes.write('t', 50, 10);
      await nodes.sleep(3_000);
      await restoreCopy();
      await nodes.until(() => replica(3).status.highWatermark === 55, 'node 3 has all records');
      await nodes.write('t', 1, 10);
    });

for (const first of [[1], [1, 3]])
  it(`a replica that is filled again does not lead as the only voter that it once was, after ${first}`, async () => {
    await nodes.createTopic('t', first);
    await nodes.write('t', 1, 10);
    await nodes.sleep(500);
    const restoreCopy = await copyFolder();
    await moveTo(3);
    await nodes.write('t', 20, 500_000);
    await moveTo(1, 3);
    await nodes.sleep(3_000);
    const before = replica(3);
    const restoring = restoreCopy();
    await nodes.until(() => replica(3) !== before && replica(3).status.highWatermark > 1, 'node 3 has some records');
    await node(1).kill();
    await restoring;
    await nodes.sleep(3_000);
    assert.equal(replica(3).isLeader, false);
    await nodes.restart(1, THREE);
    await nodes.write('t', 1, 10);
    assert.equal(nodes.leader('t')!.status.highWatermark, 22);
  });

it('a move of two replicas ends although the one that stays is damaged while three vote', async () => {
  await nodes.createTopic('t', [1, 2]);
  await nodes.write('t', 5, 10);
  const moving = moveTo(3, 2);
  await nodes.until(() => replica(2).membership.voters.length === 3, 'three replicas vote');
  replica(2).log.markDamaged('the disk has failed');
  await moving;
  await nodes.until(() => replica(2).status.highWatermark === 5, 'node 2 has all records');
  await nodes.write('t', 1, 10);
});

it('a learner that is damaged as it becomes one of two voters says that it stays offline', async () => {
  await nodes.createTopic('t', [1]);
  await nodes.write('t', 5, 10);
  const { group } = replica(1);
  const change = group.changeMembership.bind(group);
  group.changeMembership = (next) => {
    if (group.membership.learners.length > 0) replica(3).log.markDamaged('the disk has failed');
    return change(next);
  };
  const { controller, metadata } = nodes.controller();
  await controller.reassign([{ topic: 't', partition: 0, replicas: [1, 3] }]);
  await nodes.sleep(10_000);
  assert.deepEqual(metadata.state.assignment(replica(1).topicId, 0)!.lost, [3]);
  const lines = node(3).lines.join('\n');
  assert.doesNotMatch(lines, /t-0 is rebuilt/);
  assert.match(lines, /t-0 stays offline on this node: .*the disk has failed.*--recover/);
});
