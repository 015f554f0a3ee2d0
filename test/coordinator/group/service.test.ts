import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { OPERATIONS_NOT_ASKED } from '../../../src/api/index.ts';
import { ZERO_UUID } from '../../../src/base/index.ts';
import { consumerGroupDescribeHandler } from '../../../src/coordinator/group/handlers/consumer-group-describe.ts';
import { consumerGroupHeartbeatHandler } from '../../../src/coordinator/group/handlers/consumer-group-heartbeat.ts';
import { deleteGroupsHandler } from '../../../src/coordinator/group/handlers/delete-groups.ts';
import { describeGroupsHandler } from '../../../src/coordinator/group/handlers/describe-groups.ts';
import { heartbeatHandler } from '../../../src/coordinator/group/handlers/heartbeat.ts';
import { joinGroupHandler } from '../../../src/coordinator/group/handlers/join-group.ts';
import { listGroupsHandler } from '../../../src/coordinator/group/handlers/list-groups.ts';
import { offsetCommitHandler } from '../../../src/coordinator/group/handlers/offset-commit.ts';
import { offsetFetchHandler } from '../../../src/coordinator/group/handlers/offset-fetch.ts';
import { syncGroupHandler } from '../../../src/coordinator/group/handlers/sync-group.ts';
import { offsetFetchApi } from '../../../src/protocol/generated/offset-fetch.ts';
import { batchHeader, coordinatorPartition, ErrorCode, Reader, Writer } from '../../../src/protocol/index.ts';
import { subscription } from '../support/classic-client.ts';
import { FakeCluster } from '../support/fake-cluster.ts';
import { turn } from '../support/fake-node.ts';

const GROUP = 'g';

async function started(settings?: Readonly<Record<string, string>>): Promise<FakeCluster> {
  const cluster = new FakeCluster(settings);
  await find(cluster);
  cluster.topic('t', 2);
  return cluster;
}

function find(cluster: FakeCluster, version = 0, keyType = 0) {
  const request = { key: GROUP, keyType, coordinatorKeys: [GROUP, 'other'] };
  return cluster.findCoordinator(version, request);
}

async function list(cluster: FakeCluster) {
  const { errorCode, groups } = await cluster.ask(listGroupsHandler, 5, { statesFilter: [], typesFilter: [] });
  return [errorCode, groups.map(({ groupId }) => groupId)];
}

function partitionOf(cluster: FakeCluster, group = GROUP) {
  return cluster.partitions[coordinatorPartition(group, cluster.partitions.length)]!;
}

function commit(
  cluster: FakeCluster,
  overrides: { group?: string; version?: number; offset?: number; name?: string } = {},
) {
  const { group = GROUP, version = 9, offset = 7, name = 't' } = overrides;
  return cluster.ask(offsetCommitHandler, version, {
    groupId: group,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    groupInstanceId: null,
    retentionTimeMs: -1,
    topics: [
      {
        name,
        topicId: ZERO_UUID,
        partitions: [
          { partitionIndex: 0, committedOffset: offset, committedLeaderEpoch: -1, committedMetadata: null },
          { partitionIndex: 9, committedOffset: offset, committedLeaderEpoch: -1, committedMetadata: null },
        ],
      },
    ],
  });
}

async function committed(cluster: FakeCluster, version = 9): Promise<number | bigint | undefined> {
  const topics = [{ name: 't', topicId: ZERO_UUID, partitionIndexes: [0] }];
  const answer = await cluster.ask(offsetFetchHandler, version, {
    groupId: '',
    topics: null,
    groups: [{ groupId: GROUP, memberId: null, memberEpoch: -1, topics }],
    requireStable: true,
  });
  const group = answer.groups![0]!;
  return group.errorCode === ErrorCode.NONE ? group.topics[0]!.partitions[0]!.committedOffset : undefined;
}

function join(cluster: FakeCluster, memberId = '', version = 3) {
  return cluster.ask(joinGroupHandler, version, {
    groupId: GROUP,
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 20_000,
    memberId,
    groupInstanceId: null,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: subscription('t') }],
    reason: null,
  });
}

