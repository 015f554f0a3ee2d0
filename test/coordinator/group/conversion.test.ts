import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { writeAssignment } from '../../../src/coordinator/group/core/embedded-protocol.ts';
import { commitOffsets, describeConsumerGroup, expireOffsets } from '../../../src/coordinator/group/core/index.ts';
import type { PartitionsByTopic } from '../../../src/coordinator/group/records/assignment.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { ClassicClient, formGroup, GROUP, leaveGroup } from '../support/classic-client.ts';
import { ConsumerClient } from '../support/consumer-client.ts';
import { CooperativeClient } from '../support/cooperative-client.ts';
import { CoreHarness } from '../support/core-harness.ts';

describe('Conversion of an empty group', () => {
  it('an empty classic group becomes a consumer group with the first member that joins', () => {
    const harness = new CoreHarness();
    harness.topic('t', 1);
    formGroup(harness, [new ClassicClient(harness)]);
    harness.advance(10_001);
    assert.equal(harness.core.classicGroup(GROUP)!.state, 'Empty');
    assert.equal(new ConsumerClient(harness, 'a').heartbeat().errorCode, ErrorCode.NONE);
    assert.equal(harness.core.groups.get(GROUP)!.kind, 'consumer');
    assert.equal(harness.replayed().groups.get(GROUP)!.kind, 'consumer');
  });

  it('an empty consumer group becomes a classic group with the first member that joins', () => {
    const harness = new CoreHarness();
    harness.topic('t', 1);
    const a = new ConsumerClient(harness, 'a');
    a.heartbeat();
    a.send({ memberEpoch: -1 });
    formGroup(harness, [new ClassicClient(harness)]);
    assert.equal(harness.core.classicGroup(GROUP)!.state, 'Stable');
    const replayed = harness.replayed().classicGroup(GROUP)!;
    assert.equal(replayed.state, 'Stable');
    assert.equal(replayed.members.size, 1);
  });

  for (const hasFailover of [false, true]) {
    it(`offsets keep their retention time if ${hasFailover ? 'a failover ends' : 'a client gives up'} the join`, () => {
      const harness = new CoreHarness();
      harness.settings.offsetsRetentionMs = 5_000;
      harness.settings.initialRebalanceDelayMs = 3_000;
      const { id } = harness.topic('t', 1);
      const a = new ConsumerClient(harness, 'a');
      a.heartbeat();
      const sender = { memberId: 'a', groupInstanceId: null, generationIdOrMemberEpoch: a.memberEpoch, apiVersion: 9 };
      const partitions = [{ partition: 0, offset: 42, leaderEpoch: -1, metadata: '' }];
      const topics = [{ topic: 't', topicId: id, partitions }];
      commitOffsets(harness.core, { ...sender, groupId: GROUP, retentionTimeMs: -1, topics }, () => {});
      harness.advance(6_000);
      a.send({ memberEpoch: -1 });
      if (hasFailover) {
        new ClassicClient(harness).enter();
        harness.restart();
      } else new ClassicClient(harness).join();
      const offsetAfter = (ms: number) => {
        harness.advance(ms);
        Array.from(expireOffsets(harness.core));
        return harness.core.offsets.get(GROUP, 't', 0)?.offset;
      };
      assert.deepEqual([offsetAfter(4_000), offsetAfter(1_000)], [42, undefined]);
    });
  }
});

/** Lets all clients take one step per round, with a little time between the rounds. */
function run(harness: CoreHarness, classics: readonly CooperativeClient[], consumers: readonly ConsumerClient[] = []) {
  for (let round = 0; round < 40; round++) {
    for (const classic of classics) classic.step();
    for (const consumer of consumers) consumer.heartbeat();
    assertDisjoint([...classics.map((classic) => classic.ownsNow), ...consumers.map((consumer) => consumer.owned)]);
    harness.advance(500);
  }
}

function assertDisjoint(all: readonly PartitionsByTopic[]): void {
  const seen = new Set<string>();
  for (const owned of all) {
    for (const [topicId, partitions] of owned) {
      for (const partition of partitions) {
        assert.ok(!seen.has(`${topicId}-${partition}`), `partition ${partition} has one owner`);
        seen.add(`${topicId}-${partition}`);
      }
    }
  }
}

