import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ZERO_UUID } from '../../../src/base/index.ts';
import {
  type CommitCommand,
  type CommitResult,
  commitLinkedOffsets,
  commitOffsets,
  deleteGroup,
  deleteOffsets,
  deleteOffsetsOfTopics,
  dropLinkedOffsets,
  expireOffsets,
  fetchOffsets,
  listGroup,
  type OffsetDeleteResult,
} from '../../../src/coordinator/group/core/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { ClassicClient, formGroup, GROUP } from '../support/classic-client.ts';
import { ConsumerClient, converge } from '../support/consumer-client.ts';
import { CoreHarness } from '../support/core-harness.ts';

/** Runs all steps of a task at once. */
function finish(steps: Iterable<void>): void {
  for (const _step of steps);
}

function commit(harness: CoreHarness, overrides: Partial<CommitCommand> & { partitions?: number[]; offset?: number }) {
  const { partitions = [0], offset = 5, ...rest } = overrides;
  const topicId = harness.topics.get('t')?.id ?? ZERO_UUID;
  const command: CommitCommand = {
    groupId: GROUP,
    memberId: '',
    groupInstanceId: null,
    generationIdOrMemberEpoch: -1,
    retentionTimeMs: -1,
    apiVersion: 9,
    topics: [
      {
        topic: 't',
        topicId,
        partitions: partitions.map((partition) => ({ partition, offset, leaderEpoch: 3, metadata: 'm' })),
      },
    ],
    ...rest,
  };
  return harness.ask<CommitResult>((reply) => commitOffsets(harness.core, command, reply)).result.flat();
}

function committed(harness: CoreHarness, partition = 0, topicId: string = ZERO_UUID): number {
  const topics = [{ topic: 't', topicId, partitions: [partition] }];
  const command = { groupId: GROUP, memberId: null, memberEpoch: -1, requireStable: false, topics };
  return fetchOffsets(harness.core, command).topics[0]!.partitions[0]!.offset;
}

