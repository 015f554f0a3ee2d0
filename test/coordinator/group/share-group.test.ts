import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  commitOffsets,
  deleteGroup,
  describeShareGroup,
  endShareDeletion,
  expireOffsets,
  forgetDeletedTopics,
  type GroupCore,
  planShareDeletion,
  planShareReset,
  type StatesPlan,
} from '../../../src/coordinator/group/core/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { ConsumerClient } from '../support/consumer-client.ts';
import { CoreHarness } from '../support/core-harness.ts';
import { GROUP, ShareClient } from '../support/share-client.ts';

const { NONE, GROUP_ID_NOT_FOUND, UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, GROUP_MAX_SIZE_REACHED, NON_EMPTY_GROUP } =
  ErrorCode;

function start(partitions = 4) {
  const harness = new CoreHarness();
  const topic = harness.topic('t', partitions);
  const client = (memberId: string, topics?: readonly string[]) => new ShareClient(harness, memberId, topics);
  return { harness, topic, client };
}

function group(harness: CoreHarness) {
  return harness.core.shareGroup(GROUP)!;
}

/** The state that two coordinators with the same log must agree on. */
function facts(core: GroupCore): unknown {
  return [...core.groups.values()].map((each) => {
    assert.equal(each.kind, 'share');
    const { groupEpoch, assignmentEpoch, metadataHash, members, targets, states } = each;
    return { groupEpoch, assignmentEpoch, metadataHash, members: [...members], targets: [...targets], states };
  });
}

