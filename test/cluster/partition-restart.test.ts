import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it, type TestContext, test } from 'node:test';
import { MetadataState, SCALE_LEVEL } from '../../src/metadata/index.ts';
import { buildBatch } from '../../src/protocol/index.ts';
import { FORCED_TERM_STEP, MessageType } from '../../src/raft/index.ts';
import { type TestNode, TestNodes } from './nodes.ts';

const THREE = [1, 2, 3];
const OPTIONS = { members: THREE, featureLevel: { min: 1, max: SCALE_LEVEL } };
const T0 = { topic: 't', partition: 0 };

describe('a partition whose only replica is on node 3', () => {
  let nodes: TestNodes;
  let one: TestNode;
  beforeEach(async () => {
    nodes = new TestNodes();
    one = (await nodes.found(THREE, OPTIONS))[0]!;
    await nodes.until(() => one.metadata.featureLevel === SCALE_LEVEL, 'the level is raised');
    const assignments = new Map([[0, [3]]]);
    const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: new Map() };
    await one.controller.createTopic(topic, { validateOnly: false });
    await append(3);
  });
  afterEach(() => nodes.close());

  /** Returns the offset of the record. */
  async function append(nodeId: number): Promise<number> {
    const replica = () => nodes.nodes.get(nodeId)!.partition('t', 0);
    await nodes.until(() => replica()?.status.isLeader === true, `node ${nodeId} leads`);
    const options = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 9 } as const;
    const result = await replica()!.append(buildBatch([{ key: null, value: Buffer.from('v') }]), options);
    assert.equal(result.errorCode, 0);
    return result.baseOffset;
  }

  it('is not restarted while that node runs', async () => {
    await assert.rejects(one.running.admin.restartPartition(T0, 0), /Node 3 is running and has a replica of t-0/);
  });

  it('is reported as lost with the folder, and restarts at the given offset with a higher epoch', async () => {
    await nodes.wipe(3);
    await (await nodes.open(3, OPTIONS)).start();
    await nodes.until(() => one.metadata.brokers.has(3), 'node 3 serves');
    const lines = [...nodes.nodes.values()].flatMap((node) => node.lines);
    assert.ok(lines.some((line) => /are lost, among them t-0/.test(line)));
    assert.deepEqual((await one.running.admin.status()).leaderless[0]?.isr, []);

    await one.running.admin.restartPartition(T0, 50);
    assert.equal(await append(3), 50);
    assert.ok(nodes.nodes.get(3)!.partition('t', 0)!.status.leaderEpoch > FORCED_TERM_STEP);
    await nodes.restart(3, OPTIONS);
    assert.equal(await append(3), 51);

    const copy = new MetadataState();
    for (const event of one.metadata.state.snapshot()) copy.apply(event);
    assert.equal(copy.firstHead(one.metadata.topic('t')!.id, 0)?.beginAt, 50);
  });

  it('restarts elsewhere while that node is down, which drops its log when it returns', async () => {
    await nodes.nodes.get(3)!.kill();
    await nodes.until(() => one.metadata.fencedBrokers.has(3), 'node 3 is fenced');
    await one.running.admin.restartPartition(T0, 0);
    assert.equal(await append(one.metadata.topic('t')!.partitions[0]!.replicas[0]!), 0);
    const returned = await nodes.restart(3, OPTIONS);
    await nodes.until(() => returned.lines.some((line) => /deleting the log of t-0/.test(line)), 'the log is deleted');
  });

  it('does not get its old log back when it is moved to that node again', async () => {
    await append(3);
    await nodes.nodes.get(3)!.kill();
    await nodes.until(() => one.metadata.fencedBrokers.has(3), 'node 3 is fenced');
    await one.running.admin.restartPartition(T0, 0);

    // Two restarts assign the partition to node 3 again before that node has heard of the first.
    const { id } = one.metadata.topic('t')!;
    const head = one.metadata.state.firstHead(id, 0)!;
    const controller = nodes.nodes.get(one.metadata.controllerId)!;
    await controller.metadata.propose([{ kind: 'partition-restarted', id, partition: 0, nodeId: 3, head }]);
    await nodes.restart(3, OPTIONS);
    assert.equal(await append(3), 0);
  });

  it('moves back to that node after its return, with only the new records', async () => {
    await nodes.nodes.get(3)!.kill();
    await nodes.until(() => one.metadata.fencedBrokers.has(3), 'node 3 is fenced');
    await one.running.admin.restartPartition(T0, 50);
    await nodes.restart(3, OPTIONS);
    await nodes.until(() => one.metadata.brokers.has(3), 'node 3 serves');
    await one.controller.reassign([{ ...T0, replicas: [3] }]);
    assert.equal(await append(3), 50);
  });
});