describe('Offset commit', () => {
  it('a member whose group has only offsets, as after a restore, is told to join again', () => {
    const harness = new CoreHarness();
    harness.topic('t', 1);
    assert.deepEqual(commit(harness, {}), [ErrorCode.NONE]);
    const member = new ConsumerClient(harness, 'a');
    assert.equal(member.send({ memberEpoch: 5 }).errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
    assert.equal(member.heartbeat().errorCode, ErrorCode.NONE);
  });

  it('a commit of a consumer without membership creates a group', () => {
    const harness = new CoreHarness();
    assert.deepEqual(commit(harness, {}), [ErrorCode.NONE]);
    assert.equal(committed(harness), 5);
    assert.deepEqual(
      [...harness.core.groups.values()].map((group) => listGroup(group, new Set(), new Set())),
      [{ groupId: GROUP, protocolType: '', groupState: 'Empty', groupType: 'classic' }],
    );
    assert.equal(harness.replayed().offsets.get(GROUP, 't', 0)!.metadata, 'm');
  });

  it('a commit for an unknown group must not have a generation', () => {
    const harness = new CoreHarness();
    const asMember = { memberId: 'm', generationIdOrMemberEpoch: 3 };
    assert.deepEqual(commit(harness, { ...asMember, apiVersion: 8 }), [ErrorCode.ILLEGAL_GENERATION]);
    assert.deepEqual(commit(harness, asMember), [ErrorCode.GROUP_ID_NOT_FOUND]);
  });

  it('only members of the current generation commit, and not while the leader assigns partitions', () => {
    const harness = new CoreHarness();
    const a = new ClassicClient(harness);
    a.enter();
    harness.advance(1);
    const asA = { memberId: a.memberId, generationIdOrMemberEpoch: 1 };
    assert.deepEqual(commit(harness, asA), [ErrorCode.REBALANCE_IN_PROGRESS]);
    a.sync(new Map([[a.memberId, Buffer.from('x')]]));
    assert.deepEqual(commit(harness, asA), [ErrorCode.NONE]);
    assert.deepEqual(commit(harness, { ...asA, generationIdOrMemberEpoch: 2 }), [ErrorCode.ILLEGAL_GENERATION]);
    assert.deepEqual(commit(harness, { ...asA, memberId: 'who' }), [ErrorCode.UNKNOWN_MEMBER_ID]);
    assert.deepEqual(commit(harness, {}), [ErrorCode.UNKNOWN_MEMBER_ID], 'only members commit while there are any');
  });

  it('members can commit while the group prepares a rebalance', () => {
    const harness = new CoreHarness();
    const [a, b] = [new ClassicClient(harness), new ClassicClient(harness)];
    formGroup(harness, [a, b]);
    a.join();
    assert.deepEqual(commit(harness, { memberId: b.memberId, generationIdOrMemberEpoch: b.generationId }), [
      ErrorCode.NONE,
    ]);
  });

  it('a commit extends the session of a classic member', () => {
    const harness = new CoreHarness();
    const a = new ClassicClient(harness);
    formGroup(harness, [a]);
    for (let round = 0; round < 4; round++) {
      harness.advance(8_000);
      assert.deepEqual(commit(harness, { memberId: a.memberId, generationIdOrMemberEpoch: 1 }), [ErrorCode.NONE]);
    }
  });

  it('metadata that is too long is refused for its partition only', () => {
    const harness = new CoreHarness();
    const position = { offset: 1, leaderEpoch: -1 };
    const partitions = [
      { ...position, partition: 0, metadata: 'x'.repeat(4097) },
      { ...position, partition: 1, metadata: 'x'.repeat(4096) },
    ];
    const topics = [{ topic: 't', topicId: ZERO_UUID, partitions }];
    assert.deepEqual(commit(harness, { topics }), [ErrorCode.OFFSET_METADATA_TOO_LARGE, ErrorCode.NONE]);
  });

  it('a commit is answered when its records are committed', () => {
    const harness = new CoreHarness();
    harness.commitsWith = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    assert.deepEqual(commit(harness, { partitions: [0, 1] }), [
      ErrorCode.COORDINATOR_NOT_AVAILABLE,
      ErrorCode.COORDINATOR_NOT_AVAILABLE,
    ]);
  });

  it('the member epoch of a commit is checked for each partition', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 2);
    const a = new ConsumerClient(harness, 'a');
    const b = new ConsumerClient(harness, 'b');
    a.heartbeat();
    b.heartbeat();
    converge([a, b]);
    assert.deepEqual([a.memberEpoch, a.partitions(id)], [3, [0]]);
    const asA = { memberId: 'a', partitions: [0, 1] };
    assert.deepEqual(commit(harness, { ...asA, generationIdOrMemberEpoch: 3 }), [ErrorCode.NONE, ErrorCode.NONE]);
    const former = { ...asA, generationIdOrMemberEpoch: 2 };
    assert.deepEqual(commit(harness, { ...former, partitions: [0] }), [ErrorCode.NONE], 'a has owned it since epoch 2');
    assert.deepEqual(commit(harness, former), [ErrorCode.STALE_MEMBER_EPOCH, ErrorCode.STALE_MEMBER_EPOCH]);
    assert.deepEqual(commit(harness, { memberId: 'b', generationIdOrMemberEpoch: 2, partitions: [1] }), [
      ErrorCode.STALE_MEMBER_EPOCH,
    ]);
    assert.deepEqual(commit(harness, { memberId: 'a', generationIdOrMemberEpoch: 9 }), [ErrorCode.STALE_MEMBER_EPOCH]);
    assert.deepEqual(commit(harness, { memberId: 'a', generationIdOrMemberEpoch: 3, apiVersion: 8 }), [
      ErrorCode.UNSUPPORTED_VERSION,
    ]);
    assert.deepEqual(commit(harness, {}), [ErrorCode.UNKNOWN_MEMBER_ID]);
  });
});