describe('A share group', () => {
  it('lets members consume partitions once these have a state', () => {
    const { harness, topic, client } = start();
    const one = client('a');
    one.initializes = false;
    const { initialization, assignment, memberEpoch } = one.heartbeat();
    assert.deepEqual(initialization?.partitions, new Map([[topic.id, [0, 1, 2, 3]]]));
    assert.equal(assignment?.size, 0);
    assert.ok(memberEpoch > 0);
    assert.equal(one.heartbeat().initialization, undefined, 'it runs already');
    one.initialize(new Map([[topic.id, [0, 2]]]));
    const next = one.heartbeat();
    assert.deepEqual(one.partitions(topic.id), [0, 2]);
    assert.deepEqual(next.initialization?.partitions.get(topic.id), [1, 3], 'those that failed are tried again');
    one.initialize(next.initialization!.partitions);
    one.heartbeat();
    assert.deepEqual(one.partitions(topic.id), [0, 1, 2, 3]);
    assert.equal(group(harness).states.initializing.size, 0);
  });

  it('divides partitions, and shares them when there are more members', () => {
    const { topic, client } = start(2);
    const clients = ['a', 'b', 'c'].map((memberId) => client(memberId));
    for (let round = 0; round < 3; round++) for (const each of clients) each.heartbeat();
    assert.ok(clients.every((each) => each.partitions(topic.id).length >= 1));
    clients[0]!.leave();
    clients[1]!.leave();
    clients[2]!.heartbeat();
    assert.deepEqual(clients[2]!.partitions(topic.id), [0, 1]);
  });

  it('follows topics that are created, extended and deleted', () => {
    const { harness, topic, client } = start();
    const one = client('a', ['t', 'later']);
    const beat = () => [one.heartbeat(), one.heartbeat()];
    beat();
    harness.topic('t', 6);
    beat();
    assert.equal(one.partitions(topic.id).length, 6);
    const later = harness.topic('later', 1);
    beat();
    assert.deepEqual(one.partitions(later.id), [0]);
    harness.deleteTopic('t');
    for (const _ of forgetDeletedTopics(harness.core, [topic]));
    beat();
    assert.deepEqual([...one.assigned.keys()], [later.id]);
    assert.deepEqual([...group(harness).states.initialized.keys()], [later.id]);
  });

  it('follows changes of a subscription', () => {
    const { harness, topic, client } = start();
    const other = harness.topic('u', 2);
    const one = client('a');
    one.heartbeat();
    one.heartbeat();
    one.heartbeat({ subscribedTopicNames: ['u'] });
    one.heartbeat();
    assert.deepEqual([one.partitions(topic.id), one.partitions(other.id)], [[], [0, 1]]);
  });

  it('removes members that send no heartbeat', () => {
    const { harness, client } = start();
    client('a').heartbeat();
    const { groupEpoch } = group(harness);
    harness.advance(44_000);
    assert.equal(group(harness).members.size, 1);
    harness.advance(1_000);
    assert.equal(group(harness).state, 'Empty');
    assert.ok(group(harness).groupEpoch > groupEpoch);
  });

  it('refuses unknown groups, members and epochs, and members above the limit', () => {
    const { harness, client } = start();
    const one = client('a');
    assert.equal(one.heartbeat({ memberEpoch: 1 }).errorCode, GROUP_ID_NOT_FOUND);
    assert.equal(one.leave().errorCode, GROUP_ID_NOT_FOUND);
    const { memberEpoch } = one.heartbeat();
    assert.equal(client('b').heartbeat({ memberEpoch: 1 }).errorCode, UNKNOWN_MEMBER_ID);
    assert.equal(client('b').leave().errorCode, UNKNOWN_MEMBER_ID);
    const next = one.heartbeat().memberEpoch;
    assert.ok(next > memberEpoch);
    assert.equal(one.heartbeat({ memberEpoch }).errorCode, NONE, 'the last response was lost');
    assert.equal(client('a').heartbeat({ memberEpoch: next + 1 }).errorCode, FENCED_MEMBER_EPOCH);
    assert.equal(client('a').heartbeat().errorCode, NONE, 'it can join again');
    harness.settings.shareSizeMax = 1;
    assert.equal(client('b').heartbeat().errorCode, GROUP_MAX_SIZE_REACHED);
  });

  it('is apart from groups of other types', () => {
    const { harness, client } = start();
    const consumer = new ConsumerClient(harness, 'c');
    consumer.heartbeat();
    const refused = client('a').heartbeat();
    assert.deepEqual([refused.errorCode, refused.errorMessage], [GROUP_ID_NOT_FOUND, 'Group g is not a share group.']);
    consumer.heartbeat({ memberEpoch: -1 });
    harness.ask<number>((reply) => deleteGroup(harness.core, GROUP, reply));
    client('a').heartbeat();
    assert.equal(new ConsumerClient(harness, 'c').heartbeat().errorCode, GROUP_ID_NOT_FOUND);
    const commit = {
      ...{ groupId: GROUP, memberId: '', groupInstanceId: null, generationIdOrMemberEpoch: -1 },
      ...{ retentionTimeMs: -1, apiVersion: 9 },
      topics: [{ topic: 't', topicId: 'x', partitions: [{ partition: 0, offset: 1, leaderEpoch: -1, metadata: '' }] }],
    };
    const results = harness.ask<readonly (readonly number[])[]>((reply) => commitOffsets(harness.core, commit, reply));
    assert.deepEqual(results.result, [[GROUP_ID_NOT_FOUND]]);
  });

  it('is described with its members', () => {
    const { harness, topic, client } = start(1);
    const one = client('a');
    one.heartbeat();
    one.heartbeat();
    const { members, ...described } = describeShareGroup(harness.core, GROUP);
    assert.deepEqual([described.errorCode, described.groupState, described.assignorName], [NONE, 'Stable', 'simple']);
    assert.deepEqual(members[0]?.assignment, [{ topicId: topic.id, topicName: 't', partitions: [0] }]);
    assert.equal(describeShareGroup(harness.core, 'absent').errorCode, GROUP_ID_NOT_FOUND);
  });
});