describe('FindCoordinator', () => {
  it("FindCoordinator creates the offsets topic and returns the leader of the group's partition", async () => {
    const cluster = new FakeCluster();
    const [one, another] = await Promise.all([find(cluster), find(cluster, 4)]);
    assert.deepEqual(one, { errorCode: 0, errorMessage: 'NONE', nodeId: 1, host: 'broker', port: 9092 });
    assert.deepEqual(
      another.coordinators!.map(({ key, nodeId, errorCode }) => [key, nodeId, errorCode]),
      [
        [GROUP, 1, 0],
        ['other', 1, 0],
      ],
    );
    assert.equal(cluster.partitions.length, 3, 'the topic is made once');
  });

  it('FindCoordinator returns no node while the new leader is unknown', async () => {
    const cluster = await started();
    assert.equal((await find(cluster)).nodeId, 1);
    partitionOf(cluster).setLeader(false);
    const { errorCode, nodeId } = await find(cluster);
    assert.deepEqual([errorCode, nodeId], [ErrorCode.COORDINATOR_NOT_AVAILABLE, -1]);
  });

  it('FindCoordinator refuses unknown types of keys', async () => {
    const cluster = new FakeCluster();
    const share = await find(cluster, 6, 2);
    assert.deepEqual(share.coordinators![0], {
      key: GROUP,
      nodeId: -1,
      host: '',
      port: -1,
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: null,
    });
    assert.equal(cluster.partitions.length, 0);
  });
});