describe('Conversion of a group with members', () => {
  it('a classic group becomes a consumer group, and no partition has two owners meanwhile', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 6);
    const classics = [new CooperativeClient(harness), new CooperativeClient(harness)];
    run(harness, classics);
    assert.deepEqual(
      classics.map(({ owned }) => owned.length),
      [3, 3],
    );
    const consumer = new ConsumerClient(harness, 'new');
    run(harness, classics, [consumer]);
    assert.equal(harness.core.groups.get(GROUP)!.kind, 'consumer');
    assert.deepEqual([...classics.map(({ owned }) => owned.length), consumer.partitions(id).length], [2, 2, 2]);
    const described = describeConsumerGroup(harness.core, GROUP);
    assert.deepEqual(
      described.members.map(({ memberType }) => memberType),
      [0, 0, 1],
    );
    assert.equal(described.groupState, 'Stable');
    assert.equal(harness.replayed().consumerGroup(GROUP)!.members.size, 3);
  });

  it('a classic group is not converted if the policy forbids it or its protocol cannot be decoded', () => {
    const harness = new CoreHarness();
    harness.topic('t', 2);
    run(harness, [new CooperativeClient(harness)]);
    harness.settings.migrationPolicy = 'downgrade';
    assert.equal(new ConsumerClient(harness, 'new').heartbeat().errorCode, ErrorCode.GROUP_ID_NOT_FOUND);
    const other = new CoreHarness();
    const protocols = [{ name: 'range', metadata: Buffer.from([0, 0]) }];
    formGroup(other, [new ClassicClient(other, { protocols })]);
    assert.equal(new ConsumerClient(other, 'new').heartbeat().errorCode, ErrorCode.GROUP_ID_NOT_FOUND);
    assert.equal(other.core.classicGroup(GROUP)!.state, 'Stable');
  });

  it('the group becomes classic again when the last member of the consumer protocol leaves', () => {
    const harness = new CoreHarness();
    harness.topic('t', 4);
    const classics = [new CooperativeClient(harness), new CooperativeClient(harness)];
    const consumer = new ConsumerClient(harness, 'new');
    run(harness, classics);
    run(harness, classics, [consumer]);
    consumer.send({ memberEpoch: -1 });
    consumer.owned = new Map();
    assert.equal(harness.core.classicGroup(GROUP)!.state, 'PreparingRebalance');
    const { memberId, generationId } = classics[0]!.client;
    assert.equal(harness.core.classicGroup(GROUP)!.generationId, generationId);
    assert.ok(harness.core.classicGroup(GROUP)!.members.has(memberId));
    assert.ok(harness.replayed().classicGroup(GROUP)!.members.has(memberId));
    for (let round = 0; round < 40; round++) {
      for (const classic of classics) classic.step();
      harness.advance(500);
    }
    assert.equal(harness.core.classicGroup(GROUP)!.state, 'Stable');
    assert.deepEqual(
      classics.map(({ owned }) => owned.length),
      [2, 2],
    );
  });

  it('classic members join, leave and are fenced in a consumer group', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 4);
    const consumer = new ConsumerClient(harness, 'new');
    consumer.heartbeat();
    const classic = new CooperativeClient(harness);
    run(harness, [classic], [consumer]);
    assert.deepEqual([classic.owned.length, consumer.partitions(id).length], [2, 2]);
    const { memberId } = classic.client;
    const other = new ClassicClient(harness, { protocols: [{ name: 'odd', metadata: Buffer.from([0]) }] });
    assert.equal(other.join().result.errorCode, ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    classic.client.generationId += 1;
    assert.equal(classic.client.heartbeat(), ErrorCode.ILLEGAL_GENERATION);
    const left = leaveGroup(harness, [{ memberId, groupInstanceId: null }]);
    assert.equal(left[0]!.errorCode, ErrorCode.NONE);
    consumer.heartbeat();
    assert.equal(consumer.partitions(id).length, 4);
  });

  it('a classic member that does not rejoin within its rebalance timeout is removed from a consumer group', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 4);
    const classic = new CooperativeClient(harness);
    run(harness, [classic]);
    const consumer = new ConsumerClient(harness, 'new');
    for (let second = 0; second < 35; second++) {
      consumer.heartbeat();
      classic.client.heartbeat();
      harness.advance(1_000);
    }
    consumer.heartbeat();
    assert.equal(classic.client.heartbeat(), ErrorCode.UNKNOWN_MEMBER_ID);
    assert.equal(consumer.partitions(id).length, 4);
  });

  it('a classic member has its whole rebalance timeout to sync after each join', () => {
    const harness = new CoreHarness();
    harness.topic('t', 1);
    new ConsumerClient(harness, 'a').heartbeat();
    const classic = new ClassicClient(harness);
    classic.enter();
    new ConsumerClient(harness, 'b').heartbeat();
    assert.equal(classic.sync().result.errorCode, ErrorCode.REBALANCE_IN_PROGRESS);
    const live = (seconds: number) => {
      for (let passed = 0; passed < seconds; passed += 5) {
        harness.advance(5_000);
        classic.heartbeat();
      }
    };
    live(20);
    assert.equal(classic.join().result.errorCode, ErrorCode.NONE);
    live(15);
    assert.equal(classic.sync().result.errorCode, ErrorCode.NONE);
  });
});