describe('a restarted partition that had two replicas, without the balancer', () => {
  const options = { ...OPTIONS, members: [...THREE, 4, 5], settings: { 'balancer.enable': 'false' } };
  let nodes: TestNodes;
  let one: TestNode;
  const image = () => one.metadata.topic('t')!.partitions[0]!;
  const underReplicated = async (): Promise<number> => (await one.running.admin.status()).underReplicated.length;
  beforeEach(async () => {
    nodes = new TestNodes();
    one = (await nodes.found(options.members, options))[0]!;
    await nodes.until(() => one.metadata.featureLevel === SCALE_LEVEL, 'the level is raised');
    const assignments = new Map([[0, [4, 5]]]);
    const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: new Map() };
    await one.controller.createTopic(topic, { validateOnly: false });
    for (const id of [4, 5]) await nodes.nodes.get(id)!.kill();
    await nodes.until(() => one.metadata.fencedBrokers.size === 2, 'both nodes are fenced');
    await one.running.admin.restartPartition(T0, 50);
    await nodes.until(() => THREE.includes(image().leaderId), 'the partition has a leader');
  });
  afterEach(() => nodes.close());

  it('is under-replicated until a rebalance adds the second one', async () => {
    assert.equal(await underReplicated(), 1);
    for await (const _ of one.running.admin.rebalance({}, new AbortController().signal));
    await nodes.until(() => image().isr.length === 2, 'two replicas are in sync');
    assert.equal(await underReplicated(), 0);
  });

  it('keeps one replica if a user assigns only one', async () => {
    await one.controller.reassign([{ ...T0, replicas: image().replicas }]);
    assert.equal(await underReplicated(), 0);
  });
});

const members = [1, 2, 3, 4, 5];

const max = SCALE_LEVEL;
it(`a lost partition is restarted although an empty replica waits for its rebuild`, async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const options = { members, featureLevel: { min: 1, max }, settings: { 'balancer.enable': 'false' } };
  await nodes.found(members, options);
  const one = nodes.nodes.get(1)!;
  await nodes.until(() => one.metadata.featureLevel === max, 'the level has risen');
  const id = await nodes.createTopic('t', [4, 5, 3]);
  await nodes.write('t', 5, 10);

  await nodes.wipe(3);
  for (const source of [4, 5]) {
    const transport = nodes.nodes.get(source)!.transport!;
    const send = transport.send.bind(transport);
    transport.send = (group, message, done) => {
      const isCopy = message.type === MessageType.Append || message.type === MessageType.Snapshot;
      if (group.topicId !== id || message.to !== 3 || !isCopy) return send(group, message, done);
      done?.();
      return true;
    };
  }
  const three = await nodes.restart(3, options);
  await nodes.until(() => nodes.leader('t')!.status.membership.learners.includes(3), 'node 3 is a learner');
  await nodes.until(() => nodes.leader('__meta')!.status.membership.voters.includes(3), 'node 3 votes again');
  await nodes.sleep(1_000);
  for (const source of [4, 5]) await nodes.nodes.get(source)!.kill();
  await nodes.until(() => [4, 5].every((node) => one.metadata.fencedBrokers.has(node)), 'the nodes are fenced');
  assert.equal(three.partition('t', 0)!.status.isEmpty, true);

  await one.running.admin.restartPartition({ topic: 't', partition: 0 }, 50);
  await nodes.write('t', 1, 10);
  assert.equal(nodes.leader('t')!.status.highWatermark, 51);
});

async function damagedOn(t: TestContext, members: number[], replicas: number[], damaged = replicas, max = 8) {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const options = { members, settings: { 'balancer.enable': 'false' }, featureLevel: { min: 1, max } };
  await nodes.found(members, options);
  await nodes.createTopic('t', replicas);
  await nodes.write('t', 5, 10);
  for (const id of damaged) await nodes.nodes.get(id)!.kill();
  for (const id of damaged) {
    for (const file of ['checkpoint', 'checkpoint.copy']) nodes.rot(id, file, /^.*t [\w-]{22} 0.{5}/s);
  }
  await Promise.all(damaged.map((id) => nodes.restart(id, options)));
  await nodes.until(() => damaged.every((id) => nodes.said(id, /t-0 stays offline/)), 'the replicas are offline');
  return { nodes, options, admin: nodes.nodes.get(1)!.running.admin };
}

for (const [members, replicas, level] of [
  [[1, 2], [2], 7],
  [[1, 2], [2], 8],
  [[1, 2], [1, 2], 8],
  [[1, 2, 3], [2, 3], 8],
] as [number[], number[], number][]) {
  test(`damaged replicas on ${replicas} of the nodes ${members} are given up while all run, at level ${level}`, async (t) => {
    const { nodes, options, admin } = await damagedOn(t, members, replicas, replicas, level);
    await admin.restartPartition(T0, 100);
    await nodes.write('t', 1, 10);
    assert.equal(nodes.leader('t')!.status.highWatermark, 101);
    await nodes.restart(1, options);
    await nodes.controller().controller.reassign([{ ...T0, replicas: members }]);
    await nodes.until(() => nodes.leader('t')?.status.isr.length === members.length, 'all nodes are in sync');
    await nodes.write('t', 1, 10);
    assert.equal(nodes.leader('t')!.status.highWatermark, 102);
  });
}

test('the successor of a damaged replica is not reported as damaged', async (t) => {
  const { nodes, admin } = await damagedOn(t, [1, 2, 3], [2]);
  await admin.restartPartition(T0, 100);
  await nodes.write('t', 1, 10);
  await nodes.controller().controller.reassign([{ ...T0, replicas: [2, 1, 3] }]);
  await nodes.sleep(5_000);
  const { state } = nodes.controller().metadata;
  assert.deepEqual(state.assignment(state.topic('t')!.id, 0)!.lost, []);
  assert.equal(nodes.said(2, /is rebuilt from the others/), false);
});

test('a partition is not restarted while an intact replica runs beside a damaged one', async (t) => {
  const { admin } = await damagedOn(t, [1, 2, 3], [2, 3], [2]);
  await assert.rejects(admin.restartPartition(T0, 100), /Node 3 is running and has a replica/);
});
