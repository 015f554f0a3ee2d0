import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { describeStreamsGroup, StatusCode } from '../../../src/coordinator/group/core/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { ConsumerClient } from '../support/consumer-client.ts';
import { CoreHarness } from '../support/core-harness.ts';
import { APP, COUNTING, listOf, StreamsClient, settle, subtopology } from '../support/streams-client.ts';

function started(partitions = 2): CoreHarness {
  const harness = new CoreHarness();
  harness.topic('in', partitions);
  return harness;
}

function statusCodes({ status }: { readonly status: readonly { readonly statusCode: number }[] }): number[] {
  return status.map(({ statusCode }) => statusCode);
}

describe('Streams group: join', () => {
  it('the first member gets all tasks when the internal topics exist', () => {
    const harness = started(3);
    const a = new StreamsClient(harness, 'a');
    const joined = a.heartbeat();
    assert.deepEqual([joined.errorCode, joined.memberEpoch], [ErrorCode.NONE, 2]);
    assert.deepEqual(statusCodes(joined), [StatusCode.MissingInternalTopics]);
    assert.deepEqual(
      joined.missingTopics.map(({ name, numPartitions, configs }) => [name, numPartitions, [...configs]]),
      [
        ['app-by-key-repartition', 3, [['cleanup.policy', 'compact']]],
        ['app-counts-changelog', 3, [['cleanup.policy', 'compact']]],
      ],
    );
    assert.equal(harness.core.streamsGroup(APP)!.state, 'NotReady');
    const ready = a.heartbeat();
    assert.deepEqual(ready.status, []);
    assert.deepEqual(a.list(), ['0_0', '0_1', '0_2', '1_0', '1_1', '1_2']);
    assert.equal(a.heartbeat().tasks, null, 'unchanged assignments are not sent again');
    assert.equal(harness.core.streamsGroup(APP)!.state, 'Stable');
  });

  it('the first assignment waits for more members, which are told when to ask again', () => {
    const harness = started();
    harness.streamsSettings.initialRebalanceDelayMs = 3000;
    const [a, b] = [new StreamsClient(harness, 'a'), new StreamsClient(harness, 'b')];
    assert.equal(a.heartbeat().heartbeatIntervalMs, 5000, 'clients must not lose patience while topics are missing');
    const first = a.heartbeat();
    assert.deepEqual([first.memberEpoch, first.heartbeatIntervalMs], [1, 3000]);
    assert.ok(statusCodes(first).includes(StatusCode.AssignmentDelayed));
    harness.advance(2000);
    assert.equal(b.heartbeat().heartbeatIntervalMs, 1000);
    assert.deepEqual([a.list(), b.list()], [[], []]);
    harness.advance(1000);
    assert.equal(a.heartbeat().heartbeatIntervalMs, 5000);
    b.heartbeat();
    assert.deepEqual([a.list().length, b.list().length], [2, 2], 'no task had to move');
  });

  it('a group whose source topics are missing starts when they are created', () => {
    const harness = new CoreHarness();
    const a = new StreamsClient(harness, 'a');
    assert.deepEqual(statusCodes(a.heartbeat()), [StatusCode.MissingSourceTopics]);
    harness.topic('in', 1);
    settle([a], 3);
    assert.deepEqual(a.list(), ['0_0', '1_0']);
    harness.deleteTopic('in');
    assert.deepEqual(statusCodes(a.heartbeat()), [StatusCode.MissingSourceTopics]);
    settle([a], 2);
    assert.deepEqual(a.list(), []);
  });

  it('a full group refuses new members, and a group of another protocol refuses all', () => {
    const harness = started();
    harness.topic('t', 1);
    harness.streamsSettings.sizeMax = 1;
    new StreamsClient(harness, 'a').heartbeat();
    assert.equal(new StreamsClient(harness, 'b').heartbeat().errorCode, ErrorCode.GROUP_MAX_SIZE_REACHED);
    assert.equal(new StreamsClient(harness, 'a').heartbeat().errorCode, ErrorCode.NONE, 'known members may rejoin');
    const consumer = new ConsumerClient(harness, 'c').send({ groupId: APP });
    assert.equal(consumer.errorCode, ErrorCode.GROUP_ID_NOT_FOUND);
    new ConsumerClient(harness, 'c').heartbeat({ groupId: 'g' });
    const other = new StreamsClient(harness, 'a').send({ groupId: 'g' });
    assert.equal(other.errorCode, ErrorCode.GROUP_ID_NOT_FOUND);
  });
});

