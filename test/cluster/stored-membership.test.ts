import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestNodes } from './nodes.ts';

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
