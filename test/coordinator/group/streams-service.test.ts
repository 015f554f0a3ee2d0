import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AclOperation } from '../../../src/api/index.ts';
import { ZERO_UUID } from '../../../src/base/index.ts';
import { deleteGroupsHandler } from '../../../src/coordinator/group/handlers/delete-groups.ts';
import { joinGroupHandler } from '../../../src/coordinator/group/handlers/join-group.ts';
import { listGroupsHandler } from '../../../src/coordinator/group/handlers/list-groups.ts';
import { offsetCommitHandler } from '../../../src/coordinator/group/handlers/offset-commit.ts';
import { offsetFetchHandler } from '../../../src/coordinator/group/handlers/offset-fetch.ts';
import { streamsGroupDescribeHandler } from '../../../src/coordinator/group/handlers/streams-group-describe.ts';
import { streamsGroupHeartbeatHandler } from '../../../src/coordinator/group/handlers/streams-group-heartbeat.ts';
import { streamsGroupTopologyDescriptionUpdateHandler } from '../../../src/coordinator/group/handlers/streams-group-topology-description-update.ts';
import { ApiError } from '../../../src/metadata/index.ts';
import { ErrorCode, type StreamsGroupHeartbeatRequest } from '../../../src/protocol/index.ts';
import { FakeCluster } from '../support/fake-cluster.ts';
import { turn } from '../support/fake-node.ts';
import { APP, COUNTING } from '../support/streams-client.ts';

async function started(settings: Readonly<Record<string, string>> = {}): Promise<FakeCluster> {
  const cluster = new FakeCluster({ 'group.streams.initial.rebalance.delay.ms': '0', ...settings });
  await cluster.findCoordinator(0, { key: APP, keyType: 0, coordinatorKeys: [] });
  cluster.topic('in', 2);
  return cluster;
}

const JOIN: StreamsGroupHeartbeatRequest = {
  groupId: APP,
  memberId: 'a',
  memberEpoch: 0,
  endpointInformationEpoch: -1,
  instanceId: null,
  rackId: null,
  rebalanceTimeoutMs: 60_000,
  topology: COUNTING,
  activeTasks: [],
  standbyTasks: [],
  warmupTasks: [],
  processId: 'p',
  userEndpoint: null,
  clientTags: [],
  taskOffsets: null,
  taskEndOffsets: null,
  shutdownApplication: false,
};

const LEAVE = { memberEpoch: -1, topology: null, activeTasks: null, standbyTasks: null, warmupTasks: null };

function beat(cluster: FakeCluster, overrides: Partial<StreamsGroupHeartbeatRequest> = {}) {
  return cluster.ask(streamsGroupHeartbeatHandler, 0, { ...JOIN, ...overrides });
}

function commit(cluster: FakeCluster, memberEpoch: number, version = 9) {
  return cluster.ask(offsetCommitHandler, version, {
    groupId: APP,
    generationIdOrMemberEpoch: memberEpoch,
    memberId: 'a',
    groupInstanceId: null,
    retentionTimeMs: -1,
    topics: [
      {
        name: 'in',
        topicId: ZERO_UUID,
        partitions: [{ partitionIndex: 1, committedOffset: 7, committedLeaderEpoch: -1, committedMetadata: null }],
      },
    ],
  });
}

function describeGroups(cluster: FakeCluster, groupIds: readonly string[]) {
  return cluster.ask(streamsGroupDescribeHandler, 1, {
    groupIds,
    includeAuthorizedOperations: false,
    includeTopologyDescription: true,
  });
}