describe('Streams group: reconciliation', () => {
  it('an active task moves only after its owner has given it up', () => {
    const harness = started();
    const [a, b] = [new StreamsClient(harness, 'a'), new StreamsClient(harness, 'b')];
    settle([a], 2);
    b.heartbeat();
    assert.deepEqual(b.list(), [], 'a still has everything');
    const revoking = a.send({ reported: a.tasks });
    assert.equal(revoking.memberEpoch, a.memberEpoch, 'a keeps its epoch while it has tasks to give up');
    assert.equal(listOf(revoking.tasks!.active).length, 2);
    b.heartbeat();
    assert.deepEqual(b.list(), [], 'a has not confirmed it');
    settle([a, b], 3);
    assert.deepEqual([...a.list(), ...b.list()].sort(), ['0_0', '0_1', '1_0', '1_1']);
    assert.equal(b.list().length, 2);
  });

  it('a member that does not give up its tasks in time is removed', () => {
    const harness = started();
    const [a, b] = [new StreamsClient(harness, 'a'), new StreamsClient(harness, 'b')];
    settle([a], 2);
    b.heartbeat();
    for (let passedMs = 0; passedMs < 65_000; passedMs += 5_000) {
      a.send({ memberEpoch: a.memberEpoch });
      b.heartbeat();
      harness.advance(5_000);
    }
    assert.equal(a.send().errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
    settle([b], 2);
    assert.equal(b.list().length, 4);
  });

  it('a standby task is never in the process of its active task, and takes over when that ends', () => {
    const harness = started();
    harness.streamsSettings.standbyReplicas = 1;
    const clients = ['p', 'p', 'q'].map((processId, at) => new StreamsClient(harness, `m${at}`, { processId })) as [
      StreamsClient,
      StreamsClient,
      StreamsClient,
    ];
    settle(clients);
    const [one, two, other] = clients;
    const process = [...one.list(), ...two.list()].filter((task) => task.startsWith('1_'));
    assert.deepEqual(other.list('standby'), process, 'the other process has the copies');
    one.send({ memberEpoch: -1 });
    two.send({ memberEpoch: -1 });
    settle([other], 3);
    assert.deepEqual(other.list(), ['0_0', '0_1', '1_0', '1_1']);
    assert.deepEqual(other.list('standby'), []);
  });

  it('a lost response is repeated', () => {
    const harness = started();
    const a = new StreamsClient(harness, 'a');
    a.heartbeat();
    a.send({ reported: a.tasks });
    assert.deepEqual(a.list(), []);
    a.heartbeat();
    assert.equal(a.list().length, 4);
  });
});

describe('Streams group: epochs and members', () => {
  it('a member with a wrong epoch is fenced, and one that is unknown has to join', () => {
    const harness = started();
    const a = new StreamsClient(harness, 'a');
    assert.equal(a.send({ memberEpoch: 3 }).errorCode, ErrorCode.GROUP_ID_NOT_FOUND);
    settle([a], 2);
    assert.equal(a.send({ memberEpoch: 99 }).errorCode, ErrorCode.FENCED_MEMBER_EPOCH);
    assert.equal(a.send({ memberEpoch: 1 }).errorCode, ErrorCode.FENCED_MEMBER_EPOCH);
    assert.equal(new StreamsClient(harness, 'x').send({ memberEpoch: 3 }).errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
    const foreign = { active: new Map([['7', [0]]]), standby: new Map(), warmup: new Map() };
    assert.equal(a.send({ reported: foreign }).errorCode, ErrorCode.INVALID_REQUEST);
  });

  it('a member that sends no heartbeat loses its tasks to the others', () => {
    const harness = started();
    const [a, b] = [new StreamsClient(harness, 'a'), new StreamsClient(harness, 'b')];
    settle([a, b]);
    harness.advance(30_000);
    b.heartbeat();
    harness.advance(20_000);
    settle([b], 3);
    assert.equal(b.list().length, 4);
    assert.equal(a.heartbeat().errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
  });

  it('a static member keeps its tasks over a restart', () => {
    const harness = started();
    const a = new StreamsClient(harness, 'a', { instanceId: 'one', processId: 'p' });
    const b = new StreamsClient(harness, 'b');
    settle([a, b]);
    const before = a.list();
    const next = new StreamsClient(harness, 'a2', { instanceId: 'one', processId: 'p' });
    assert.equal(next.heartbeat().errorCode, ErrorCode.UNRELEASED_INSTANCE_ID);
    assert.equal(a.send({ memberEpoch: -2 }).errorCode, ErrorCode.NONE);
    next.heartbeat();
    assert.deepEqual(next.list(), before);
    assert.equal(a.send({ memberEpoch: a.memberEpoch }).errorCode, ErrorCode.FENCED_INSTANCE_ID);
    const { groupEpoch } = harness.core.streamsGroup(APP)!;
    settle([next, b], 3);
    assert.equal(harness.core.streamsGroup(APP)!.groupEpoch, groupEpoch, 'nothing had to be reassigned');
  });

  it('a static member that leaves during a revocation keeps its other tasks until its session ends', () => {
    const harness = started();
    const a = new StreamsClient(harness, 'a', { instanceId: 'one', rebalanceTimeoutMs: 1000 });
    const b = new StreamsClient(harness, 'b');
    settle([a]);
    b.heartbeat();
    a.heartbeat();
    a.send({ memberEpoch: -2 });
    harness.advance(30_000);
    settle([b]);
    assert.equal(b.list().length, 2);
    harness.advance(30_000);
    settle([b]);
    assert.equal(b.list().length, 4);
  });

  it('a request to shut down reaches all members, until the group is empty', () => {
    const harness = started();
    const [a, b] = [new StreamsClient(harness, 'a'), new StreamsClient(harness, 'b')];
    settle([a, b], 3);
    a.send({ memberEpoch: -1, shutdownApplication: true });
    assert.deepEqual(statusCodes(b.heartbeat()), [StatusCode.ShutdownApplication]);
    b.send({ memberEpoch: -1 });
    assert.deepEqual(statusCodes(new StreamsClient(harness, 'c').heartbeat()), []);
  });

  it('members learn where the state of each partition is, once for each process', () => {
    const harness = started();
    const userEndpoint = { host: 'here', port: 1 };
    const clients = ['a', 'b'].map((id) => new StreamsClient(harness, id, { processId: 'p', userEndpoint }));
    settle(clients);
    const { endpoints } = clients[0]!.heartbeat();
    assert.deepEqual(endpoints!.endpoints, [
      {
        userEndpoint,
        activePartitions: [
          { topic: 'in', partitions: [0, 1] },
          { topic: 'app-by-key-repartition', partitions: [0, 1] },
        ],
        standbyPartitions: [],
      },
    ]);
    assert.equal(clients[1]!.heartbeat().endpoints!.epoch, endpoints!.epoch);
    harness.restart();
    assert.equal(clients[1]!.heartbeat().endpoints!.epoch, endpoints!.epoch, 'also at the next coordinator');
  });
});

describe('Streams group: topology', () => {
  const changed = { epoch: 0, subtopologies: [subtopology('0', { sourceTopics: ['in'] })] };

  it('a changed topology needs a stopped application or a higher epoch', () => {
    const harness = started();
    const [a, b] = [new StreamsClient(harness, 'a'), new StreamsClient(harness, 'b')];
    settle([a, b], 3);
    const refused = new StreamsClient(harness, 'c').send({ topology: changed });
    assert.equal(refused.errorCode, ErrorCode.INVALID_REQUEST);
    const newer = new StreamsClient(harness, 'c', { topology: { ...changed, epoch: 1 } });
    settle([newer, a, b], 4);
    assert.deepEqual(newer.list(), ['0_0', '0_1']);
    assert.deepEqual([a.list(), b.list()], [[], []], 'members with the old topology cannot run its tasks');
    assert.deepEqual(statusCodes(a.heartbeat()), [StatusCode.StaleTopology]);
    for (const client of [a, b, newer]) client.send({ memberEpoch: -1 });
    const again = new StreamsClient(harness, 'd');
    settle([again], 2);
    assert.equal(again.list().length, 4, 'a stopped application may go back');
  });

  it('tasks follow the number of standby replicas when that setting changes', () => {
    const harness = started();
    const clients = [new StreamsClient(harness, 'a'), new StreamsClient(harness, 'b')];
    settle(clients);
    harness.streamsSettings.standbyReplicas = 1;
    settle(clients);
    assert.equal(clients.flatMap((client) => client.list('standby')).length, 2);
  });

  it('a description contains topology, tasks and progress', () => {
    const harness = started(1);
    const a = new StreamsClient(harness, 'a');
    settle([a], 2);
    const taskOffsets = [
      { subtopologyId: '1', partition: 0, offset: 7 },
      { subtopologyId: '9', partition: 0, offset: 7 },
    ];
    a.send({ taskOffsets });
    const group = describeStreamsGroup(harness.core, APP);
    const counted = JSON.stringify(COUNTING).replaceAll('"partitions":0', '"partitions":1');
    assert.deepEqual([group.groupState, group.topology], ['Stable', JSON.parse(counted)]);
    assert.deepEqual(listOf(group.members[0]!.assignment.active), ['0_0', '1_0']);
    assert.deepEqual(group.members[0]!.restored.offsets, taskOffsets.slice(0, 1), 'unknown tasks are left out');
    assert.equal(describeStreamsGroup(harness.core, 'x').errorCode, ErrorCode.GROUP_ID_NOT_FOUND);
  });
});