describe('Offset fetch', () => {
  it('a partition without a committed offset has offset -1 and no error, even in an unknown group', () => {
    const harness = new CoreHarness();
    assert.equal(committed(harness), -1);
    const all = fetchOffsets(harness.core, {
      groupId: GROUP,
      memberId: null,
      memberEpoch: -1,
      requireStable: false,
      topics: null,
    });
    assert.deepEqual(all, { errorCode: ErrorCode.NONE, topics: [] });
  });

  it('a fetch without topics returns all offsets of the group', () => {
    const harness = new CoreHarness();
    commit(harness, { partitions: [2, 0] });
    const { topics } = fetchOffsets(harness.core, {
      groupId: GROUP,
      memberId: null,
      memberEpoch: -1,
      requireStable: false,
      topics: null,
    });
    assert.deepEqual(topics, [
      {
        topic: 't',
        partitions: [
          { partition: 2, errorCode: 0, offset: 5, leaderEpoch: 3, metadata: 'm' },
          { partition: 0, errorCode: 0, offset: 5, leaderEpoch: 3, metadata: 'm' },
        ],
      },
    ]);
  });

  it('offsets of a deleted topic are not returned for a new topic with its name', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 1);
    commit(harness, {});
    assert.equal(committed(harness, 0, id), 5);
    assert.equal(committed(harness, 0, 'bmV3LXRvcGljLWlkLi4uLg'), -1);
  });

  it('the member epoch of an offset fetch is checked', () => {
    const harness = new CoreHarness();
    harness.topic('t', 1);
    new ConsumerClient(harness, 'a').heartbeat();
    const fetch = (memberId: string | null, memberEpoch: number) =>
      fetchOffsets(harness.core, { groupId: GROUP, memberId, memberEpoch, requireStable: false, topics: null })
        .errorCode;
    assert.equal(fetch(null, -1), ErrorCode.NONE);
    assert.equal(fetch('a', 2), ErrorCode.NONE);
    assert.equal(fetch('a', 1), ErrorCode.STALE_MEMBER_EPOCH);
    assert.equal(fetch('b', 2), ErrorCode.UNKNOWN_MEMBER_ID);
  });
});