describe('StreamsGroupHeartbeat', () => {
  it('a client gets its tasks with the first response, after its internal topics have been created', async () => {
    const cluster = await started();
    const { errorCode, status, activeTasks, heartbeatIntervalMs, taskOffsetIntervalMs } = await beat(cluster);
    assert.deepEqual([errorCode, status, heartbeatIntervalMs, taskOffsetIntervalMs], [0, [], 5000, 60_000]);
    assert.deepEqual(activeTasks, [
      { subtopologyId: '0', partitions: [0, 1] },
      { subtopologyId: '1', partitions: [0, 1] },
    ]);
  });

  it('internal topics are described with the partitions that they got', async () => {
    const cluster = await started();
    await beat(cluster);
    const { topology } = (await describeGroups(cluster, [APP])).groups[0]!;
    const topics = topology!.subtopologies!.flatMap((each) => [
      ...each.stateChangelogTopics,
      ...each.repartitionSourceTopics,
    ]);
    assert.deepEqual(
      topics.map(({ partitions }) => partitions),
      [2, 2],
    );
  });

  it('a client learns why internal topics are missing', async () => {
    const cluster = await started();
    cluster.onCreateTopic = ({ name }) => {
      if (name.endsWith('changelog')) throw new ApiError(ErrorCode.INVALID_REPLICATION_FACTOR, 'There is one broker.');
    };
    const failed = await beat(cluster);
    assert.match(failed.status![0]!.statusDetail, /app-counts-changelog: There is one broker\./);
    assert.deepEqual(failed.activeTasks, []);

    cluster.onCreateTopic = () => {};
    cluster.authorize = (operation) =>
      operation === AclOperation.Create ? ErrorCode.TOPIC_AUTHORIZATION_FAILED : ErrorCode.NONE;
    const refused = await beat(cluster, { memberId: 'b' });
    assert.match(refused.status![0]!.statusDetail, /Unauthorized to CREATE on topics app-counts-changelog\./);
  });

  it('requests with a wrong format are refused as in Kafka', async () => {
    const cluster = await started();
    const later = { memberEpoch: 3, topology: null, activeTasks: null, standbyTasks: null, warmupTasks: null };
    const cases: readonly (readonly [Partial<StreamsGroupHeartbeatRequest>, number])[] = [
      [{ memberId: '' }, ErrorCode.INVALID_REQUEST],
      [{ groupId: '' }, ErrorCode.INVALID_REQUEST],
      [{ instanceId: '' }, ErrorCode.INVALID_REQUEST],
      [{ rebalanceTimeoutMs: -1 }, ErrorCode.INVALID_REQUEST],
      [{ topology: null }, ErrorCode.INVALID_REQUEST],
      [{ standbyTasks: null }, ErrorCode.INVALID_REQUEST],
      [{ activeTasks: [{ subtopologyId: '0', partitions: [0] }] }, ErrorCode.INVALID_REQUEST],
      [{ ...later, memberEpoch: -2 }, ErrorCode.INVALID_REQUEST],
      [{ ...later, memberEpoch: -3 }, ErrorCode.INVALID_REQUEST],
      [{ ...later, topology: COUNTING }, ErrorCode.INVALID_REQUEST],
      [{ ...later, activeTasks: [] }, ErrorCode.INVALID_REQUEST],
      [{ topology: { epoch: 0, subtopologies: [{ ...COUNTING.subtopologies[0]!, sourceTopics: [] }] } }, 130],
      [later, ErrorCode.GROUP_ID_NOT_FOUND],
    ];
    for (const [overrides, errorCode] of cases) {
      assert.equal((await beat(cluster, overrides)).errorCode, errorCode, JSON.stringify(overrides));
    }
    const regex = { ...COUNTING.subtopologies[0]!, sourceTopicRegex: ['a.*'] };
    const unsupported = await beat(cluster, { topology: { epoch: 0, subtopologies: [regex] } });
    assert.equal(unsupported.errorCode, ErrorCode.INVALID_REQUEST);
    const classic = await started({ 'group.coordinator.rebalance.protocols': 'classic' });
    assert.equal((await beat(classic)).errorCode, ErrorCode.UNSUPPORTED_VERSION);
  });
});

describe('StreamsGroupTopologyDescriptionUpdate', () => {
  it('one member is asked for the description of the topology, and again by the next coordinator', async () => {
    const cluster = await started();
    const asks = async (memberId: string) =>
      (await cluster.ask(streamsGroupHeartbeatHandler, 1, { ...JOIN, memberId })).topologyDescriptionRequired;
    assert.deepEqual([await asks('a'), await asks('b')], [true, false]);
    const node = {
      name: 'KSTREAM-SOURCE',
      nodeType: 0,
      sourceTopics: ['in'],
      sinkTopic: null,
      stores: [],
      successors: [],
    };
    const topologyDescription = { subtopologies: [{ subtopologyId: '0', nodes: [node] }], globalStores: [] };
    const send = async (overrides: { memberId?: string; topologyEpoch?: number; text?: string } = {}) => {
      const { text = '', ...request } = overrides;
      const nodes = [{ ...node, name: node.name + text }];
      const answer = await cluster.ask(streamsGroupTopologyDescriptionUpdateHandler, 0, {
        groupId: APP,
        memberId: 'a',
        topologyEpoch: 0,
        topologyDescription: { subtopologies: [{ subtopologyId: '0', nodes }], globalStores: [] },
        ...request,
      });
      return answer.errorCode;
    };
    const stored = async () => {
      const [group] = (await describeGroups(cluster, [APP])).groups;
      return [group!.topologyDescriptionStatus, group!.topologyDescription];
    };
    assert.equal(await send({ memberId: 'x' }), ErrorCode.UNKNOWN_MEMBER_ID);
    assert.equal(await send({ topologyEpoch: 7 }), ErrorCode.INVALID_REQUEST);
    assert.equal(await send({ text: '.'.repeat(262_144) }), ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED);
    assert.deepEqual(await stored(), [1, null]);
    assert.equal(await send(), ErrorCode.NONE);
    assert.deepEqual(await stored(), [3, topologyDescription]);
    cluster.restart();
    await turn();
    assert.equal(await asks('b'), true);
  });
});

