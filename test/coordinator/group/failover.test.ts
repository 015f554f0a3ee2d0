import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ZERO_UUID } from '../../../src/base/index.ts';
import { consumerGroupHeartbeatHandler } from '../../../src/coordinator/group/handlers/consumer-group-heartbeat.ts';
import { heartbeatHandler } from '../../../src/coordinator/group/handlers/heartbeat.ts';
import { joinGroupHandler } from '../../../src/coordinator/group/handlers/join-group.ts';
import { listGroupsHandler } from '../../../src/coordinator/group/handlers/list-groups.ts';
import { offsetCommitHandler } from '../../../src/coordinator/group/handlers/offset-commit.ts';
import { offsetFetchHandler } from '../../../src/coordinator/group/handlers/offset-fetch.ts';
import { syncGroupHandler } from '../../../src/coordinator/group/handlers/sync-group.ts';
import { coordinatorPartition, ErrorCode, readRecords } from '../../../src/protocol/index.ts';
import { subscription } from '../support/classic-client.ts';
import { FakeCluster } from '../support/fake-cluster.ts';
import { turn } from '../support/fake-node.ts';
import type { FakePartition } from '../support/fake-partition.ts';

const GROUP = 'g';

/** A cluster with an offsets topic, all of whose partitions this node leads. */
async function started(settings?: Readonly<Record<string, string>>): Promise<FakeCluster> {
  const cluster = new FakeCluster(settings);
  await cluster.findCoordinator(0, { key: GROUP, keyType: 0, coordinatorKeys: [] });
  cluster.topic('t', 2);
  return cluster;
}

function home(cluster: FakeCluster): FakePartition {
  return cluster.partitions[coordinatorPartition(GROUP, cluster.partitions.length)]!;
}

/** Moves the coordinator to another node: the state in memory is lost, and the next one has only the log. */
function failOver(cluster: FakeCluster): void {
  home(cluster).setLeader(false);
  home(cluster).setLeader(true);
}

async function commit(cluster: FakeCluster, offset: number, member?: { memberId: string; generation: number }) {
  const { topics } = await cluster.ask(offsetCommitHandler, 9, {
    groupId: GROUP,
    generationIdOrMemberEpoch: member?.generation ?? -1,
    memberId: member?.memberId ?? '',
    groupInstanceId: null,
    retentionTimeMs: -1,
    topics: [
      {
        name: 't',
        topicId: ZERO_UUID,
        partitions: [{ partitionIndex: 0, committedOffset: offset, committedLeaderEpoch: -1, committedMetadata: null }],
      },
    ],
  });
  return topics[0]!.partitions[0]!.errorCode;
}

/** Returns the committed offset, or the error code as text. */
async function committed(cluster: FakeCluster): Promise<number | string> {
  const topics = [{ name: 't', topicId: ZERO_UUID, partitionIndexes: [0] }];
  const answer = await cluster.ask(offsetFetchHandler, 9, {
    groupId: '',
    topics: null,
    groups: [{ groupId: GROUP, memberId: null, memberEpoch: -1, topics }],
    requireStable: true,
  });
  const { errorCode, topics: found } = answer.groups![0]!;
  return errorCode === ErrorCode.NONE ? Number(found[0]!.partitions[0]!.committedOffset) : `error ${errorCode}`;
}

function join(cluster: FakeCluster, memberId = '', groupInstanceId: string | null = null) {
  return cluster.ask(joinGroupHandler, groupInstanceId === null ? 3 : 9, {
    groupId: GROUP,
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 20_000,
    memberId,
    groupInstanceId,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: subscription('t') }],
    reason: null,
  });
}

function sync(cluster: FakeCluster, memberId: string, generationId: number) {
  const assignments = [{ memberId, assignment: Buffer.from('all') }];
  return cluster.ask(syncGroupHandler, 3, {
    groupId: GROUP,
    generationId,
    memberId,
    groupInstanceId: null,
    protocolType: null,
    protocolName: null,
    assignments,
  });
}

async function heartbeat(cluster: FakeCluster, memberId: string, generationId: number, instance: string | null = null) {
  const request = { groupId: GROUP, generationId, memberId, groupInstanceId: instance };
  return (await cluster.ask(heartbeatHandler, 4, request)).errorCode;
}

/** Forms a stable group with one member. */
async function formGroup(cluster: FakeCluster, instance: string | null = null) {
  const joining = join(cluster, '', instance);
  await cluster.advance(1);
  const { memberId, generationId = -1 } = await joining;
  await sync(cluster, memberId, generationId);
  return { memberId, generationId };
}