describe('Conversion of a group with static members', () => {
  it('a consumer group becomes classic when its last static member returns with that protocol', () => {
    const harness = new CoreHarness();
    harness.topic('t', 2);
    const before = new ConsumerClient(harness, 'a', { instanceId: 'i' });
    before.heartbeat();
    before.send({ memberEpoch: -2 });
    const after = new ClassicClient(harness, { groupInstanceId: 'i' });
    assert.equal(after.join().result.errorCode, ErrorCode.NONE);
    assert.equal(harness.replayed().groups.get(GROUP)!.kind, 'classic');
    assert.equal(after.sync().result.errorCode, ErrorCode.REBALANCE_IN_PROGRESS);
    const { errorCode, leaderId } = after.join().result;
    assert.deepEqual([errorCode, leaderId], [ErrorCode.NONE, after.memberId], 'who leads sees when a topic grows');
  });
});

describe('Conversion during the first rebalance of a classic group', () => {
  it('gives the new member a valid epoch, also while the assignment of a large group is delayed', () => {
    const harness = new CoreHarness();
    harness.topic('t', 600);
    new ClassicClient(harness).join({ requireKnownMemberId: false });
    assert.equal(harness.core.classicGroup(GROUP)!.generationId, 0);
    assert.equal(new ConsumerClient(harness, 'a').heartbeat().memberEpoch, 1);
  });

  it('assigns the partitions to a member that replaces the only static one', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 2);
    new ClassicClient(harness).join({ groupInstanceId: 'i' });
    assert.equal(harness.core.classicGroup(GROUP)!.generationId, 0);
    const { assignment } = new ConsumerClient(harness, 'a').heartbeat({ instanceId: 'i' });
    assert.deepEqual(assignment?.get(id), [0, 1]);
  });
});

describe('A failover after the conversion to a classic group', () => {
  it('leaves only real members for the next conversions', () => {
    const harness = new CoreHarness();
    harness.topic('t', 4);
    const classic = new CooperativeClient(harness);
    const [first, second] = [new ConsumerClient(harness, 'first'), new ConsumerClient(harness, 'second')];
    run(harness, [classic], [first]);
    first.send({ memberEpoch: -1 });
    harness.restart();
    second.heartbeat();
    assert.deepEqual([...harness.core.consumerGroup(GROUP)!.members.keys()], [classic.client.memberId, 'second']);
    second.send({ memberEpoch: -1 });
    run(harness, [classic]);
    assert.deepEqual(classic.owned, [0, 1, 2, 3]);
  });

  it('does not lose the rebalance that assigns the partitions of the member that left', () => {
    const harness = new CoreHarness();
    harness.topic('t', 6);
    const classics = [new CooperativeClient(harness), new CooperativeClient(harness)];
    const consumer = new ConsumerClient(harness, 'new');
    run(harness, classics);
    run(harness, classics, [consumer]);
    consumer.send({ memberEpoch: -1 });
    assert.equal(harness.core.classicGroup(GROUP)!.members.size, 2);
    harness.restart();
    for (let round = 0; round < 10; round++) {
      for (const classic of classics) classic.step();
      harness.advance(500);
    }
    assert.deepEqual(classics.flatMap(({ owned }) => owned).sort(), [0, 1, 2, 3, 4, 5]);
    assert.equal(harness.replayed().classicGroup(GROUP)!.members.size, 2);
  });
});

