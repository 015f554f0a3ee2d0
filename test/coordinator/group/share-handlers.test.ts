import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { alterShareGroupOffsetsHandler } from '../../../src/coordinator/group/handlers/alter-share-group-offsets.ts';
import { deleteGroupsHandler } from '../../../src/coordinator/group/handlers/delete-groups.ts';
import { deleteShareGroupOffsetsHandler } from '../../../src/coordinator/group/handlers/delete-share-group-offsets.ts';
import { describeShareGroupOffsetsHandler } from '../../../src/coordinator/group/handlers/describe-share-group-offsets.ts';
import { listGroupsHandler } from '../../../src/coordinator/group/handlers/list-groups.ts';
import { shareGroupDescribeHandler } from '../../../src/coordinator/group/handlers/share-group-describe.ts';
import { shareGroupHeartbeatHandler } from '../../../src/coordinator/group/handlers/share-group-heartbeat.ts';
import type { PartitionImage } from '../../../src/metadata/index.ts';
import { ErrorCode, type ShareGroupHeartbeatRequest } from '../../../src/protocol/index.ts';
import { FakeCluster } from '../support/fake-cluster.ts';
import type { FakeShareStates } from '../support/fake-share-states.ts';

const { NONE, INVALID_REQUEST, NON_EMPTY_GROUP, GROUP_ID_NOT_FOUND, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
const GROUP = 'g';

async function start() {
  const cluster = new FakeCluster();
  await cluster.findCoordinator(0, { key: GROUP, keyType: 0, coordinatorKeys: [] });
  const topic = cluster.topic('t', 2);
  const topicId = topic.id;
  const heartbeat = (overrides: Partial<ShareGroupHeartbeatRequest> = {}) =>
    cluster.ask(shareGroupHeartbeatHandler, 1, {
      ...{ groupId: GROUP, memberId: 'm', memberEpoch: 0, rackId: null, subscribedTopicNames: ['t'] },
      ...overrides,
    });
  const states = cluster.shareStates as unknown as FakeShareStates;
  return { cluster, topic, topicId, heartbeat, states };
}

function startOffsets({ states }: FakeShareStates): number[] {
  return [...states.values()].map(({ startOffset }) => startOffset);
}

describe('The APIs of share groups', () => {
  it('give a new member its partitions with its first heartbeat', async () => {
    const { topicId, heartbeat, states } = await start();
    const { errorCode, assignment } = await heartbeat();
    assert.equal(errorCode, NONE);
    assert.deepEqual(assignment?.topicPartitions, [{ topicId, partitions: [0, 1] }]);
    assert.deepEqual(startOffsets(states), [-1, -1]);
  });

  it('describe all start offsets at a new coordinator that has not heard of a partition yet', async () => {
    const { cluster, topic, heartbeat, states } = await start();
    await heartbeat();
    for (const [key, state] of states.states) states.states.set(key, { ...state, startOffset: 7 });
    cluster.setTopic({ ...topic, partitions: topic.partitions.slice(0, 1) });
    cluster.onCatchUp = async () => cluster.setTopic(topic);
    cluster.restart();
    const request = { groups: [{ groupId: GROUP, topics: null }] };
    const { groups } = await cluster.ask(describeShareGroupOffsetsHandler, 0, request);
    assert.deepEqual(
      groups[0]!.topics[0]!.partitions.map(({ startOffset }) => startOffset),
      [7, 7],
    );
  });

  it('give a new member its partitions if their record has survived a timeout', async (t) => {
    const { cluster, topicId, heartbeat } = await start();
    let appends = 0;
    for (const partition of cluster.partitions) {
      const append = partition.append.bind(partition);
      // The join, the end of the initialization, and then the assignment.
      t.mock.method(partition, 'append', async (...request: Parameters<typeof append>) => {
        const result = await append(...request);
        return ++appends === 3 ? { ...result, errorCode: ErrorCode.REQUEST_TIMED_OUT } : result;
      });
    }
    const { memberEpoch, assignment } = await heartbeat();
    assert.deepEqual(assignment?.topicPartitions, []);
    await cluster.advance(5000);
    const next = await heartbeat({ memberEpoch, subscribedTopicNames: null });
    assert.deepEqual(next.assignment?.topicPartitions, [{ topicId, partitions: [0, 1] }]);
  });

  it('tell a member that it has lost its partitions while those of another topic get their states', async () => {
    const { cluster, heartbeat, states } = await start();
    const { memberEpoch } = await heartbeat({ subscribedTopicNames: ['t', 'u'] });
    cluster.deleteTopic('t');
    cluster.topic('u', 1);
    states.answersWith = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    const response = heartbeat({ memberEpoch, subscribedTopicNames: null });
    for (let step = 0; step < 8; step++) await cluster.advance(500);
    assert.deepEqual((await response).assignment?.topicPartitions, []);
  });

  it('try again after a failure of the share-state coordinator', async () => {
    const { cluster, heartbeat, states } = await start();
    /** Lets time pass until there is a response: a new member waits for its partitions for a while. */
    const respond = async (memberEpoch: number) => {
      let isOver = false;
      const response = heartbeat({ memberEpoch }).finally(() => {
        isOver = true;
      });
      for (let waited = 0; !isOver && waited < 10_000; waited += 500) await cluster.advance(500);
      return response;
    };
    states.answersWith = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    const first = await respond(0);
    assert.deepEqual([first.errorCode, first.assignment?.topicPartitions], [NONE, []]);
    states.answersWith = NONE;
    let next = await respond(first.memberEpoch);
    // The attempt that began with the first heartbeat may still have failed.
    if (next.assignment?.topicPartitions.length === 0) next = await respond(next.memberEpoch);
    assert.equal(next.assignment?.topicPartitions.length, 1);
  });

  it('continue with the states of a group whose log has lost records', async () => {
    const { topicId, heartbeat, states } = await start();
    await states.initialize({ groupId: GROUP, topicId, partition: 0 }, { stateEpoch: 1, startOffset: 7 });
    await states.initialize({ groupId: GROUP, topicId, partition: 1 }, { stateEpoch: 9, startOffset: 8 });
    assert.deepEqual((await heartbeat()).assignment?.topicPartitions, [{ topicId, partitions: [0, 1] }]);
    assert.deepEqual(startOffsets(states), [7, 8]);
  });

  it('replace the states that an interrupted deletion has left, also after a change of the coordinator', async () => {
    const { cluster, heartbeat, states } = await start();
    const reset = (...indexes: number[]) =>
      cluster.ask(alterShareGroupOffsetsHandler, 0, {
        groupId: GROUP,
        topics: [{ topicName: 't', partitions: indexes.map((partitionIndex) => ({ partitionIndex, startOffset: 7 })) }],
      });
    await reset(0, 1);
    states.answersWith = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    await cluster.ask(deleteGroupsHandler, 2, { groupsNames: [GROUP] });
    states.answersWith = NONE;
    await reset(0);
    cluster.restart();
    await heartbeat();
    assert.deepEqual(startOffsets(states), [7, -1]);
  });

  it('refuse requests with missing fields', async () => {
    const { heartbeat } = await start();
    for (const fault of [
      { memberId: '' },
      { groupId: '' },
      { rackId: '' },
      { memberEpoch: -2 },
      { subscribedTopicNames: [] },
    ])
      assert.equal((await heartbeat(fault)).errorCode, INVALID_REQUEST, JSON.stringify(fault));
  });

  it('list and describe the group', async () => {
    const { cluster, heartbeat } = await start();
    await heartbeat();
    const listed = await cluster.ask(listGroupsHandler, 5, { statesFilter: ['stable'], typesFilter: ['Share'] });
    assert.deepEqual(listed.groups, [
      { groupId: GROUP, groupState: 'Stable', groupType: 'share', protocolType: 'share' },
    ]);
    const request = { groupIds: [GROUP, 'absent'], includeAuthorizedOperations: false };
    const { groups } = await cluster.ask(shareGroupDescribeHandler, 1, request);
    assert.deepEqual(
      groups.map(({ errorCode }) => errorCode),
      [NONE, GROUP_ID_NOT_FOUND],
    );
    assert.equal(groups[0]?.members[0]?.assignment.topicPartitions[0]?.topicName, 't');
  });

  it('set, show and delete the start offsets of a group without members', async () => {
    const { cluster, topicId, heartbeat, states } = await start();
    const alter = (partitionIndex: number, topicName = 't') =>
      cluster.ask(alterShareGroupOffsetsHandler, 0, {
        groupId: GROUP,
        topics: [{ topicName, partitions: [{ partitionIndex, startOffset: 7 }] }],
      });
    const offsets = async () => {
      const request = { groups: [{ groupId: GROUP, topics: null }] };
      const { groups } = await cluster.ask(describeShareGroupOffsetsHandler, 1, request);
      return groups[0]!.topics.flatMap(({ partitions }) => partitions.map(({ startOffset }) => startOffset));
    };
    const remove = () =>
      cluster.ask(deleteShareGroupOffsetsHandler, 0, { groupId: GROUP, topics: [{ topicName: 't' }] });
    assert.equal((await remove()).errorCode, GROUP_ID_NOT_FOUND);
    assert.equal((await alter(1)).errorCode, NONE);
    assert.deepEqual(await offsets(), [7], 'before the first member');
    await heartbeat();
    assert.deepEqual([(await alter(1)).errorCode, (await remove()).errorCode], [NON_EMPTY_GROUP, NON_EMPTY_GROUP]);
    await heartbeat({ memberEpoch: -1 });
    assert.equal((await alter(1)).responses[0]?.partitions[0]?.errorCode, NONE);
    assert.equal((await alter(5)).responses[0]?.partitions[0]?.errorCode, UNKNOWN_TOPIC_OR_PARTITION);
    assert.equal((await alter(0, 'absent')).responses[0]?.partitions[0]?.errorCode, UNKNOWN_TOPIC_OR_PARTITION);
    assert.deepEqual(await offsets(), [-1, 7]);
    assert.deepEqual((await remove()).responses, [{ topicName: 't', topicId, errorCode: NONE }]);
    assert.deepEqual([await offsets(), states.states.size], [[], 0]);
    assert.equal((await remove()).responses[0]?.errorCode, UNKNOWN_TOPIC_OR_PARTITION);
  });

  it('set all start offsets of a topic that a request names several times', async () => {
    const { cluster, states } = await start();
    const topics = [0, 1, 2].map((partitionIndex) => ({
      topicName: 't',
      partitions: [{ partitionIndex, startOffset: 7 + partitionIndex }],
    }));
    const { responses } = await cluster.ask(alterShareGroupOffsetsHandler, 0, { groupId: GROUP, topics });
    assert.deepEqual(
      responses.map(({ partitions }) => partitions[0]!.errorCode),
      [NONE, NONE, UNKNOWN_TOPIC_OR_PARTITION],
    );
    assert.deepEqual(startOffsets(states), [7, 8]);
  });

  it('tell a state that cannot be read from one that does not exist', async (t) => {
    const { cluster, heartbeat, states } = await start();
    await heartbeat();
    const { mock } = t.mock.method(states, 'summarize');
    for (const errorCode of [ErrorCode.NOT_COORDINATOR, UNKNOWN_TOPIC_OR_PARTITION]) {
      mock.mockImplementation(async () => ({ errorCode, errorMessage: null }) as never);
      const request = { groups: [{ groupId: GROUP, topics: [{ topicName: 't', partitions: [0, 2] }] }] };
      const { groups } = await cluster.ask(describeShareGroupOffsetsHandler, 1, request);
      assert.deepEqual(
        groups[0]!.topics[0]!.partitions.map((each) => [each.startOffset, each.errorCode]),
        [
          [-1, ErrorCode.COORDINATOR_NOT_AVAILABLE],
          [-1, NONE],
        ],
      );
    }
  });

  it('do not confirm a reset that the group has not recorded', async (t) => {
    const { cluster, states } = await start();
    const initialize = states.initialize.bind(states);
    t.mock.method(states, 'initialize', (...request: Parameters<typeof initialize>) => {
      cluster.restart();
      return initialize(...request);
    });
    const topics = [{ topicName: 't', partitions: [{ partitionIndex: 0, startOffset: 5 }] }];
    const { errorCode } = await cluster.ask(alterShareGroupOffsetsHandler, 0, { groupId: GROUP, topics });
    assert.equal(errorCode, ErrorCode.NOT_COORDINATOR);
  });

  it('delete the group only with its progress', async () => {
    const { cluster, heartbeat, states } = await start();
    const remove = async () => {
      const { results } = await cluster.ask(deleteGroupsHandler, 2, { groupsNames: [GROUP] });
      return results[0]!.errorCode;
    };
    assert.equal(await remove(), GROUP_ID_NOT_FOUND);
    await heartbeat();
    assert.equal(await remove(), NON_EMPTY_GROUP);
    await heartbeat({ memberEpoch: -1 });
    states.answersWith = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    assert.equal(await remove(), ErrorCode.COORDINATOR_NOT_AVAILABLE);
    states.answersWith = NONE;
    cluster.restart();
    assert.equal(await remove(), NONE);
    assert.equal(states.states.size, 0);
    assert.equal(await remove(), GROUP_ID_NOT_FOUND);
  });
});

describe('Changes of the states of a share group', () => {
  async function crossing() {
    const started = await start();
    const { cluster, states } = started;
    const topics = [
      { topicName: 't', partitions: [0, 1].map((partitionIndex) => ({ partitionIndex, startOffset: 7 })) },
    ];
    const reset = async () =>
      (await cluster.ask(alterShareGroupOffsetsHandler, 0, { groupId: GROUP, topics })).errorCode;
    const remove = async () =>
      (await cluster.ask(deleteShareGroupOffsetsHandler, 0, { groupId: GROUP, topics })).errorCode;
    /** Begins a change that waits for the share-state coordinator until the returned function is called. */
    const hold = async (change: () => Promise<number>) => {
      const { promise, resolve } = Promise.withResolvers<void>();
      states.reachable = promise;
      const result = change();
      while (states.waiting === 0) await cluster.advance(1);
      states.reachable = undefined;
      return () => {
        resolve();
        return result;
      };
    };
    await reset();
    return { ...started, reset, remove, hold };
  }

  it('wait for a deletion, so that it does not remove the states of a new member', async () => {
    const { heartbeat, states, remove, hold } = await crossing();
    const finish = await hold(remove);
    const { memberEpoch, assignment } = await heartbeat();
    assert.deepEqual(assignment?.topicPartitions, []);
    assert.equal(await finish(), NONE);
    await heartbeat({ memberEpoch });
    assert.deepEqual(startOffsets(states), [-1, -1]);
  });

  it('keep members out during a reset, so that no leader reads the old state', async () => {
    const { heartbeat, reset, hold } = await crossing();
    const finish = await hold(reset);
    assert.equal((await heartbeat()).errorCode, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    assert.equal(await finish(), NONE);
    assert.equal((await heartbeat()).assignment?.topicPartitions.length, 1);
  });

  it('are refused while a deletion or reset runs', async () => {
    const { reset, remove, hold } = await crossing();
    for (const first of [remove, reset]) {
      const finish = await hold(first);
      for (const second of [reset, remove]) assert.equal(await second(), ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
      assert.equal(await finish(), NONE);
    }
  });

  it('are not repeated by a former coordinator of the group', async () => {
    const { cluster, states, reset, remove, hold } = await crossing();
    for (const [first, second, left] of [
      [remove, reset, [7, 7]],
      [reset, remove, []],
    ] as const) {
      const finish = await hold(first);
      cluster.restart();
      assert.equal(await second(), NONE);
      const errorCode = await finish();
      assert.deepEqual([errorCode, startOffsets(states)], [ErrorCode.NOT_COORDINATOR, left]);
    }
  });
});

describe('A partition that is added to a topic', () => {
  async function growing() {
    const started = await start();
    const { cluster, topic, topicId, heartbeat, states } = started;
    const grow = () => {
      const partitions = topic.partitions as PartitionImage[];
      partitions.push({ ...partitions[0]!, partition: partitions.length });
    };
    const reset = (partitionIndex: number) =>
      cluster.ask(alterShareGroupOffsetsHandler, 0, {
        groupId: GROUP,
        topics: [{ topicName: 't', partitions: [{ partitionIndex, startOffset: 7 }] }],
      });
    /** A heartbeat whose initialization fails, and then a change of the coordinator. */
    const fail = async () => {
      states.answersWith = ErrorCode.COORDINATOR_NOT_AVAILABLE;
      const response = heartbeat();
      for (let step = 0; step < 8; step++) await cluster.advance(500);
      await response;
      states.answersWith = NONE;
      cluster.restart();
    };
    const starts = async () => {
      await heartbeat();
      const summaries = [0, 1, 2].map((partition) => states.summarize({ groupId: GROUP, topicId, partition }));
      return (await Promise.all(summaries)).map(({ startOffset }) => startOffset);
    };
    return { ...started, grow, reset, fail, starts };
  }

  it('is assigned to a running share group, and read from its first record', async () => {
    const { topicId, heartbeat, grow, starts } = await growing();
    await heartbeat();
    grow();
    assert.deepEqual(await starts(), [-1, -1, 0]);
    assert.deepEqual((await heartbeat()).assignment?.topicPartitions, [{ topicId, partitions: [0, 1, 2] }]);
  });

  it('is read from its first record if its initialization is repeated', async () => {
    const { heartbeat, grow, fail, starts } = await growing();
    await heartbeat();
    grow();
    await fail();
    assert.deepEqual(await starts(), [-1, -1, 0]);
  });

  it('is told from those whose first initialization is repeated', async () => {
    const { grow, fail, starts } = await growing();
    await fail();
    grow();
    assert.deepEqual(await starts(), [-1, -1, 0]);
  });

  it('is told from those that a reset has left out', async () => {
    const { grow, reset, starts } = await growing();
    await reset(0);
    grow();
    await reset(0);
    assert.deepEqual(await starts(), [7, -1, 0]);
  });
});