describe('Group coordinator', () => {
  it('commits of one turn of the event loop share a batch', async () => {
    const cluster = await started();
    const commits = [1, 2, 3].map((offset) => commit(cluster, { offset }));
    for (const { topics } of await Promise.all(commits)) {
      assert.deepEqual(
        topics[0]!.partitions.map(({ errorCode }) => errorCode),
        [ErrorCode.NONE, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
      );
    }
    assert.deepEqual(
      partitionOf(cluster).batches.map((batch) => batchHeader.recordsCount(batch, 0)),
      [3],
    );
    assert.equal(await committed(cluster), 3);
  });

  it('groups and offsets survive a restart', async () => {
    const cluster = await started();
    await commit(cluster);
    cluster.restart();
    assert.equal(await committed(cluster), 7);
    const { groups } = await cluster.ask(listGroupsHandler, 5, {
      statesFilter: ['EMPTY'],
      typesFilter: ['Classic'],
    });
    assert.deepEqual(groups, [{ groupId: GROUP, protocolType: '', groupState: 'Empty', groupType: 'classic' }]);
    const none = await cluster.ask(listGroupsHandler, 5, { statesFilter: ['stable'], typesFilter: [] });
    assert.deepEqual(none.groups, []);
    assert.deepEqual([...cluster.groups.committedOffsets()], [{ group: GROUP, topic: 't', partition: 0, offset: 7 }]);
    assert.deepEqual([...cluster.groups.countByState()], [['Empty', 1]]);
  });

  it('clients retry after a failed append, and the state is loaded again without it', async () => {
    const cluster = await started();
    await commit(cluster);
    partitionOf(cluster).failsWith = ErrorCode.NOT_ENOUGH_REPLICAS;
    const failed = await commit(cluster, { offset: 99 });
    assert.equal(failed.topics[0]!.partitions[0]!.errorCode, ErrorCode.COORDINATOR_NOT_AVAILABLE);
    partitionOf(cluster).failsWith = ErrorCode.NONE;
    await cluster.advance(1_000);
    assert.deepEqual([...cluster.groups.countByState()], [['Empty', 1]], 'it is loaded again without being asked');
    assert.equal(await committed(cluster), 7);
    await commit(cluster, { offset: 8 });
    assert.equal(await committed(cluster), 8);
  });

  it('waiting requests fail when leadership is lost, and the state is loaded when it returns', async () => {
    const cluster = await started({ 'group.initial.rebalance.delay.ms': '3000' });
    await commit(cluster);
    const waiting = join(cluster);
    await turn();
    partitionOf(cluster).setLeader(false);
    assert.equal((await waiting).errorCode, ErrorCode.NOT_COORDINATOR);
    assert.equal((await join(cluster)).errorCode, ErrorCode.NOT_COORDINATOR);
    assert.equal(await committed(cluster), undefined);
    partitionOf(cluster).setLeader(true);
    assert.equal(await committed(cluster), 7);
  });

  it('requests wait for a while for a loading partition, and heartbeats succeed', async () => {
    const cluster = await started();
    await commit(cluster);
    let open = () => {};
    partitionOf(cluster).readGate = new Promise((resolve) => {
      open = resolve;
    });
    cluster.restart();
    const heartbeat = cluster.ask(heartbeatHandler, 4, {
      groupId: GROUP,
      generationId: 1,
      memberId: 'm',
      groupInstanceId: null,
    });
    const refused = join(cluster);
    const listed = list(cluster);
    await cluster.advance(500);
    assert.equal((await refused).errorCode, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    assert.equal((await heartbeat).errorCode, ErrorCode.NONE);
    assert.deepEqual(await listed, [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, []]);
    const patient = committed(cluster);
    open();
    assert.equal(await patient, 7);
  });

  it('offsets are deleted with their topic and after the retention time, but not by one clock', async () => {
    const cluster = await started({ 'offsets.retention.minutes': '1' });
    await commit(cluster);
    cluster.deleteTopic('t');
    await turn();
    assert.deepEqual([...cluster.groups.committedOffsets()], []);
    cluster.topic('t', 1);
    await commit(cluster);
    cluster.aheadMs = 600_000;
    await cluster.advance(600_000);
    await cluster.advance(0);
    assert.equal([...cluster.groups.committedOffsets()].length, 1);
    await cluster.advance(600_000);
    await cluster.advance(0);
    assert.deepEqual([...cluster.groups.committedOffsets()], []);
  });

  it('offsets of a topic that is deleted while they are loaded are deleted afterwards', async () => {
    const cluster = await started();
    await commit(cluster);
    let open = () => {};
    partitionOf(cluster).readGate = new Promise((resolve) => {
      open = resolve;
    });
    cluster.restart();
    await turn();
    assert.equal(partitionOf(cluster).reading, 1);
    cluster.deleteTopic('t');
    open();
    for (let i = 0; i < 10; i++) await cluster.advance(1);
    assert.equal(cluster.groups.metrics.partitions().loading, 0);
    assert.deepEqual([...cluster.groups.committedOffsets()], []);
  });

  it('a commit that is too large for the log is refused and not visible', async () => {
    const cluster = await started();
    await commit(cluster);
    partitionOf(cluster).settings.maxMessageBytes = 100;
    const refused = await commit(cluster, { offset: 99 });
    assert.equal(refused.topics[0]!.partitions[0]!.errorCode, ErrorCode.UNKNOWN_SERVER_ERROR);
    assert.equal(await committed(cluster), 7);
  });

  it('a stopping server answers waiting members and completes writes', async () => {
    const cluster = await started({ 'group.initial.rebalance.delay.ms': '3000' });
    const waiting = join(cluster);
    await turn();
    const home = partitionOf(cluster, 'other');
    home.holdsAppends = true;
    const committing = commit(cluster, { group: 'other' });
    await turn();
    cluster.groups.drain();
    assert.equal((await waiting).errorCode, ErrorCode.NOT_COORDINATOR);
    assert.equal((await join(cluster)).errorCode, ErrorCode.NOT_COORDINATOR);
    home.settle(ErrorCode.NONE);
    assert.equal((await committing).topics[0]!.partitions[0]!.errorCode, ErrorCode.NONE);
  });

  it('a stopped coordinator has no timers', async () => {
    const cluster = await started();
    const joining = join(cluster);
    await cluster.advance(1);
    await joining;
    cluster.groups.stop();
    assert.equal(cluster.clock.timerCount, 0);
  });
});

describe('Group APIs', () => {
  it('OffsetFetch responses have the layout of their version', async () => {
    const cluster = await started();
    const { id } = cluster.topic('t', 2);
    await commit(cluster);
    const ask = (version: number, topicId: string) =>
      cluster.ask(offsetFetchHandler, version, {
        groupId: GROUP,
        topics: [{ name: 't', partitionIndexes: [1] }],
        groups: [
          { groupId: GROUP, memberId: null, memberEpoch: -1, topics: [{ name: '', topicId, partitionIndexes: [1] }] },
        ],
        requireStable: false,
      });
    const never = { partitionIndex: 1, committedOffset: -1, committedLeaderEpoch: -1, metadata: '', errorCode: 0 };
    assert.deepEqual(await ask(7, ZERO_UUID), { errorCode: 0, topics: [{ name: 't', partitions: [never] }] });
    const byId = await ask(10, id);
    assert.deepEqual(byId.groups![0]!.topics, [{ name: 't', topicId: id, partitions: [never] }]);
    const unknown = await ask(10, 'bm9zdWNodG9waWMuLi4uLg');
    assert.equal(unknown.groups![0]!.topics[0]!.partitions[0]!.errorCode, ErrorCode.UNKNOWN_TOPIC_ID);
  });

  it('the offsets of many groups are encoded in steps, to the same bytes', async () => {
    const cluster = await started();
    cluster.topic('t', 2);
    await commit(cluster);
    const ask = async (groupIds: readonly string[]) => {
      const groups = groupIds.map((groupId) => ({ groupId, memberId: null, memberEpoch: -1, topics: null }));
      const answer = await cluster.ask(offsetFetchHandler, 8, {
        groupId: '',
        topics: null,
        groups,
        requireStable: false,
      });
      const writer = new Writer();
      offsetFetchApi.writeResponse(writer, answer, 8);
      return offsetFetchApi.readResponse(new Reader(writer.takeBuffer()), 8).groups;
    };
    const [one] = await ask([GROUP]);
    assert.equal(one!.topics.length, 1);
    const others = Array.from({ length: 1_000 }, (_, index) => `other-${index}`);
    const many = await ask([...others, GROUP]);
    assert.deepEqual(many, [...others.map((groupId) => ({ groupId, topics: [], errorCode: 0 })), one]);
  });

  it('commits for unknown topics are refused, by name and by id', async () => {
    const cluster = await started();
    const byName = await commit(cluster, { name: 'nope' });
    assert.equal(byName.topics[0]!.partitions[0]!.errorCode, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const byId = await commit(cluster, { version: 10 });
    assert.equal(byId.topics[0]!.partitions[0]!.errorCode, ErrorCode.UNKNOWN_TOPIC_ID);
  });

  it('DescribeGroups returns an absent group as dead, with an error from version 6 on', async () => {
    const cluster = await started();
    const ask = async (version: number) => {
      const request = { groups: ['none'], includeAuthorizedOperations: true };
      const { groups } = await cluster.ask(describeGroupsHandler, version, request);
      return [groups[0]!.errorCode, groups[0]!.groupState, groups[0]!.authorizedOperations];
    };
    assert.deepEqual(await ask(5), [0, 'Dead', 3400]);
    assert.deepEqual(await ask(6), [ErrorCode.GROUP_ID_NOT_FOUND, 'Dead', OPERATIONS_NOT_ASKED]);
  });

  it('OffsetCommit refuses metadata that does not fit into a record, whatever the setting allows', async () => {
    const cluster = await started({ 'offset.metadata.max.bytes': '1000000' });
    const commitWith = async (committedMetadata: string) => {
      const partition = { partitionIndex: 0, committedOffset: 1, committedLeaderEpoch: -1, committedMetadata };
      const { topics } = await cluster.ask(offsetCommitHandler, 9, {
        groupId: GROUP,
        generationIdOrMemberEpoch: -1,
        memberId: '',
        groupInstanceId: null,
        retentionTimeMs: -1,
        topics: [{ name: 't', topicId: ZERO_UUID, partitions: [partition] }],
      });
      return topics[0]!.partitions[0]!.errorCode;
    };
    // Each character takes three bytes; a string in a record has at most 32,767.
    assert.equal(await commitWith('€'.repeat(10_922)), ErrorCode.NONE);
    assert.equal(await commitWith('€'.repeat(10_923)), ErrorCode.OFFSET_METADATA_TOO_LARGE);
    cluster.restart();
    assert.equal(await committed(cluster), 1);
  });

  it('a group with an empty id, which commits can create, can be deleted', async () => {
    const cluster = await started();
    await commit(cluster, { group: '' });
    const ask = async () => {
      const { results } = await cluster.ask(deleteGroupsHandler, 2, { groupsNames: [''] });
      return results[0]!.errorCode;
    };
    assert.equal(await ask(), ErrorCode.NONE);
    assert.equal(await ask(), ErrorCode.GROUP_ID_NOT_FOUND);
  });

  it('JoinGroup checks group id and session timeout first', async () => {
    const cluster = await started();
    const base = {
      groupId: GROUP,
      sessionTimeoutMs: 5_999,
      rebalanceTimeoutMs: 1,
      memberId: 'm',
      groupInstanceId: null,
      protocolType: 'consumer',
      protocols: [],
      reason: null,
    };
    const ask = async (changes: object) => (await cluster.ask(joinGroupHandler, 9, { ...base, ...changes })).errorCode;
    assert.equal(await ask({}), ErrorCode.INVALID_SESSION_TIMEOUT);
    assert.equal(await ask({ sessionTimeoutMs: 1_800_001 }), ErrorCode.INVALID_SESSION_TIMEOUT);
    assert.equal(await ask({ groupId: '' }), ErrorCode.INVALID_GROUP_ID);
    assert.equal(await ask({ sessionTimeoutMs: 6_000 }), ErrorCode.UNKNOWN_MEMBER_ID);
  });

  it('SyncGroup must name the protocol from version 5 on', async () => {
    const cluster = await started();
    const request = {
      groupId: GROUP,
      generationId: 1,
      memberId: 'm',
      groupInstanceId: null,
      protocolType: null,
      protocolName: null,
      assignments: [],
    };
    const ask = async (version: number) => (await cluster.ask(syncGroupHandler, version, request)).errorCode;
    assert.equal(await ask(4), ErrorCode.UNKNOWN_MEMBER_ID);
    assert.equal(await ask(5), ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  });
});

describe('ConsumerGroupHeartbeat', () => {
  const valid = {
    groupId: GROUP,
    memberId: 'm',
    memberEpoch: 0,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: ['t'] as string[] | null,
    subscribedTopicRegex: null as string | null,
    serverAssignor: null,
    topicPartitions: [],
  };
  const faults: readonly [string, object, number?][] = [
    ['an empty group id', { groupId: '' }],
    ['an empty member id', { memberId: '' }],
    ['an empty instance id', { instanceId: '' }],
    ['an empty rack id', { rackId: '' }],
    ['an epoch below -2', { memberEpoch: -3 }],
    ['a static leave without an instance id', { memberEpoch: -2 }],
    ['a join without a rebalance timeout', { rebalanceTimeoutMs: -1 }],
    ['a join with partitions', { topicPartitions: [{ topicId: ZERO_UUID, partitions: [0] }] }],
    ['a join that omits its partitions', { topicPartitions: null }],
    ['a join without a subscription', { subscribedTopicNames: null }],
    ['an unknown assignor', { serverAssignor: 'best' }, ErrorCode.UNSUPPORTED_ASSIGNOR],
    ['an invalid pattern', { subscribedTopicRegex: '[' }, ErrorCode.INVALID_REGULAR_EXPRESSION],
  ];
  for (const [name, changes, expected = ErrorCode.INVALID_REQUEST] of faults) {
    it(`ConsumerGroupHeartbeat refuses ${name}`, async () => {
      const cluster = await started();
      const answer = await cluster.ask(consumerGroupHeartbeatHandler, 1, { ...valid, ...changes });
      assert.equal(answer.errorCode, expected);
      assert.ok(answer.errorMessage);
      assert.deepEqual([answer.memberId, answer.memberEpoch, answer.assignment], [null, 0, null]);
    });
  }

  it('the server chooses the member id in version 0', async () => {
    const cluster = await started();
    const answer = await cluster.ask(consumerGroupHeartbeatHandler, 0, { ...valid, memberId: '' });
    assert.equal(answer.errorCode, ErrorCode.NONE);
    assert.equal(answer.memberId?.length, 22);
    assert.deepEqual(answer.assignment?.topicPartitions[0]?.partitions, [0, 1]);
    const { groups } = await cluster.ask(consumerGroupDescribeHandler, 1, {
      groupIds: [GROUP, ''],
      includeAuthorizedOperations: false,
    });
    assert.deepEqual(
      groups.map(({ errorCode, groupState }) => [errorCode, groupState]),
      [
        [ErrorCode.NONE, 'Stable'],
        [ErrorCode.INVALID_GROUP_ID, ''],
      ],
    );
  });

  it('a member can join with an empty list of topics, when its own pattern matches none yet', async () => {
    const cluster = await started();
    const heartbeat = (changes: object) =>
      cluster.ask(consumerGroupHeartbeatHandler, 1, { ...valid, subscribedTopicNames: [], ...changes });
    const joined = await heartbeat({});
    assert.deepEqual([joined.errorCode, joined.assignment?.topicPartitions], [ErrorCode.NONE, []]);
    const found = await heartbeat({ memberEpoch: joined.memberEpoch, subscribedTopicNames: ['t'] });
    assert.deepEqual(found.assignment?.topicPartitions[0]?.partitions, [0, 1]);
  });

  it('a member can subscribe with a pattern only', async () => {
    const cluster = await started();
    const byPattern = { ...valid, subscribedTopicNames: null, subscribedTopicRegex: 't|u' };
    const answer = await cluster.ask(consumerGroupHeartbeatHandler, 1, byPattern);
    assert.deepEqual(answer.assignment?.topicPartitions[0]?.partitions, [0, 1]);
  });

  it('a pattern can match an internal topic', async () => {
    const cluster = await started();
    const byPattern = { ...valid, subscribedTopicNames: null, subscribedTopicRegex: '__consumer_offsets' };
    const answer = await cluster.ask(consumerGroupHeartbeatHandler, 1, byPattern);
    assert.deepEqual(answer.assignment?.topicPartitions[0]?.partitions, [0, 1, 2]);
  });

  it('patterns are followed after a change of the coordinator', async () => {
    const cluster = await started();
    const byPattern = { ...valid, subscribedTopicNames: null, subscribedTopicRegex: 't|u' };
    const { memberEpoch } = await cluster.ask(consumerGroupHeartbeatHandler, 1, byPattern);
    cluster.restart();
    cluster.topic('u', 1);
    const quiet = { ...valid, subscribedTopicNames: null, rebalanceTimeoutMs: -1, topicPartitions: null, memberEpoch };
    const answer = await cluster.ask(consumerGroupHeartbeatHandler, 1, quiet);
    assert.equal(answer.assignment?.topicPartitions.length, 2);
  });
});

describe('ListGroups during an election', () => {
  async function electing() {
    const cluster = await started();
    await commit(cluster);
    const partition = partitionOf(cluster);
    partition.otherLeaderId = -1;
    partition.setLeader(false);
    return { cluster, partition };
  }

  async function listUntilElected(cluster: FakeCluster) {
    const listed = list(cluster);
    await cluster.advance(200);
    partitionOf(cluster).setLeader(true);
    await cluster.advance(10);
    return listed;
  }

  it('lists the groups of a partition that this node wins, before the metadata says so', async () => {
    const { cluster } = await electing();
    assert.deepEqual(await listUntilElected(cluster), [ErrorCode.NONE, [GROUP]]);
  });

  it('leaves the groups to another winner', async () => {
    const { cluster, partition } = await electing();
    const listed = list(cluster);
    partition.otherLeaderId = 2;
    await cluster.advance(10);
    assert.deepEqual(await listed, [ErrorCode.NONE, []]);
  });

  it('omits an offline partition, and waits for it again in the next request', async () => {
    const { cluster } = await electing();
    const listed = list(cluster);
    await cluster.advance(2_500);
    assert.deepEqual(await listed, [ErrorCode.NONE, []]);
    assert.deepEqual(await listUntilElected(cluster), [ErrorCode.NONE, [GROUP]]);
  });

  it('asks for a retry if the leader is a broker that the client cannot know yet', async () => {
    const cluster = await started();
    const topic = cluster.runtimeOptions().metadata.topic('__consumer_offsets')!;
    const remote = { partition: topic.partitions.length, replicas: [2], isr: [2], leaderId: 2, leaderEpoch: 1 };
    cluster.setTopic({ ...topic, partitions: [...topic.partitions, remote] });
    const listed = list(cluster);
    await cluster.advance(200);
    cluster.brokers.set(2, { nodeId: 2, host: 'broker', port: 9093, rack: null });
    await cluster.advance(10);
    assert.deepEqual(await listed, [ErrorCode.COORDINATOR_NOT_AVAILABLE, []]);
    assert.deepEqual(await list(cluster), [ErrorCode.NONE, []]);
  });

  it('fails if the node stops', async () => {
    const { cluster } = await electing();
    const listed = list(cluster);
    cluster.restart();
    await cluster.advance(10);
    assert.deepEqual(await listed, [ErrorCode.COORDINATOR_NOT_AVAILABLE, []]);
  });
});
