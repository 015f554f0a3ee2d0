import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it, test } from 'node:test';
import { ControllerElection } from '../../src/cluster/controller/controller-election.ts';
import { ResourceType } from '../../src/config/index.ts';
import { ApiError, METADATA_TOPIC_ID } from '../../src/metadata/index.ts';
import type { Metadata } from '../../src/metadata/metadata.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { MessageType } from '../../src/raft/index.ts';
import type { Partition } from '../../src/replication/index.ts';
import type { FakeTransport } from './fake-network.ts';
import { type TestNode, TestNodes } from './nodes.ts';

test('a deposed controller does not acknowledge a setting that only its own state has', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const settings = { 'raft.heartbeat.interval.ms': '100', 'raft.election.timeout.ms': '1000' };
  const all = await nodes.found([1, 2, 3], { settings });
  await nodes.createTopic('orders', [1, 2, 3], { 'retention.ms': '-1' });
  await nodes.sleep(3_000);
  const former = nodes.controller();
  const next = () => all.find((node) => node !== former && node.running.election.isActive);
  const retain = ({ controller }: TestNode, ms: string) =>
    controller.alterConfigs(ResourceType.Topic, 'orders', new Map([['retention.ms', ms]]), { validateOnly: false });
  nodes.network.isolate(former.nodeId);
  await nodes.until(() => next() !== undefined, 'another node is the controller');
  await retain(next()!, '60000');

  assert.ok(former.running.election.isActive);
  const changed = retain(former, '-1');
  await nodes.sleep(3_000);
  nodes.network.heal();
  await changed;
  await nodes.sleep(1_000);
  assert.deepEqual(
    all.map(({ metadata }) => metadata.topic('orders')!.configs.get('retention.ms')),
    ['-1', '-1', '-1'],
  );
});

test('a new leader refuses changes until it has applied the events of the former one', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const all = await nodes.found([1, 2, 3]);
  const id = await nodes.createTopic('orders', [1, 2, 3]);
  await nodes.sleep(1_000);
  const former = nodes.controller();
  const others = all.filter((node) => node !== former);
  let isDelayed = true;
  for (const { transport } of others) {
    const send = transport!.send.bind(transport);
    transport!.send = (group, message, done) => {
      if (!isDelayed || message.type !== MessageType.AppendResponse) return send(group, message, done);
      done?.();
      return true;
    };
  }
  former.controller.deleteTopic(id).catch(() => {});
  await nodes.sleep(20);
  await former.kill();
  const leader = () => others.find(({ running }) => running.partition.status.isLeader);
  await nodes.until(() => leader() !== undefined, 'another node leads');

  const { metadata } = leader()!;
  assert.notEqual(metadata.topic('orders'), undefined);
  const repeated = metadata.propose([{ kind: 'topic-deleted', id }]);
  isDelayed = false;
  await assert.rejects(repeated, { code: ErrorCode.NOT_CONTROLLER });
});

test('a partition is not restarted while its replica is on a node that a full disk has fenced', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const [first] = await nodes.found([1, 2, 3], { settings: { 'balancer.enable': 'false' } });
  await nodes.createTopic('orders', [3]);
  await nodes.write('orders', 5, 100);
  const makeRoom = nodes.refuseWrites(3);
  await nodes.createTopic('other', [1, 2]);
  await nodes.until(() => first!.metadata.fencedBrokers.has(3), 'node 3 is fenced');
  await assert.rejects(
    first!.running.admin.restartPartition({ topic: 'orders', partition: 0 }, 1_000),
    /Node 3 is running/,
  );
  makeRoom();
});

test('a move ends although the controller refused its last step during a transfer that failed', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await nodes.found([1, 2, 3], { settings: { 'balancer.enable': 'false' } });
  const id = await nodes.createTopic('orders', [1, 2, 3]);
  const { metadata, controller } = nodes.controller();
  const propose = metadata.propose.bind(metadata);
  let isTransferring = true;
  metadata.propose = async (events) => {
    if (isTransferring && events[0]!.kind === 'reassignment-completed')
      throw new ApiError(ErrorCode.NOT_CONTROLLER, 'transfer');
    await propose(events);
  };
  await controller.reassign([{ topic: 'orders', partition: 0, replicas: [1, 2] }]);
  await nodes.sleep(5_000);
  assert.notEqual(metadata.state.assignment(id, 0)!.target, undefined);
  isTransferring = false;
  await nodes.until(() => metadata.state.assignment(id, 0)!.target === undefined, 'the move has ended');
});

describe('a metadata change that times out', () => {
  let nodes: TestNodes;
  beforeEach(() => {
    nodes = new TestNodes();
  });
  afterEach(() => nodes.close());

  it('after a metadata change timed out, the next one is not validated without it', async () => {
    const all = await nodes.found([1, 2, 3], { settings: { 'request.timeout.ms': '1000' } });
    const controller = nodes.controller();
    const release = holdEntries(controller.transport!);
    const wanted = { name: 't', numPartitions: 1, replicationFactor: 3, assignments: new Map(), configs: new Map() };
    const create = () => controller.controller.createTopic(wanted, { validateOnly: false }).then(() => 'made', String);
    const first = await create();
    const second = await create();
    assert.match(first, /ApiError/);
    assert.match(second, /ApiError/);
    assert.equal(controller.replicas.get('__meta', 0)!.status.isLeader, true, 'it stayed the leader');
    release();
    await nodes.until(() => all.every(({ metadata }) => metadata.topic('t') !== undefined), 'the topic exists');
    await controller.controller.createTopic({ ...wanted, name: 'u' }, { validateOnly: false });
    await nodes.until(
      () => all.every(({ metadata }) => metadata.topic('u') !== undefined),
      'further topics can be created',
    );
  });
});

/**
 * Holds back entries but not heartbeats, as if the disks or the data connection were stuck. Followers still know the
 * leader. Returns a function that ends this.
 */
function holdEntries(transport: FakeTransport): () => void {
  const send = transport.send.bind(transport);
  transport.send = (group, message, done) => {
    if (group.topicId !== METADATA_TOPIC_ID || message.type !== MessageType.Append) return send(group, message, done);
    done?.();
    return true;
  };
  return () => {
    transport.send = send;
  };
}

test('a controller that is elected again after a crash counts as a new controller', () => {
  const listeners: (() => void)[] = [];
  const status = { isLeader: false, leaderId: 2, leaderEpoch: 5, logEndOffset: 0 };
  const partition = {
    ...status,
    status,
    onStateChange: (listener: () => void) => {
      listeners.push(listener);
      return () => {};
    },
  };
  const metadata = { appliedEnd: 0, onApplied: () => () => {} };
  const election = new ControllerElection(partition as unknown as Partition, metadata as unknown as Metadata);
  election.start();
  const seen: string[] = [];
  election.onChange(() => seen.push(`${election.leaderId} in ${election.epoch}`));
  const advance = (change: Partial<typeof status>): void => {
    Object.assign(status, change);
    Object.assign(partition, change);
    for (const listener of listeners) listener();
  };
  advance({});
  assert.deepEqual(seen, [], 'new records do not count as a change');
  advance({ leaderEpoch: 6 });
  assert.deepEqual(seen, ['2 in 6']);
  advance({ leaderId: -1 });
  advance({ leaderEpoch: 7 });
  assert.deepEqual(seen, ['2 in 6', '-1 in 6'], 'a candidate is not a controller');
});