describe('Streams groups in other APIs', () => {
  it('members commit offsets with their epochs, and fetch them', async () => {
    const cluster = await started();
    const { memberEpoch } = await beat(cluster);
    const codeOf = async (epoch: number, version?: number) =>
      (await commit(cluster, epoch, version)).topics[0]!.partitions[0]!.errorCode;
    assert.equal(await codeOf(memberEpoch), ErrorCode.NONE);
    assert.equal(await codeOf(memberEpoch + 1), ErrorCode.STALE_MEMBER_EPOCH);
    assert.equal(await codeOf(memberEpoch - 1), ErrorCode.STALE_MEMBER_EPOCH);
    assert.equal(await codeOf(memberEpoch, 8), ErrorCode.UNSUPPORTED_VERSION);
    const fetch = async (epoch: number) => {
      const topics = [{ name: 'in', topicId: ZERO_UUID, partitionIndexes: [1] }];
      const asked = { groupId: APP, memberId: 'a', memberEpoch: epoch, topics };
      const answer = await cluster.ask(offsetFetchHandler, 9, {
        groupId: '',
        topics: null,
        groups: [asked],
        requireStable: true,
      });
      return answer.groups![0]!;
    };
    assert.equal((await fetch(memberEpoch)).topics[0]!.partitions[0]!.committedOffset, 7);
    assert.equal((await fetch(memberEpoch + 1)).errorCode, ErrorCode.STALE_MEMBER_EPOCH);
  });

  it('an application can change its protocol while it is stopped, and keeps its offsets', async () => {
    const cluster = await started();
    const offset = async () => {
      const asked = { groupId: APP, memberId: null, memberEpoch: -1, topics: null };
      const answer = await cluster.ask(offsetFetchHandler, 9, {
        groupId: '',
        topics: null,
        groups: [asked],
        requireStable: true,
      });
      return answer.groups![0]!.topics[0]!.partitions[0]!.committedOffset;
    };
    const typeOf = async () =>
      (await cluster.ask(listGroupsHandler, 5, { statesFilter: [], typesFilter: [] })).groups[0]!.groupType;
    const joinClassic = () =>
      cluster.ask(joinGroupHandler, 3, {
        groupId: APP,
        sessionTimeoutMs: 10_000,
        rebalanceTimeoutMs: 20_000,
        memberId: '',
        groupInstanceId: null,
        protocolType: 'consumer',
        protocols: [{ name: 'stream', metadata: Buffer.alloc(0) }],
        reason: null,
      });
    assert.equal((await commit(cluster, -1)).topics[0]!.partitions[0]!.errorCode, ErrorCode.NONE);
    assert.equal(await typeOf(), 'classic');
    assert.equal((await beat(cluster)).errorCode, ErrorCode.NONE);
    assert.deepEqual([await typeOf(), await offset()], ['streams', 7]);
    assert.equal((await joinClassic()).errorCode, ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    await beat(cluster, LEAVE);
    const joining = joinClassic();
    await cluster.advance(1);
    assert.equal((await joining).errorCode, ErrorCode.NONE);
    assert.deepEqual([await typeOf(), await offset()], ['classic', 7]);
  });

  it('a streams group is listed, described, kept by the next coordinator, and deleted when it is empty', async () => {
    const cluster = await started();
    const { memberEpoch } = await beat(cluster);
    cluster.restart();
    await turn();
    const { groups } = await cluster.ask(listGroupsHandler, 5, { statesFilter: ['Stable'], typesFilter: ['streams'] });
    assert.deepEqual(groups, [{ groupId: APP, protocolType: 'streams', groupState: 'Stable', groupType: 'streams' }]);
    const described = await describeGroups(cluster, [APP, 'x', '']);
    assert.deepEqual(
      described.groups.map(({ errorCode }) => errorCode),
      [ErrorCode.NONE, ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.INVALID_GROUP_ID],
    );
    assert.equal(described.groups[0]!.members[0]!.memberEpoch, memberEpoch);
    const remove = async () =>
      (await cluster.ask(deleteGroupsHandler, 2, { groupsNames: [APP] })).results[0]!.errorCode;
    assert.equal(await remove(), ErrorCode.NON_EMPTY_GROUP);
    assert.equal((await beat(cluster, LEAVE)).errorCode, ErrorCode.NONE);
    assert.equal(await remove(), ErrorCode.NONE);
  });
});