describe('Partitions that are added to a topic', () => {
  it('are assigned if static members change their protocol before the leader has noticed them', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 2);
    const classic = new CooperativeClient(harness);
    Object.assign(classic.client.defaults, { groupInstanceId: 'i' });
    run(harness, [classic]);
    harness.topic('t', 4);
    const consumer = new ConsumerClient(harness, 'new', { instanceId: 'i' });
    run(harness, [], [consumer]);
    assert.deepEqual(consumer.partitions(id), [0, 1, 2, 3]);
  });

  it('are assigned in a consumer group that has only classic members', () => {
    const harness = new CoreHarness();
    harness.settings.migrationPolicy = 'upgrade';
    harness.topic('t', 2);
    const classic = new CooperativeClient(harness);
    const consumer = new ConsumerClient(harness, 'new');
    run(harness, [classic], [consumer]);
    consumer.send({ memberEpoch: -1 });
    run(harness, [classic]);
    harness.topic('other', 1);
    assert.equal(classic.client.heartbeat(), ErrorCode.NONE);
    harness.topic('t', 4);
    run(harness, [classic]);
    assert.deepEqual(classic.owned, [0, 1, 2, 3]);
  });
});

describe('Conversion during a cooperative rebalance', () => {
  /** The first member has all partitions, and both have the response to their JoinGroup. */
  function joined() {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 4);
    const [a, b] = [new CooperativeClient(harness), new CooperativeClient(harness)];
    run(harness, [a]);
    while (harness.core.classicGroup(GROUP)!.state !== 'CompletingRebalance') for (const each of [b, a]) each.step();
    const assertHandover = () => {
      const consumer = new ConsumerClient(harness, 'new');
      consumer.heartbeat();
      assert.deepEqual([a.owned, consumer.partitions(id)], [[0, 1, 2, 3], []]);
      run(harness, [a, b], [consumer]);
      assert.equal(a.owned.length + b.owned.length + consumer.partitions(id).length, 4);
    };
    return { harness, a, b, assertHandover };
  }

  it('leaves members their partitions if the rebalance was interrupted', () => {
    const { harness, b, assertHandover } = joined();
    const { protocols } = harness.core.classicGroup(GROUP)!.members.get(b.client.memberId)!;
    new ClassicClient(harness, { protocols }).enter();
    assertHandover();
  });

  it('waits for the partitions that a member has to revoke after the first round', () => {
    const { harness, a, assertHandover } = joined();
    a.client.sync(new Map([[a.client.memberId, writeAssignment(1, [{ topic: 't', partitions: [0, 1] }])]]));
    assert.equal(harness.core.classicGroup(GROUP)!.state, 'Stable');
    assertHandover();
  });
});

it('a conversion can write more records than a call has arguments', (t) => {
  const harness = new CoreHarness();
  harness.topic('t', 1);
  const consumer = new ConsumerClient(harness, 'a');
  run(harness, [], [consumer]);
  run(harness, [new CooperativeClient(harness)], [consumer]);
  const group = harness.core.groups.get(GROUP)!;
  const tombstones = group.tombstones.bind(group);
  const ofOthers = Array(150_000).fill({ kind: 'target-member', groupId: GROUP, memberId: 'other', value: null });
  t.mock.method(group, 'tombstones', () => [...ofOthers, ...tombstones()]);
  consumer.send({ memberEpoch: -1 });
  assert.equal(harness.core.groups.get(GROUP)!.kind, 'classic');
});
