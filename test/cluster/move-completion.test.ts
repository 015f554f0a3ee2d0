import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it, test } from 'node:test';
import { MessageType } from '../../src/raft/index.ts';
import { TestNodes } from './nodes.ts';

describe('a reassignment', () => {
  let nodes: TestNodes;
  beforeEach(() => {
    nodes = new TestNodes();
  });
  afterEach(() => nodes.close());

  it('a reassignment completes although its only target lost its data meanwhile', async () => {
    const members = [1, 2, 3];
    await nodes.found(members);
    const one = nodes.nodes.get(1)!;
    const options = { validateOnly: false };
    const assignments = new Map([[0, [1]]]);
    const wanted = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: new Map() };
    const { id } = await one.controller.createTopic(wanted, options);
    // Drops all entries of the partition, so that the move has not completed when the node is lost.
    const send = one.transport!.send.bind(one.transport!);
    one.transport!.send = (group, message, done) => {
      if (group.topicId !== id || message.type !== MessageType.Append) return send(group, message, done);
      done?.();
      return true;
    };
    await one.controller.reassign([{ topic: 't', partition: 0, replicas: [2] }]);
    await nodes.until(() => one.partition('t', 0)!.status.membership.learners.includes(2), 'node 2 is a learner');
    await nodes.wipe(2);
    one.transport!.send = send;
    await (await nodes.open(2, { members })).start();
    const assignment = () => one.metadata.state.assignment(id, 0)!;
    await nodes.until(() => assignment().target === undefined, `the end of the move: ${JSON.stringify(assignment())}`);
    assert.deepEqual(assignment().replicas, [2]);
  });

  for (const lost of [2, 4]) {
    it(`keeps the replica that is to leave while node ${lost} of the target is rebuilt`, async () => {
      const settings = { 'replica.move.max.bytes.per.second': '1048576', 'memory.tail.bytes': '1048576' };
      const options = { members: [1, 2, 3, 4], settings };
      const [one] = await nodes.found(options.members, options);
      const id = await nodes.createTopic('t', [1, 2, 3]);
      await nodes.write('t', 40, 100_000);
      const leader = nodes.leader('t')!;
      let votersMin = 3;
      leader.onStateChange(() => {
        votersMin = Math.min(votersMin, leader.status.membership.voters.length);
      });
      await one!.controller.reassign([{ topic: 't', partition: 0, replicas: [1, 2, 4] }]);
      await nodes.until(() => leader.status.membership.learners.includes(4), 'the copy has begun');
      await nodes.wipe(lost);
      await nodes.restart(lost, options);
      await nodes.until(() => one!.metadata.state.assignment(id, 0)!.target === undefined, 'the move has ended');
      assert.deepEqual(leader.status.membership.voters, [1, 2, 4]);
      assert.equal(votersMin, 3);
    });
  }
});

test('a move is complete only when the disk of its leader has the new membership', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await nodes.found([1, 2, 3]);
  await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 1, 10);
  const leader = nodes.leader('t')!;
  const stored = Promise.withResolvers<boolean>();
  t.mock.method(leader, 'storeMembership', () => stored.promise);
  const { controller, metadata } = nodes.controller();
  void controller.reassign([{ topic: 't', partition: 0, replicas: [leader.status.leaderId] }]);
  await nodes.until(() => leader.status.membership.voters.length === 1, 'the others have left');
  await nodes.sleep(3_000);
  const holders = () => metadata.state.assignment(leader.topicId, 0)!.holders.length;
  assert.equal(holders(), 3);
  stored.resolve(true);
  await nodes.until(() => holders() === 1, 'the move is complete');
});

test('the old replica stays until the new voters know of the change, so they survive the loss of the leader', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await nodes.found([1, 2, 3, 4, 5], { settings: { 'balancer.enable': 'false' } });
  const id = await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 5, 10);
  await nodes.controller().running.partition.transferLeadership(5);
  await nodes.sleep(1_000);
  const first = nodes.nodes.get(1)!;
  const { lastIndex } = [...first.logs.logs.values()].find((log) => log.id.topic === 't')!;
  // After the entries for the learner and for the joint configuration.
  const leaveIndex = lastIndex + 3;
  const transport = first.transport!;
  const send = transport.send.bind(transport);
  let isCut = false;
  transport.send = (group, message, ...rest) => {
    if (group.topicId === id && 'commit' in message && message.commit >= leaveIndex) {
      isCut = true;
      for (const follower of [2, 4]) nodes.network.cut(1, follower);
    }
    return send(group, message, ...rest);
  };
  await nodes.nodes.get(5)!.controller.reassign([{ topic: 't', partition: 0, replicas: [1, 2, 4] }]);
  await nodes.until(() => isCut, 'the change is committed');
  await nodes.sleep(5_000);
  await first.kill();
  nodes.nodes.delete(1);
  nodes.network.heal();
  await nodes.until(() => nodes.leader('t')?.status.highWatermark === 5, 'a new leader');
});

test('the entries to copy are unknown, not 0, until the leader has added the new replica', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const three = (await nodes.found([1, 2, 3]))[2]!;
  const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments: new Map([[0, [1, 2]]]) };
  await three.controller.createTopic({ ...topic, configs: new Map() }, { validateOnly: false });
  const image = () => three.metadata.topic('t')?.partitions[0];
  await nodes.until(() => (image()?.leaderId ?? -1) !== -1, 't has a leader');
  await nodes.sleep(500);
  // Without its follower, the leader cannot commit the change of members.
  nodes.network.cut(1, 2);
  await three.controller.reassign([{ topic: 't', partition: 0, replicas: [1, 2, 3] }]);
  const { reassignments } = await three.running.admin.status();
  assert.deepEqual([...reassignments[0]!.lagEntries], [[3, undefined]]);
});