describe('Loss of leadership', () => {
  it('a coordinator that is cut off returns no offsets, because its successor may have newer ones', async () => {
    const cluster = await started();
    await commit(cluster, 1);
    assert.equal(await committed(cluster), 1);
    home(cluster).isCutOff = true;
    assert.equal(await committed(cluster), `error ${ErrorCode.NOT_COORDINATOR}`);
  });

  it('commits in flight fail at once when leadership is lost; the next coordinator knows their result', async () => {
    for (const survives of [true, false]) {
      const cluster = await started();
      await commit(cluster, 1);
      home(cluster).holdsAppends = true;
      const inDoubt = commit(cluster, 2);
      await turn();
      home(cluster).setLeader(false);
      assert.equal(await inDoubt, ErrorCode.NOT_COORDINATOR);
      if (!survives) home(cluster).truncate();
      home(cluster).settle(survives ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER, true);
      home(cluster).setLeader(true);
      assert.equal(await committed(cluster), survives ? 2 : 1);
    }
  });

  it('records of an earlier term are never appended in a later one', async () => {
    const cluster = await started();
    await commit(cluster, 1);
    home(cluster).holdsAppends = true;
    const first = commit(cluster, 2);
    await turn();
    const second = commit(cluster, 3);
    await turn();
    const appended = home(cluster).batches.length;
    // The next batch is written before the listeners learn of the change.
    home(cluster).setLeader(false, false);
    home(cluster).setLeader(true, false);
    home(cluster).settle(ErrorCode.NONE, false);
    assert.equal(await first, ErrorCode.NONE);
    assert.equal(await second, ErrorCode.NOT_COORDINATOR);
    assert.equal(home(cluster).batches.length, appended);
    home(cluster).commit();
    assert.equal(await committed(cluster), 2);
  });

  it('the state is loaded again when the result of a write is unknown', async () => {
    for (const unsure of [ErrorCode.REQUEST_TIMED_OUT, ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND]) {
      const cluster = await started();
      await commit(cluster, 1);
      home(cluster).holdsAppends = true;
      const inDoubt = commit(cluster, 2);
      await turn();
      home(cluster).settle(unsure);
      assert.equal(await inDoubt, ErrorCode.NOT_COORDINATOR);
      // The record is in the log of the current leader: no offset is returned until it is known to be committed.
      const asked = committed(cluster);
      await cluster.advance(500);
      assert.equal(await asked, `error ${ErrorCode.COORDINATOR_LOAD_IN_PROGRESS}`);
      home(cluster).commit();
      assert.equal(await committed(cluster), 2);
    }
  });

  it('a replica that was closed and reopened is loaded again', async () => {
    const cluster = await started();
    await commit(cluster, 1);
    const index = cluster.partitions.indexOf(home(cluster));
    const replaced = home(cluster);
    const reopened = replaced.reopened();
    cluster.partitions[index] = reopened;
    assert.equal(await commit(cluster, 2), ErrorCode.NONE);
    assert.equal(reopened.batches.length, replaced.batches.length + 1);
  });
});

