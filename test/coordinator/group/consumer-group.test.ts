import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { describeConsumerGroup } from '../../../src/coordinator/group/core/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { leaveGroup } from '../support/classic-client.ts';
import { ConsumerClient, converge, GROUP } from '../support/consumer-client.ts';
import { CoreHarness } from '../support/core-harness.ts';

describe('Consumer group: join', () => {
  it('the first member gets all partitions at once', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 3);
    const a = new ConsumerClient(harness, 'a');
    const { errorCode, memberEpoch, heartbeatIntervalMs } = a.heartbeat();
    assert.deepEqual([errorCode, memberEpoch, heartbeatIntervalMs], [ErrorCode.NONE, 2, 5000]);
    assert.deepEqual(a.partitions(id), [0, 1, 2]);
    assert.equal(a.heartbeat().assignment, null, 'unchanged assignments are not sent again');
    assert.equal(harness.core.consumerGroup(GROUP)!.state, 'Stable');
  });

  it('a member can subscribe to a topic before it exists', () => {
    const harness = new CoreHarness();
    const a = new ConsumerClient(harness, 'a');
    assert.deepEqual([...a.heartbeat().assignment!], []);
    const { id } = harness.topic('t', 1);
    a.heartbeat();
    assert.deepEqual(a.partitions(id), [0]);
  });

  it('a partition is assigned to its new owner only when the old one has revoked it', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 2);
    const a = new ConsumerClient(harness, 'a');
    const b = new ConsumerClient(harness, 'b');
    a.heartbeat();
    const joined = b.heartbeat();
    assert.equal(joined.memberEpoch, 3);
    assert.deepEqual(b.partitions(id), [], 'a still owns everything');
    const revoking = a.send({ reported: new Map([[id, [0, 1]]]) });
    assert.equal(revoking.memberEpoch, 2, 'a keeps its epoch while it has partitions to revoke');
    assert.deepEqual(revoking.assignment!.get(id), [0]);
    b.heartbeat();
    assert.deepEqual(b.partitions(id), [], 'a has not confirmed the revocation');
    const done = a.send({ reported: new Map([[id, [0]]]) });
    assert.equal(done.memberEpoch, 3);
    b.heartbeat();
    assert.deepEqual(b.partitions(id), [1]);
    assert.equal(harness.core.consumerGroup(GROUP)!.state, 'Stable');
  });

  it('a full consumer group refuses new members', () => {
    const harness = new CoreHarness();
    harness.settings.consumerSizeMax = 1;
    harness.topic('t', 1);
    new ConsumerClient(harness, 'a').heartbeat();
    assert.equal(new ConsumerClient(harness, 'b').heartbeat().errorCode, ErrorCode.GROUP_MAX_SIZE_REACHED);
    assert.equal(new ConsumerClient(harness, 'a').heartbeat().errorCode, ErrorCode.NONE, 'known members may rejoin');
  });

  it('a heartbeat for an unknown group does not create it', () => {
    const harness = new CoreHarness();
    const { errorCode, memberEpoch, memberId } = new ConsumerClient(harness, 'a').send({ memberEpoch: 5 });
    assert.deepEqual([errorCode, memberEpoch, memberId], [ErrorCode.UNKNOWN_MEMBER_ID, 0, null]);
    assert.equal(new ConsumerClient(harness, 'a').send({ memberEpoch: -1 }).errorCode, ErrorCode.GROUP_ID_NOT_FOUND);
    assert.equal(harness.core.groups.size, 0);
  });
});

describe('Consumer group: epochs', () => {
  it('a member with a wrong epoch is fenced, but not one that missed the last response', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 2);
    const a = new ConsumerClient(harness, 'a');
    a.heartbeat();
    new ConsumerClient(harness, 'b').heartbeat();
    a.send({ reported: new Map([[id, [0, 1]]]) });
    assert.equal(a.send({ reported: new Map([[id, [0]]]) }).memberEpoch, 3);
    const lost = a.send({ memberEpoch: 2, reported: new Map([[id, [0]]]) });
    assert.equal(lost.errorCode, ErrorCode.NONE);
    assert.equal(lost.memberEpoch, 3);
    const foreign = a.send({ memberEpoch: 2, reported: new Map([[id, [1]]]) });
    assert.equal(foreign.errorCode, ErrorCode.FENCED_MEMBER_EPOCH, 'it must not keep revoked partitions');
    assert.equal(a.send({ memberEpoch: 9 }).errorCode, ErrorCode.FENCED_MEMBER_EPOCH);
    assert.equal(a.send({ memberEpoch: 1 }).errorCode, ErrorCode.FENCED_MEMBER_EPOCH);
    assert.equal(new ConsumerClient(harness, 'x').send({ memberEpoch: 3 }).errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
  });

  it('a member that rejoins with epoch 0 keeps its partitions', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 2);
    const a = new ConsumerClient(harness, 'a');
    a.heartbeat();
    const again = new ConsumerClient(harness, 'a').heartbeat();
    assert.equal(again.memberEpoch, 2);
    assert.deepEqual(again.assignment!.get(id), [0, 1]);
  });

  it('the group epoch increases when a topic gets partitions or is deleted', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 1);
    const a = new ConsumerClient(harness, 'a');
    a.heartbeat();
    harness.topic('t', 2);
    assert.equal(a.heartbeat().memberEpoch, 3);
    assert.deepEqual(a.partitions(id), [0, 1]);
    harness.deleteTopic('t');
    converge([a], 3);
    assert.deepEqual(a.partitions(id), []);
  });
});