describe('Expiry and deletion of offsets', () => {
  /** Lets time pass while the member sends heartbeats. */
  function live(harness: CoreHarness, member: ClassicClient, ms: number): void {
    for (let passed = 0; passed < ms; passed += 5_000) {
      harness.advance(5_000);
      assert.equal(member.heartbeat(), ErrorCode.NONE);
    }
  }

  it('offsets expire when the group has been empty for the retention time', () => {
    const harness = new CoreHarness();
    harness.settings.offsetsRetentionMs = 60_000;
    const a = new ClassicClient(harness);
    formGroup(harness, [a]);
    commit(harness, { memberId: a.memberId, generationIdOrMemberEpoch: 1 });
    live(harness, a, 120_000);
    finish(expireOffsets(harness.core));
    assert.equal(committed(harness), 5, 'the group lives');
    harness.advance(10_000);
    assert.equal(harness.core.classicGroup(GROUP)!.state, 'Empty');
    harness.advance(59_999);
    finish(expireOffsets(harness.core));
    assert.equal(committed(harness), 5, 'the group has been empty for less than the retention');
    harness.advance(1);
    finish(expireOffsets(harness.core));
    assert.equal(committed(harness), -1);
    assert.equal(harness.core.groups.size, 0, 'nothing is left of the group');
    assert.equal(harness.replayed().groups.size, 0);
  });

  it('an offset that a link copies expires only after the link has last seen it', () => {
    const harness = new CoreHarness();
    harness.settings.offsetsRetentionMs = 60_000;
    const offsets = [{ topic: 't', topicId: ZERO_UUID, partition: 0, offset: 5, metadata: '', goesBack: false }];
    for (const _ of ['first', 'again']) {
      harness.ask((reply) => commitLinkedOffsets(harness.core, GROUP, offsets, reply));
      harness.advance(59_999);
      finish(expireOffsets(harness.core));
      assert.equal(committed(harness), 5);
    }
    harness.advance(1);
    finish(expireOffsets(harness.core));
    assert.equal(committed(harness), -1);
  });

  it('a link deletes only the offset that it has copied and seen, in a group that does not use it', () => {
    const harness = new CoreHarness();
    const copied = { topic: 't', topicId: ZERO_UUID, partition: 0, offset: 5 };
    const copy = () =>
      harness.ask((reply) =>
        commitLinkedOffsets(harness.core, GROUP, [{ ...copied, metadata: '', goesBack: false }], reply),
      );
    const drop = (offset: number): number => {
      harness.ask((reply) => dropLinkedOffsets(harness.core, GROUP, [{ ...copied, offset }], reply));
      return committed(harness);
    };
    copy();
    assert.deepEqual([drop(4), drop(5)], [5, -1]);
    copy();
    new ConsumerClient(harness, 'a').heartbeat();
    assert.equal(drop(5), 5);
  });

  it('offsets of a consumer group expire when it has been empty for the retention time', () => {
    const harness = new CoreHarness();
    harness.settings.offsetsRetentionMs = 60_000;
    harness.topic('t', 1);
    const a = new ConsumerClient(harness, 'a');
    a.heartbeat();
    commit(harness, { memberId: 'a', generationIdOrMemberEpoch: a.memberEpoch });
    for (let minute = 0; minute < 4; minute++) {
      harness.advance(30_000);
      a.heartbeat();
    }
    a.send({ memberEpoch: -1 });
    harness.restart();
    harness.advance(59_999);
    finish(expireOffsets(harness.core));
    assert.equal(committed(harness), 5);
    harness.advance(1);
    finish(expireOffsets(harness.core));
    assert.equal(committed(harness), -1);
  });

  it('offsets of topics that an active group no longer consumes expire', () => {
    const harness = new CoreHarness();
    harness.settings.offsetsRetentionMs = 60_000;
    const a = new ClassicClient(harness);
    formGroup(harness, [a]);
    const partitions = [{ partition: 0, offset: 1, leaderEpoch: -1, metadata: '' }];
    const topics = ['t', 'old'].map((topic) => ({ topic, topicId: ZERO_UUID, partitions }));
    commit(harness, { memberId: a.memberId, generationIdOrMemberEpoch: 1, topics });
    live(harness, a, 60_000);
    finish(expireOffsets(harness.core));
    assert.equal(harness.core.offsets.get(GROUP, 't', 0)?.offset, 1);
    assert.equal(harness.core.offsets.get(GROUP, 'old', 0), undefined);
  });

  it('the progress of a redrive does not expire', () => {
    const harness = new CoreHarness();
    for (const groupId of [GROUP, 'jobs.redrive']) commit(harness, { groupId });
    harness.advance(2 * harness.core.env.settings.offsetsRetentionMs);
    finish(expireOffsets(harness.core));
    assert.deepEqual([committed(harness), harness.core.offsets.get('jobs.redrive', 't', 0)?.offset], [-1, 5]);
  });

  it('offsets expire after the retention time that an old client requested', () => {
    const harness = new CoreHarness();
    commit(harness, { retentionTimeMs: 1000, apiVersion: 4 });
    harness.advance(999);
    finish(expireOffsets(harness.core));
    assert.equal(committed(harness), 5);
    harness.advance(1);
    finish(expireOffsets(harness.core));
    assert.equal(committed(harness), -1);
  });

  it('a link does not replace an offset of the group that has no topic id', () => {
    const harness = new CoreHarness();
    commit(harness, {});
    const topicId = harness.topic('t', 1).id;
    const offsets = [{ topic: 't', topicId, partition: 0, offset: 9, metadata: '', goesBack: false }];
    commitLinkedOffsets(harness.core, GROUP, offsets, () => {});
    assert.equal(committed(harness), 5);
  });

  it('a late call of a link for a deleted topic leaves the offset in the new topic of its name', () => {
    const harness = new CoreHarness();
    harness.topic('t', 1);
    commit(harness, {});
    const topicId = harness.topic('deleted', 1).id;
    const offsets = [{ topic: 't', topicId, partition: 0, offset: 9, metadata: '', goesBack: false }];
    const errors: number[] = [];
    harness.ask(() => commitLinkedOffsets(harness.core, GROUP, offsets, ({ errorCode }) => errors.push(errorCode)));
    assert.deepEqual([errors, committed(harness)], [[ErrorCode.UNKNOWN_TOPIC_ID], 5]);
  });

  it('offsets are deleted with their topic', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 2);
    commit(harness, { partitions: [0, 1] });
    finish(deleteOffsetsOfTopics(harness.core, [{ name: 't', id: 'an older topic of the name' }]));
    assert.equal(harness.core.offsets.size, 2, 'what was committed for the topic of now');
    finish(deleteOffsetsOfTopics(harness.core, [{ name: 't', id }]));
    assert.equal(harness.core.offsets.size, 0);
    assert.equal(harness.replayed().offsets.size, 0);
  });

  it('an administrator can delete offsets, except for topics that the group consumes', () => {
    const harness = new CoreHarness();
    const remove = (topic: string) =>
      harness.ask<OffsetDeleteResult>((reply) =>
        deleteOffsets(harness.core, GROUP, [{ topic, partitions: [0] }], reply),
      ).result;
    assert.equal(remove('t').errorCode, ErrorCode.GROUP_ID_NOT_FOUND);
    const a = new ClassicClient(harness);
    formGroup(harness, [a]);
    assert.equal(remove('t').topics[0]!.errorCode, ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC);
    assert.equal(remove('u').topics[0]!.errorCode, ErrorCode.NONE);
  });
});

