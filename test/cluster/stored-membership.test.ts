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
  const stored = Promise.withResolvers<void>();
  t.mock.method(leader, 'storeMembership', () => stored.promise);
  const { controller, metadata } = nodes.controller();
  void controller.reassign([{ topic: 't', partition: 0, replicas: [leader.status.leaderId] }]);
  await nodes.until(() => leader.status.membership.voters.length === 1, 'the others have left');
  await nodes.sleep(3_000);
  const holders = () => metadata.state.assignment(leader.topicId, 0)!.holders.length;
  assert.equal(holders(), 3);
  stored.resolve();
  await nodes.until(() => holders() === 1, 'the move is complete');
});