describe('Consumer group: leave', () => {
  it('an administrator can remove members of either protocol', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 3);
    const a = new ConsumerClient(harness, 'a');
    const [b, c] = [new ConsumerClient(harness, 'b'), new ConsumerClient(harness, 'c', { instanceId: 'static' })];
    converge([a, b, c]);
    const left = leaveGroup(harness, [
      { memberId: 'b', groupInstanceId: null },
      { memberId: '', groupInstanceId: 'static' },
      { memberId: 'gone', groupInstanceId: null },
    ]);
    assert.deepEqual(
      left.map(({ errorCode }) => errorCode),
      [ErrorCode.NONE, ErrorCode.NONE, ErrorCode.UNKNOWN_MEMBER_ID],
    );
    converge([a], 3);
    assert.deepEqual(a.partitions(id), [0, 1, 2]);
    assert.equal(b.heartbeat().errorCode, ErrorCode.UNKNOWN_MEMBER_ID, 'it learns that it is out');
  });

  it('the partitions of a member that leaves are assigned to the others', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 4);
    const a = new ConsumerClient(harness, 'a');
    const b = new ConsumerClient(harness, 'b');
    converge([a, b]);
    const left = b.send({ memberEpoch: -1 });
    assert.deepEqual([left.errorCode, left.memberEpoch], [ErrorCode.NONE, -1]);
    converge([a], 2);
    assert.deepEqual(a.partitions(id), [0, 1, 2, 3]);
  });

  it('a member whose session expires is fenced', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 2);
    const a = new ConsumerClient(harness, 'a');
    const b = new ConsumerClient(harness, 'b');
    converge([a, b]);
    harness.advance(30_000);
    a.heartbeat();
    harness.advance(20_000);
    converge([a], 2);
    assert.deepEqual(a.partitions(id), [0, 1]);
    assert.equal(b.heartbeat().errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
  });

  it('a member that does not revoke partitions within its rebalance timeout is fenced', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 2);
    const a = new ConsumerClient(harness, 'a');
    const b = new ConsumerClient(harness, 'b');
    a.heartbeat();
    b.heartbeat();
    for (let second = 0; second <= 60; second += 5) {
      a.send({ reported: new Map([[id, [0, 1]]]) });
      b.heartbeat();
      harness.advance(5_000);
    }
    assert.equal(a.send({ memberEpoch: 2 }).errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
    converge([b], 2);
    assert.deepEqual(b.partitions(id), [0, 1]);
  });

  it('a group without members survives a restart', () => {
    const harness = new CoreHarness();
    harness.topic('t', 1);
    const a = new ConsumerClient(harness, 'a');
    a.heartbeat();
    a.send({ memberEpoch: -1 });
    const group = harness.replayed().consumerGroup(GROUP)!;
    assert.equal(group.state, 'Empty');
    assert.equal(group.groupEpoch, 3);
  });
});

describe('Consumer group: static members', () => {
  it('a static member returns with a new id to its partitions, without a new group epoch', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 2);
    const a = new ConsumerClient(harness, 'a1', { instanceId: 'i' });
    const b = new ConsumerClient(harness, 'b');
    converge([a, b]);
    const had = a.partitions(id);
    const { groupEpoch } = harness.core.consumerGroup(GROUP)!;
    const early = new ConsumerClient(harness, 'a2', { instanceId: 'i' });
    assert.equal(early.heartbeat().errorCode, ErrorCode.UNRELEASED_INSTANCE_ID);
    assert.equal(a.send({ memberEpoch: -2 }).memberEpoch, -2);
    b.heartbeat();
    const back = new ConsumerClient(harness, 'a2', { instanceId: 'i' });
    back.heartbeat();
    assert.deepEqual(back.partitions(id), had);
    assert.equal(back.memberEpoch, groupEpoch);
    assert.equal(harness.core.consumerGroup(GROUP)!.groupEpoch, groupEpoch);
    assert.equal(a.send({ memberEpoch: groupEpoch }).errorCode, ErrorCode.FENCED_INSTANCE_ID);
    assert.ok(!harness.replayed().consumerGroup(GROUP)!.members.has('a1'));
  });

  it('a static member that does not return within its session is removed', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 2);
    const a = new ConsumerClient(harness, 'a1', { instanceId: 'i' });
    const b = new ConsumerClient(harness, 'b');
    converge([a, b]);
    a.send({ memberEpoch: -2 });
    for (let round = 0; round < 10; round++) {
      harness.advance(5_000);
      b.heartbeat();
    }
    assert.deepEqual(b.partitions(id), [0, 1]);
  });
});