describe('Deletion of groups', () => {
  const remove = (harness: CoreHarness) =>
    harness.ask<number>((reply) => deleteGroup(harness.core, GROUP, reply)).result;

  it('only empty groups can be deleted', () => {
    const harness = new CoreHarness();
    assert.equal(remove(harness), ErrorCode.GROUP_ID_NOT_FOUND);
    const a = new ClassicClient(harness);
    formGroup(harness, [a]);
    assert.equal(remove(harness), ErrorCode.NON_EMPTY_GROUP);
    commit(harness, { memberId: a.memberId, generationIdOrMemberEpoch: 1 });
    harness.advance(10_001);
    assert.equal(remove(harness), ErrorCode.NONE);
    assert.equal(committed(harness), -1);
    const replayed = harness.replayed();
    assert.deepEqual([replayed.groups.size, replayed.offsets.size], [0, 0]);
  });

  it('unused member ids do not prevent the deletion of a group', () => {
    const harness = new CoreHarness();
    commit(harness, {});
    const a = new ClassicClient(harness);
    assert.equal(a.join().result.errorCode, ErrorCode.MEMBER_ID_REQUIRED);
    assert.equal(remove(harness), ErrorCode.NONE);
    assert.equal(a.join().result.errorCode, ErrorCode.UNKNOWN_MEMBER_ID, 'the member has to join again');
  });

  it('offsets without a group record belong to a group that can be deleted', () => {
    const harness = new CoreHarness();
    harness.topic('t', 1);
    const a = new ConsumerClient(harness, 'a');
    a.heartbeat();
    commit(harness, { memberId: 'a', generationIdOrMemberEpoch: a.memberEpoch });
    a.send({ memberEpoch: -1 });
    assert.equal(new ClassicClient(harness).join().result.errorCode, ErrorCode.MEMBER_ID_REQUIRED);
    harness.restart();
    assert.equal(committed(harness), 5);
    assert.equal(remove(harness), ErrorCode.NONE);
    assert.equal(committed(harness), -1);
  });

  it('an empty consumer group can be deleted', () => {
    const harness = new CoreHarness();
    harness.topic('t', 1);
    const a = new ConsumerClient(harness, 'a');
    a.heartbeat();
    assert.equal(remove(harness), ErrorCode.NON_EMPTY_GROUP);
    a.send({ memberEpoch: -1 });
    assert.equal(remove(harness), ErrorCode.NONE);
    assert.equal(harness.replayed().groups.size, 0);
  });
});
