import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { MessageType } from '../../src/raft/index.ts';
import { TestNodes } from './nodes.ts';

it('a first voter that was down since the creation of its partition votes after the replicas were reordered', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const [one, , three] = await nodes.found([1, 2, 3]);
  await three!.kill();
  const id = await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 1, 10);
  await one!.controller.reassign([{ topic: 't', partition: 0, replicas: [1, 3, 2] }]);
  await nodes.until(() => one!.metadata.state.assignment(id, 0)!.target === undefined, 'the order has changed');
  await one!.kill();
  await nodes.restart(3, { members: [1, 2, 3] });
  await nodes.write('t', 1, 10);
});

for (const level of [7, 8])
  describe(`a replica that returns to a partition, at feature level ${level}`, () => {
    const featureLevel = { min: 1, max: level };
    let nodes: TestNodes;
    beforeEach(() => {
      nodes = new TestNodes();
    });
    afterEach(() => nodes.close());

    const replica = (id: number) => nodes.nodes.get(id)!.partition('t', 0);
    const moveTo = (...replicas: number[]) =>
      nodes.controller().controller.reassign([{ topic: 't', partition: 0, replicas }]);

    it('is no voter before it has the records', async () => {
      await nodes.found([1, 2, 3], { featureLevel });
      await nodes.createTopic('t', [1]);
      // More than one message of the leader holds, so that the first would end before the move to node 2.
      await nodes.write('t', 30, 100_000);
      await moveTo(2);
      await nodes.until(() => replica(1) === undefined, 'the replica has left node 1');

      await moveTo(1);
      await nodes.until(() => replica(1)?.status.membership.voters.includes(1) === true, 'node 1 is a voter');
      assert.equal(replica(1)!.status.logEndOffset, 30);
    });

    it('does not elect a former member that was down during its removal', async () => {
      const members = [1, 2, 3, 4, 5];
      const options = {
        members,
        featureLevel,
        settings: { 'replica.move.max.bytes.per.second': '1048576', 'memory.tail.bytes': '4194304' },
      };
      await nodes.found(members, options);
      await nodes.createTopic('t', [1, 2, 3]);
      await nodes.write('t', 5, 10);
      await nodes.sleep(500);
      await nodes.nodes.get(3)!.kill();
      await moveTo(1, 4, 5);
      await nodes.until(() => nodes.said(2, /deleting the log of t-0/), 'node 2 has deleted its log');
      await nodes.write('t', 40, 100_000);
      await moveTo(1, 2, 3);
      const isBeingFilled = () => nodes.said(2, /fetching a snapshot/) || replica(2)?.status.isEmpty === false;
      await nodes.until(isBeingFilled, 'node 2 is being filled');
      for (const node of nodes.nodes.values()) await node.kill();

      const first = Promise.all([2, 3, 4].map((id) => nodes.restart(id, options)));
      await nodes.sleep(4_000);
      assert.equal(nodes.leader('t'), undefined);
      await Promise.all([first, ...[1, 5].map((id) => nodes.restart(id, options))]);
      await nodes.until(() => `${nodes.leader('t')?.status.membership.voters}` === '1,2,3', 'the move has ended');
      assert.equal(nodes.leader('t')!.status.logEndOffset, 45);
    });

    it('refuses a leader that was deposed before its removal', async () => {
      await nodes.found([1, 2, 3], { featureLevel });
      const topicId = await nodes.createTopic('t', [1]);
      const { leaderEpoch: term } = replica(1)!.status;
      await moveTo(2);
      await nodes.until(() => replica(1) === undefined, 'the replica has left node 1');
      const { transport } = nodes.nodes.get(2)!;
      const send = transport!.send.bind(transport);
      transport!.send = (group, message, done) => group.topicId !== topicId && send(group, message, done);
      await moveTo(1);
      await nodes.until(() => replica(1) !== undefined, 'node 1 has an empty log');

      const heartbeat = { type: MessageType.Heartbeat, commit: 0, readId: 0, sentTick: 0, quiesce: false } as const;
      nodes.nodes.get(3)!.transport!.send({ topicId, partition: 0 }, { ...heartbeat, from: 3, to: 1, term });
      await nodes.sleep(10);
      assert.equal(replica(1)!.status.leaderId, -1);
    });
  });
