import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AclOperation, AclResource } from '../../../src/api/index.ts';
import { ZERO_UUID } from '../../../src/base/index.ts';
import { consumerGroupDescribeHandler } from '../../../src/coordinator/group/handlers/consumer-group-describe.ts';
import { consumerGroupHeartbeatHandler } from '../../../src/coordinator/group/handlers/consumer-group-heartbeat.ts';
import { deleteGroupsHandler } from '../../../src/coordinator/group/handlers/delete-groups.ts';
import { describeGroupsHandler } from '../../../src/coordinator/group/handlers/describe-groups.ts';
import { heartbeatHandler } from '../../../src/coordinator/group/handlers/heartbeat.ts';
import { joinGroupHandler } from '../../../src/coordinator/group/handlers/join-group.ts';
import { leaveGroupHandler } from '../../../src/coordinator/group/handlers/leave-group.ts';
import { listGroupsHandler } from '../../../src/coordinator/group/handlers/list-groups.ts';
import { offsetCommitHandler } from '../../../src/coordinator/group/handlers/offset-commit.ts';
import { offsetDeleteHandler } from '../../../src/coordinator/group/handlers/offset-delete.ts';
import { offsetFetchHandler } from '../../../src/coordinator/group/handlers/offset-fetch.ts';
import { syncGroupHandler } from '../../../src/coordinator/group/handlers/sync-group.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

const { GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED } = ErrorCode;
const ERRORS: Readonly<Record<number, number>> = {
  [AclResource.Topic]: TOPIC_AUTHORIZATION_FAILED,
  [AclResource.Group]: GROUP_AUTHORIZATION_FAILED,
  [AclResource.Cluster]: ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  [AclResource.TransactionalId]: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
};

/** A cluster with the groups `open` and `secret`, which have offsets for the topics `open` and `secret`. */
async function started(): Promise<FakeCluster> {
  const cluster = new FakeCluster();
  await find(cluster, 'open');
  for (const name of ['open', 'secret']) cluster.topic(name, 1);
  for (const groupId of ['open', 'secret']) await commit(cluster, groupId);
  return cluster;
}

/** From now on, the client may do everything except what concerns resources with the name `secret`. */
function restrict(cluster: FakeCluster): void {
  cluster.authorize = (_operation, resource, name) =>
    name === 'secret' || resource === AclResource.Cluster ? ERRORS[resource]! : ErrorCode.NONE;
}

function find(cluster: FakeCluster, key: string, keyType = 0) {
  return cluster.findCoordinator(4, { key: '', keyType, coordinatorKeys: [key, 'secret'] });
}

async function commit(cluster: FakeCluster, groupId: string) {
  const partitions = [
    { partitionIndex: 0, committedOffset: 5, committedLeaderEpoch: -1, committedMetadata: null },
  ] as const;
  const { topics } = await cluster.ask(offsetCommitHandler, 9, {
    groupId,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    groupInstanceId: null,
    retentionTimeMs: -1,
    topics: ['open', 'secret', 'absent'].map((name) => ({ name, topicId: ZERO_UUID, partitions })),
  });
  return topics.map((topic) => topic.partitions[0]!.errorCode);
}

async function fetch(cluster: FakeCluster, groupId: string, names: readonly string[] | null) {
  const topics = names?.map((name) => ({ name, topicId: ZERO_UUID, partitionIndexes: [0] })) ?? null;
  const answer = await cluster.ask(offsetFetchHandler, 9, {
    groupId: '',
    topics: null,
    groups: [{ groupId, memberId: null, memberEpoch: -1, topics }],
    requireStable: false,
  });
  const { errorCode, topics: fetched } = answer.groups![0]!;
  return [errorCode, ...fetched.map(({ name, partitions }) => [name, partitions[0]!.errorCode])];
}

test('a client without permission for a group gets GROUP_AUTHORIZATION_FAILED from every API', async () => {
  const cluster = await started();
  restrict(cluster);
  const member = { groupId: 'secret', memberId: 'm', groupInstanceId: null, generationId: 1 };
  const join = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000, protocolType: 'consumer', protocols: [] };
  const sync = { protocolType: 'consumer', protocolName: 'range', assignments: [] };
  const beat = { memberEpoch: 0, instanceId: null, rackId: null, rebalanceTimeoutMs: 1_000, serverAssignor: null };
  const subscription = { subscribedTopicNames: ['open'], subscribedTopicRegex: null, topicPartitions: [] };
  const errorCodes = [
    (await cluster.ask(joinGroupHandler, 9, { ...member, ...join, reason: null })).errorCode,
    (await cluster.ask(syncGroupHandler, 5, { ...member, ...sync })).errorCode,
    (await cluster.ask(heartbeatHandler, 4, member)).errorCode,
    (await cluster.ask(leaveGroupHandler, 5, { ...member, members: [] })).errorCode,
    (await cluster.ask(consumerGroupHeartbeatHandler, 1, { ...member, ...beat, ...subscription })).errorCode,
    (await cluster.ask(offsetDeleteHandler, 0, { groupId: 'secret', topics: [] })).errorCode,
    ...(await commit(cluster, 'secret')),
    ...(await fetch(cluster, 'secret', null)),
  ];
  assert.deepEqual(new Set(errorCodes), new Set([GROUP_AUTHORIZATION_FAILED]));
  assert.equal(errorCodes.length, 10);
});