describe('Uncommitted changes', () => {
  it('a change is not visible before it is committed', async () => {
    const cluster = await started();
    await commit(cluster, 1);
    home(cluster).holdsAppends = true;
    const changing = commit(cluster, 2);
    await turn();
    let isTold = false;
    const asked = committed(cluster).finally(() => {
      isTold = true;
    });
    const listed = cluster.ask(listGroupsHandler, 5, { statesFilter: [], typesFilter: [] });
    await turn();
    assert.equal(isTold, false);
    home(cluster).setLeader(false);
    assert.equal(await asked, `error ${ErrorCode.NOT_COORDINATOR}`);
    assert.equal((await listed).errorCode, ErrorCode.COORDINATOR_NOT_AVAILABLE);
    await changing;
  });

  it('the old id of a static member is not fenced before the change is committed', async () => {
    const cluster = await started();
    const { memberId, generationId } = await formGroup(cluster, 'i');
    home(cluster).holdsAppends = true;
    const rejoining = join(cluster, '', 'i');
    await turn();
    const beating = heartbeat(cluster, memberId, generationId, 'i');
    await turn();
    home(cluster).setLeader(false);
    assert.equal(await beating, ErrorCode.NOT_COORDINATOR);
    assert.equal((await rejoining).errorCode, ErrorCode.NOT_COORDINATOR);
    home(cluster).truncate();
    home(cluster).settle(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    home(cluster).setLeader(true);
    assert.equal(await heartbeat(cluster, memberId, generationId, 'i'), ErrorCode.NONE, 'its place was never taken');
  });
});

describe('Failover of a group', () => {
  it('a group keeps its generation after a failover, and its members get a full session timeout', async () => {
    const cluster = await started();
    const { memberId, generationId } = await formGroup(cluster);
    assert.equal(await commit(cluster, 5, { memberId, generation: generationId }), ErrorCode.NONE);
    await cluster.advance(9_000);
    failOver(cluster);
    await cluster.advance(9_000);
    assert.equal(await heartbeat(cluster, memberId, generationId), ErrorCode.NONE);
    assert.equal(await commit(cluster, 6, { memberId, generation: generationId }), ErrorCode.NONE);
    assert.equal(await heartbeat(cluster, memberId, generationId + 1), ErrorCode.ILLEGAL_GENERATION);
    const rejoining = join(cluster, memberId);
    await cluster.advance(1);
    assert.equal((await rejoining).generationId, generationId + 1);
  });

  it('a rebalance starts again after a failover', async () => {
    const cluster = await started();
    const { memberId, generationId } = await formGroup(cluster);
    const newcomer = join(cluster);
    await turn();
    failOver(cluster);
    assert.equal((await newcomer).errorCode, ErrorCode.NOT_COORDINATOR);
    assert.equal(await heartbeat(cluster, memberId, generationId), ErrorCode.NONE, 'as if it had not begun');
    const again = join(cluster);
    await turn();
    assert.equal(await heartbeat(cluster, memberId, generationId), ErrorCode.REBALANCE_IN_PROGRESS);
    await join(cluster, memberId);
    assert.equal((await again).generationId, generationId + 1);
  });

  it('static members keep their place after a failover, and members without heartbeats are removed', async () => {
    const cluster = await started();
    const { memberId, generationId } = await formGroup(cluster, 'i');
    failOver(cluster);
    const back = await join(cluster, '', 'i');
    assert.deepEqual([back.errorCode, back.generationId], [ErrorCode.NONE, generationId]);
    assert.equal(await heartbeat(cluster, memberId, generationId, 'i'), ErrorCode.FENCED_INSTANCE_ID);
    failOver(cluster);
    assert.equal(await heartbeat(cluster, back.memberId, generationId, 'i'), ErrorCode.NONE);
    await cluster.advance(10_001);
    assert.deepEqual([...cluster.groups.countByState()], [['Empty', 1]]);
  });

  it('a consumer group keeps members, epochs and assignments after a failover', async () => {
    const cluster = await started();
    const request = {
      groupId: GROUP,
      memberId: 'm',
      memberEpoch: 0,
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: ['t'],
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: [],
    };
    const joined = await cluster.ask(consumerGroupHeartbeatHandler, 1, request);
    const { topicPartitions } = joined.assignment!;
    assert.deepEqual(topicPartitions[0]!.partitions, [0, 1]);
    const beat = { ...request, rebalanceTimeoutMs: -1, subscribedTopicNames: null, topicPartitions: null };
    const next = { ...beat, memberEpoch: joined.memberEpoch };
    failOver(cluster);
    const answer = await cluster.ask(consumerGroupHeartbeatHandler, 1, next);
    assert.deepEqual([answer.errorCode, answer.memberEpoch, answer.assignment], [0, joined.memberEpoch, null]);
    const full = { ...request, memberEpoch: joined.memberEpoch, topicPartitions };
    const current = await cluster.ask(consumerGroupHeartbeatHandler, 1, full);
    assert.deepEqual(current.assignment?.topicPartitions[0]?.partitions, [0, 1]);
    const other = await cluster.ask(consumerGroupHeartbeatHandler, 1, { ...request, memberId: 'n' });
    assert.ok(other.memberEpoch > joined.memberEpoch);
    assert.deepEqual(other.assignment?.topicPartitions ?? [], [], 'the other member has not revoked its partitions');
  });
});

describe('Loading of partitions', () => {
  it('a few of many partitions load at a time, and metrics count them', async () => {
    const cluster = await started({ 'offsets.topic.num.partitions': '12' });
    const groups = Array.from({ length: 60 }, (_, number) => `group-${number}`);
    const topics = [
      {
        name: 't',
        topicId: ZERO_UUID,
        partitions: [{ partitionIndex: 0, committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: null }],
      },
    ];
    const facts = { generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null, retentionTimeMs: -1, topics };
    for (const groupId of groups) await cluster.ask(offsetCommitHandler, 9, { groupId, ...facts });
    let open = () => {};
    const readGate = new Promise<void>((resolve) => {
      open = resolve;
    });
    for (const partition of cluster.partitions) partition.readGate = readGate;
    cluster.restart();
    await turn();
    const { metrics } = cluster.groups;
    assert.equal(cluster.partitions.filter(({ reading }) => reading > 0).length, 4);
    assert.deepEqual(metrics.partitions(), { serving: 0, loading: 12 });
    open();
    for (let i = 0; i < 1_000 && metrics.partitions().serving < 12; i++) await cluster.advance(1);
    assert.deepEqual(metrics.partitions(), { serving: 12, loading: 0 });
    assert.equal(metrics.loadSeconds.count, 12);
    assert.ok(metrics.loadedRecords >= 60);
    const families = metrics.families().map(({ name }) => name);
    assert.equal(new Set(families).size, families.length);
  });

  it('loading ends when another node becomes the leader', async () => {
    const cluster = await started();
    await commit(cluster, 1);
    let open = () => {};
    home(cluster).readGate = new Promise((resolve) => {
      open = resolve;
    });
    failOver(cluster);
    await turn();
    home(cluster).setLeader(false);
    open();
    assert.equal(await committed(cluster), `error ${ErrorCode.NOT_COORDINATOR}`);
    assert.equal(cluster.groups.metrics.partitions().loading, 0);
  });
});

describe('Offsets that were committed with a retention time', () => {
  async function retain(cluster: FakeCluster): Promise<void> {
    const partitions = [{ partitionIndex: 0, committedOffset: 42, committedLeaderEpoch: -1, committedMetadata: null }];
    await cluster.ask(offsetCommitHandler, 4, {
      ...{ groupId: GROUP, generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null },
      retentionTimeMs: 1_000,
      topics: [{ name: 't', topicId: ZERO_UUID, partitions }],
    });
  }

  it(`stay that long after a failover if their topic was created again`, async () => {
    const cluster = await started();
    cluster.deleteTopic('t');
    cluster.topic('t', 2);
    await retain(cluster);
    const [record] = readRecords(home(cluster).batches.at(-1)!, 0, { uncompressedBytesMax: 1 << 20 });
    assert.equal(record!.value!.readInt16BE(), 4);
    failOver(cluster);
    await committed(cluster);
    await cluster.advance(999);
    await cluster.groups.runtime.runPeriodicTasks();
    assert.equal(await committed(cluster), 42);
    await cluster.advance(1);
    await cluster.groups.runtime.runPeriodicTasks();
    assert.equal(await committed(cluster), -1);
  });

  it('are not returned for a new topic if no coordinator saw the deletion', async () => {
    const cluster = await started();
    await retain(cluster);
    cluster.topic('t', 2);
    cluster.restart();
    assert.equal(await committed(cluster), -1);
  });
});

describe('A new coordinator whose metadata may be old', () => {
  /** Commits an offset for a topic that was created again, and moves to a node that still has the deleted one. */
  async function lagging() {
    const cluster = await started();
    const old = cluster.topic('t', 2);
    const current = cluster.topic('t', 2);
    await commit(cluster, 42);
    cluster.setTopic(old);
    const controller = Promise.withResolvers<void>();
    cluster.onCatchUp = () => controller.promise.then(() => cluster.setTopic(current));
    failOver(cluster);
    const early = committed(cluster);
    await cluster.advance(500);
    assert.equal(await early, `error ${ErrorCode.COORDINATOR_LOAD_IN_PROGRESS}`);
    return { cluster, controller };
  }

  it('catches up before it returns offsets, if one has an unknown topic id', async () => {
    const { cluster, controller } = await lagging();
    controller.resolve();
    assert.equal(await committed(cluster), 42);
  });

  it('serves its groups after 5 s without a controller', async () => {
    const { cluster } = await lagging();
    await cluster.advance(4500);
    assert.equal(await commit(cluster, 43), ErrorCode.NONE);
  });

  it('needs no controller if it knows all topics', async () => {
    const cluster = await started();
    await commit(cluster, 42);
    cluster.onCatchUp = () => assert.fail('the controller was asked');
    failOver(cluster);
    assert.equal(await committed(cluster), 42);
  });
});

describe('Restored offsets without a topic id', () => {
  it('survive a failover before their topic exists, and are deleted with it', async () => {
    const cluster = await started();
    cluster.deleteTopic('t');
    const offsets = [{ topic: 't', topicId: ZERO_UUID, partition: 0, offset: 42, leaderEpoch: -1, metadata: '' }];
    assert.equal(await cluster.groups.restoreOffsets({ group: GROUP, offsets }), ErrorCode.NONE);
    failOver(cluster);
    await committed(cluster);
    cluster.topic('t', 2);
    assert.equal(await committed(cluster), 42);
    cluster.deleteTopic('t');
    await cluster.advance(1);
    assert.equal(await committed(cluster), -1);
  });
});
