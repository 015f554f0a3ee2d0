import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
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