describe('The offsets of a share group', () => {
  it('can be reset and deleted when it has no members', () => {
    const { harness, topic, client } = start();
    const reset = (): StatesPlan =>
      harness.ask<StatesPlan>((reply) =>
        planShareReset(harness.core, GROUP, new Map([[topic.id, { name: 't', partitions: [1] }]]), reply),
      ).result;
    const remove = (topicIds: ReadonlySet<string> | null = null): StatesPlan =>
      harness.ask<StatesPlan>((reply) => planShareDeletion(harness.core, GROUP, topicIds, reply)).result;
    assert.equal(remove().errorCode, GROUP_ID_NOT_FOUND);
    assert.equal(reset().errorCode, NONE, 'a group can get its offsets before its first member');
    assert.equal(group(harness).state, 'Empty');
    const one = client('a');
    one.initialize(new Map());
    one.heartbeat();
    assert.deepEqual([reset().errorCode, remove().errorCode], [NON_EMPTY_GROUP, NON_EMPTY_GROUP]);
    one.leave();
    const { groupEpoch } = group(harness);
    assert.ok(reset().stateEpoch > groupEpoch, 'leaders must notice the reset');
    one.initialize(new Map());
    const end = (...topicIds: string[]) =>
      harness.ask<number>((reply) => endShareDeletion(harness.core, group(harness), new Set(topicIds), reply));
    assert.deepEqual(remove(new Set(['other'])).partitions.size, 0);
    end();
    assert.deepEqual(remove().partitions, new Map([[topic.id, [0, 1, 2, 3]]]));
    assert.deepEqual([...group(harness).states.deleting], [[topic.id, 't']]);
    harness.restart();
    assert.deepEqual(remove().partitions.size, 1, 'an interrupted deletion can be repeated');
    end(topic.id);
    assert.equal(remove().partitions.size, 0);
    end();
    assert.equal(harness.ask<number>((reply) => deleteGroup(harness.core, GROUP, reply)).result, NONE);
    assert.equal(harness.replayed().groups.size, 0);
  });

  it('keep the group from being deleted if it has got them after the deletion of the earlier ones', () => {
    const { harness, client } = start();
    const one = client('a');
    one.heartbeat();
    one.leave();
    const { result } = harness.ask<number>((reply) => deleteGroup(harness.core, GROUP, reply));
    assert.equal(result, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  });

  it('are deleted although the metadata of the coordinator lacks their topic', () => {
    const { harness, topic, client } = start();
    const one = client('a');
    one.heartbeat();
    one.leave();
    harness.deleteTopic('t');
    const remove = () => harness.ask<StatesPlan>((reply) => planShareDeletion(harness.core, GROUP, null, reply)).result;
    const end = (topicIds: Iterable<string>) => {
      harness.ask<number>((reply) => endShareDeletion(harness.core, group(harness), new Set(topicIds), reply));
      return harness.ask<number>((reply) => deleteGroup(harness.core, GROUP, reply)).result;
    };
    assert.deepEqual(remove().partitions, new Map([[topic.id, [0, 1, 2, 3]]]));
    assert.equal(end([]), ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, 'the group stays until its states are deleted');
    assert.equal(end(remove().partitions.keys()), NONE, 'a topic that is gone does not keep it for ever');
  });

  it('do not expire', () => {
    const { harness, client } = start();
    const one = client('a');
    one.heartbeat();
    one.leave();
    harness.advance(30 * 24 * 3_600_000);
    for (const _ of expireOffsets(harness.core));
    assert.equal(group(harness).state, 'Empty');
  });
});

describe('Random share groups', () => {
  it('have the same state after a restart at any point, and converge', () => {
    for (let seed = 1; seed <= 30; seed++) {
      let state = seed;
      const next = (limit: number): number => {
        state = (state * 48_271) % 2_147_483_647;
        return state % limit;
      };
      const { harness, client } = start(1 + next(4));
      const clients = ['a', 'b', 'c', 'd'].map((memberId) => client(memberId, next(2) === 0 ? ['t'] : ['t', 'u']));
      for (let step = 0; step < 40; step++) {
        const one = clients[next(clients.length)]!;
        one.initializes = next(4) > 0;
        const action = next(12);
        if (action === 0) one.leave();
        else if (action === 1) harness.topic('u', 1 + next(5));
        else if (action === 2) harness.restart();
        else if (action === 3) harness.advance(next(30_000));
        else if (action === 4) one.heartbeat({ memberEpoch: next(20) });
        else one.heartbeat();
        assert.deepEqual(facts(harness.replayed()), facts(harness.core), `seed ${seed}, step ${step}`);
      }
      harness.restart();
      for (const one of clients) one.initializes = true;
      for (let round = 0; round < 4; round++) for (const one of clients) one.heartbeat();
      for (const name of ['t', 'u']) {
        const topic = harness.topics.get(name);
        const consumed = new Set(clients.flatMap((one) => (topic === undefined ? [] : one.partitions(topic.id))));
        const isWanted = clients.some(({ topics }) => topics.includes(name));
        assert.equal(consumed.size, isWanted ? (topic?.partitionCount ?? 0) : 0, `seed ${seed}: ${name}`);
      }
    }
  });
});