test('a request for several groups is refused only for those without permission', async () => {
  const cluster = await started();
  restrict(cluster);
  const names = ['open', 'secret'];
  const described = await cluster.ask(describeGroupsHandler, 6, { groups: names, includeAuthorizedOperations: true });
  const both = await cluster.ask(consumerGroupDescribeHandler, 1, {
    groupIds: names,
    includeAuthorizedOperations: true,
  });
  const { coordinators } = await find(cluster, 'open');
  const deleted = await cluster.ask(deleteGroupsHandler, 2, { groupsNames: names });
  const results = [
    described.groups.map(({ groupId, errorCode }) => [groupId, errorCode]),
    both.groups.map(({ groupId, errorCode }) => [groupId, errorCode]),
    coordinators!.map(({ key, errorCode }) => [key, errorCode]),
    deleted.results.map(({ groupId, errorCode }) => [groupId, errorCode]),
  ].map((pairs) => Object.fromEntries(pairs));
  assert.deepEqual(results, [
    { open: ErrorCode.NONE, secret: GROUP_AUTHORIZATION_FAILED },
    { open: ErrorCode.GROUP_ID_NOT_FOUND, secret: GROUP_AUTHORIZATION_FAILED },
    { open: ErrorCode.NONE, secret: GROUP_AUTHORIZATION_FAILED },
    { open: ErrorCode.NONE, secret: GROUP_AUTHORIZATION_FAILED },
  ]);
});

test('a list of groups has those that the client may describe, or all with permission for the cluster', async () => {
  const cluster = await started();
  const list = async () => {
    const { groups } = await cluster.ask(listGroupsHandler, 5, { statesFilter: [], typesFilter: [] });
    return groups.map(({ groupId }) => groupId).sort();
  };
  restrict(cluster);
  assert.deepEqual(await list(), ['open']);
  cluster.authorize = (operation, resource) =>
    operation === AclOperation.Describe && resource === AclResource.Cluster ? ErrorCode.NONE : ERRORS[resource]!;
  assert.deepEqual(await list(), ['open', 'secret']);
});

test('offsets of topics without permission are refused if they are named, and left out of a list of all', async () => {
  const cluster = await started();
  restrict(cluster);
  const { NONE, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
  assert.deepEqual(await commit(cluster, 'open'), [NONE, TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION]);
  assert.deepEqual(await fetch(cluster, 'open', null), [NONE, ['open', NONE]]);
  assert.deepEqual(await fetch(cluster, 'open', ['secret', 'open']), [
    NONE,
    ['open', NONE],
    ['secret', TOPIC_AUTHORIZATION_FAILED],
  ]);
  const topics = ['open', 'secret'].map((name) => ({
    name,
    partitions: [{ partitionIndex: 0 }, { partitionIndex: 7 }],
  }));
  const deleted = await cluster.ask(offsetDeleteHandler, 0, { groupId: 'open', topics });
  assert.deepEqual(
    deleted.topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode)),
    [NONE, UNKNOWN_TOPIC_OR_PARTITION, TOPIC_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED],
  );
});

test('a consumer group that consumes a topic without permission can neither be joined with it nor described', async () => {
  const cluster = await started();
  const heartbeat = {
    groupId: 'new',
    memberId: 'm',
    memberEpoch: 0,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: ['secret'],
    subscribedTopicRegex: null,
    serverAssignor: null,
    topicPartitions: [],
  };
  const join = async () => (await cluster.ask(consumerGroupHeartbeatHandler, 1, heartbeat)).errorCode;
  assert.equal(await join(), ErrorCode.NONE);
  restrict(cluster);
  assert.equal(await join(), TOPIC_AUTHORIZATION_FAILED);
  const { groups } = await cluster.ask(consumerGroupDescribeHandler, 1, {
    groupIds: ['new'],
    includeAuthorizedOperations: false,
  });
  assert.deepEqual([groups[0]!.errorCode, groups[0]!.members], [TOPIC_AUTHORIZATION_FAILED, []]);
});