describe('Consumer group: subscriptions', () => {
  it('a regular expression follows topics that are created and deleted', () => {
    const harness = new CoreHarness();
    const one = harness.topic('foo-1', 1);
    harness.topic('bar', 1);
    const a = new ConsumerClient(harness, 'a', { subscribedTopicNames: null, subscribedTopicRegex: 'foo-.*' });
    a.heartbeat();
    assert.deepEqual([...a.owned], [[one.id, [0]]]);
    const two = harness.topic('foo-2', 2);
    a.heartbeat();
    assert.deepEqual(a.partitions(two.id), [0, 1]);
    assert.ok(harness.core.consumerGroup(GROUP)!.isSubscribedTo('foo-2'));
    assert.deepEqual(harness.replayed().consumerGroup(GROUP)!.regexes.get('foo-.*')!.topics, ['foo-1', 'foo-2']);
    a.heartbeat({ subscribedTopicRegex: '', subscribedTopicNames: ['bar'] });
    assert.equal(harness.core.consumerGroup(GROUP)!.regexes.size, 0, 'no member uses the pattern');
  });

  it('a regular expression follows the rights of its own subscriber within ten minutes', () => {
    const harness = new CoreHarness();
    const a = new ConsumerClient(harness, 'a', { subscribedTopicNames: null, subscribedTopicRegex: 'foo-.*' });
    const b = new ConsumerClient(harness, 'b');
    const denied = { mayDescribe: () => false };
    a.heartbeat(denied);
    const foo = harness.topic('foo-1', 1);
    b.heartbeat();
    a.heartbeat(denied);
    assert.deepEqual([...a.owned], []);
    for (let seconds = 0; seconds < 600; seconds += 5) {
      harness.advance(5_000);
      b.heartbeat(denied);
      a.heartbeat();
    }
    assert.deepEqual([...a.owned], [[foo.id, [0]]]);
  });

  it('an invalid regular expression is refused', () => {
    const harness = new CoreHarness();
    const a = new ConsumerClient(harness, 'a', { subscribedTopicNames: null, subscribedTopicRegex: '(' });
    assert.equal(a.heartbeat().errorCode, ErrorCode.INVALID_REGULAR_EXPRESSION);
    assert.equal(harness.core.groups.size, 0);
  });

  it('members of one group can have different subscriptions', () => {
    const harness = new CoreHarness();
    const t = harness.topic('t', 2);
    const u = harness.topic('u', 2);
    const a = new ConsumerClient(harness, 'a', { subscribedTopicNames: ['t', 'u'] });
    const b = new ConsumerClient(harness, 'b', { subscribedTopicNames: ['u'] });
    converge([a, b]);
    assert.deepEqual(a.partitions(t.id), [0, 1]);
    assert.deepEqual(b.partitions(u.id), [0, 1]);
  });

  it('a member loses the partitions of a topic as soon as it no longer subscribes to it', () => {
    const harness = new CoreHarness();
    const t = harness.topic('t', 2);
    const u = harness.topic('u', 1);
    const a = new ConsumerClient(harness, 'a', { subscribedTopicNames: ['t', 'u'] });
    a.heartbeat();
    a.heartbeat({ subscribedTopicNames: ['u'] });
    a.heartbeat();
    assert.deepEqual(a.partitions(t.id), []);
    assert.deepEqual(a.partitions(u.id), [0]);
  });
});

describe('Consumer group: description', () => {
  it('a description has epochs, assignor, current and target assignments', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 2);
    const a = new ConsumerClient(harness, 'a', { serverAssignor: 'range' });
    a.heartbeat();
    new ConsumerClient(harness, 'b').heartbeat();
    const group = describeConsumerGroup(harness.core, GROUP);
    assert.deepEqual(
      [group.groupState, group.groupEpoch, group.assignmentEpoch, group.assignorName],
      ['Reconciling', 3, 3, 'range'],
    );
    const [first, second] = group.members;
    assert.deepEqual(first!.assignment, [{ topicId: id, topicName: 't', partitions: [0, 1] }]);
    assert.deepEqual(first!.targetAssignment, [{ topicId: id, topicName: 't', partitions: [0] }]);
    assert.deepEqual(second!.assignment, []);
    assert.equal(second!.memberType, 1);
    assert.equal(describeConsumerGroup(harness.core, 'none').errorCode, ErrorCode.GROUP_ID_NOT_FOUND);
  });

  it('a description shows a partition with its old owner until that has revoked it', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 2);
    const a = new ConsumerClient(harness, 'a');
    a.heartbeat();
    new ConsumerClient(harness, 'b').heartbeat();
    const shown = () => describeConsumerGroup(harness.core, GROUP).members[0]!.assignment[0]!.partitions;
    const revoking = a.send({ reported: new Map([[id, [0, 1]]]) });
    assert.deepEqual(revoking.assignment!.get(id), [0]);
    assert.deepEqual(shown(), [0, 1]);
    a.send({ reported: new Map([[id, [0]]]) });
    assert.deepEqual(shown(), [0]);
  });
});
