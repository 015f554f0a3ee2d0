import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import type { Progress } from '../../src/cluster/index.ts';
import { METADATA_TOPIC, type NewTopic } from '../../src/metadata/index.ts';
import { buildBatch } from '../../src/protocol/index.ts';
import { type TestNode, TestNodes } from './nodes.ts';

const THREE = [1, 2, 3];
const now = { validateOnly: false };

function topic(name: string, fields: Partial<NewTopic> = {}): NewTopic {
  return { name, numPartitions: 6, replicationFactor: -1, assignments: new Map(), configs: new Map(), ...fields };
}

async function all(progress: AsyncIterable<Progress>): Promise<readonly Progress[]> {
  const steps: Progress[] = [];
  for await (const step of progress) steps.push(step);
  return steps;
}

const endless = new AbortController().signal;

/** Writes a record to the partition's leader, acknowledged by all. */
async function write(nodes: TestNodes, name: string, partition: number): Promise<void> {
  await nodes.until(() => leaderOf(nodes, name, partition) !== undefined, `${name}-${partition} has a leader`);
  const { errorCode } = await leaderOf(nodes, name, partition)!.append(
    buildBatch([{ key: null, value: Buffer.from('x') }]),
    {
      acks: -1,
      origin: 'client',
      timeoutMs: 5_000,
      apiVersion: 9,
    },
  );
  assert.equal(errorCode, 0);
}

function leaderOf(nodes: TestNodes, name: string, partition: number) {
  for (const node of nodes.nodes.values()) {
    const at = node.partition(name, partition);
    if (at?.status.isLeader === true) return at;
  }
  return undefined;
}

describe('the members of a cluster', () => {
  let nodes: TestNodes;
  beforeEach(() => {
    nodes = new TestNodes();
  });
  afterEach(() => nodes.close());

  it('a standalone node can become a cluster, keeps its data, and shares it in a rebalance', async () => {
    const alone = await (await nodes.open(1, { alone: true })).start();
    await alone.controller.createTopic(topic('t', { numPartitions: 3 }), now);
    await write(nodes, 't', 0);
    const { clusterId } = alone.metadata;
    await alone.kill();

    const started = await Promise.all(THREE.map((id) => nodes.open(id, { members: THREE })));
    await Promise.all(started.map((node) => node.start()));
    for (const node of started) assert.equal(node.metadata.clusterId, clusterId);
    assert.deepEqual(started[1]!.metadata.topic('t')!.partitions[0]!.replicas, [1]);
    assert.equal(leaderOf(nodes, 't', 0)!.status.logEndOffset, 1, 'the record is still there');
    await nodes.until(
      () => leaderOf(nodes, METADATA_TOPIC, 0)?.status.membership.voters.length === 3,
      'all vote in the metadata',
    );

    const plan = await started[1]!.running.admin.planRebalance({ replicationFactor: 3 });
    assert.equal(plan.replicasMoved, 6);
    const steps = await all(started[1]!.running.admin.rebalance({ replicationFactor: 3 }, endless));
    assert.equal(steps.at(-1)!.done, 3);
    for (const { replicas } of started[1]!.metadata.topic('t')!.partitions) assert.equal(replicas.length, 3);
    await nodes.until(
      () => started.every((node) => node.partition('t', 0)?.status.logEndOffset === 1),
      'all replicas have the record',
    );
    const again = await started[1]!.running.admin.planRebalance({ replicationFactor: 3 });
    assert.deepEqual(again.moves, []);
  });

  it('a started node joins by itself, and a removed node first hands over its replicas', async () => {
    const started = await nodes.found(THREE);
    await started[0]!.controller.createTopic(topic('t', { replicationFactor: 2 }), now);
    for (let partition = 0; partition < 6; partition++) await write(nodes, 't', partition);
    const watched = all(started[2]!.running.admin.addNode(4, 8_000, endless));
    const fourth = await (await nodes.open(4, { members: [1, 2, 3, 4] })).start();
    const steps = await watched;
    assert.equal(steps.at(-1)!.done, 3);
    await nodes.until(() => started.every((node) => node.metadata.brokers.size === 4), 'all nodes know the fourth');

    await all(fourth.running.admin.rebalance({}, endless));
    const held = (nodeId: number): number =>
      started[0]!.metadata.topic('t')!.partitions.filter(({ replicas }) => replicas.includes(nodeId)).length;
    await nodes.until(() => held(4) === 3, 'the fourth has its share');

    const removal = await all(started[0]!.running.admin.removeNode(2, endless));
    assert.equal(removal.at(-1)!.message, 'node 2 is removed');
    assert.equal(held(2), 0);
    const leads = [1, 3, 4].map(
      (id) => started[0]!.metadata.topic('t')!.partitions.filter(({ replicas }) => replicas[0] === id).length,
    );
    assert.deepEqual(leads, [2, 2, 2], 'its leaderships are spread evenly');
    assert.equal(started[0]!.metadata.state.members.has(2), false);
    await nodes.until(
      () =>
        nodes.nodes.get(2)!.fatal.length === 0 &&
        leaderOf(nodes, METADATA_TOPIC, 0)!.status.membership.voters.length === 3,
      'three voters are left',
    );
    for (let partition = 0; partition < 6; partition++) {
      await write(nodes, 't', partition);
      assert.equal(leaderOf(nodes, 't', partition)!.status.highWatermark, 2, 'nothing was lost');
    }
    await nodes.until(() => nodes.nodes.get(2)!.fatal.length > 0, 'the removed node stops');
    assert.match(nodes.nodes.get(2)!.fatal[0]!.message, /was removed/);
  });

  it('a rebalance reports no success while a dead node has replicas', async () => {
    const started = await nodes.found(THREE);
    const controller = nodes.controller();
    await controller.controller.createTopic(topic('t', { replicationFactor: 3 }), now);
    const dead = started.find((node) => node !== controller)!;
    await dead.kill();
    await nodes.until(() => controller.metadata.fencedBrokers.has(dead.nodeId), 'it is fenced');
    const { admin } = controller.running;
    const advice = new RegExp(`remove-node ${dead.nodeId}`);
    await assert.rejects(admin.planRebalance({}), advice);
    await assert.rejects(all(admin.rebalance({}, endless)), advice);
  });

  it('a member is also tried at its last registered address, together with its directory id', async () => {
    const [first] = await nodes.found(THREE);
    const { directoryId } = nodes.nodes.get(3)!.state.record;
    const configured = { host: 'raft3', port: 3 };
    assert.deepEqual(first!.transport!.addresses.get(3), { ...configured, other: configured, directoryId });
    await nodes.restart(3, { members: THREE, raftPort: 33 });
    await nodes.until(
      () => first!.transport!.addresses.get(3)?.other?.port === 33,
      'the first node knows the new address',
    );
    const other = { host: 'raft3', port: 33 };
    assert.deepEqual(first!.transport!.addresses.get(3), { ...configured, other, directoryId });
    const again = await nodes.restart(1, { members: THREE });
    assert.deepEqual(again.transport!.addresses.get(3), { ...configured, other, directoryId });
  });

  it('nodes can join or return after the start of the metadata log was deleted', async () => {
    const started = await nodes.found(THREE);
    await started[0]!.controller.createTopic(topic('t', { replicationFactor: 3, numPartitions: 2 }), now);
    const behind = started.find((node) => node !== nodes.controller())!;
    await behind.kill();
    nodes.nodes.delete(behind.nodeId);
    const { controller } = nodes.controller().running;
    for (let from = 0; from < 1_200; from += 100) {
      const changes = Array.from({ length: 100 }, (_, at) =>
        controller.alterConfigs(
          32,
          `g${at % 10}`,
          new Map([['consumer.session.timeout.ms', String(45_000 + from + at)]]),
          now,
        ),
      );
      await Promise.all(changes);
    }
    await nodes.until(() => leaderOf(nodes, METADATA_TOPIC, 0)!.status.logStartOffset > 0, 'the log was shortened');
    const id = nodes.controller().metadata.topic('t')!.id;
    const fourth = await (await nodes.open(4, { members: [1, 2, 3, 4] })).start();
    const back = await (await nodes.open(behind.nodeId, { members: THREE })).start();
    for (const node of [fourth, back]) {
      assert.equal(node.metadata.topic('t')?.id, id);
      assert.deepEqual(node.metadata.dynamicConfigs(32, 'g9'), nodes.controller().metadata.dynamicConfigs(32, 'g9'));
      assert.equal(node.metadata.clusterId, nodes.controller().metadata.clusterId);
    }
    await nodes.until(() => back.partition('t', 0)?.status.leaderId !== -1, 'its partitions are there');
    assert.deepEqual(back.fatal, []);
  });

  it('the next controller continues the removal of a node', async () => {
    const four = [1, 2, 3, 4];
    const started = await nodes.found(four);
    await started[0]!.controller.createTopic(topic('t', { numPartitions: 12, replicationFactor: 2 }), now);
    const controller = nodes.controller();
    const leaving = started.find((node) => node !== controller)!;
    const watcher = started.find((node) => node !== controller && node !== leaving)!;
    const watched = all(watcher.running.admin.removeNode(leaving.nodeId, endless));
    await nodes.until(() => watcher.controller.listReassignments().length > 0, 'moves are under way');
    await nodes.restart(controller.nodeId, { members: four });
    assert.equal((await watched).at(-1)!.message, `node ${leaving.nodeId} is removed`);
    for (const { replicas } of watcher.metadata.topic('t')!.partitions) {
      assert.ok(!replicas.includes(leaving.nodeId) && replicas.length === 2, `${replicas}`);
    }
  });

  for (const [holder, empty] of [
    [3, 4],
    [4, 3],
  ] as const)
    it(`no event loop of a node is removed while member ${holder} of it still has a replica`, async () => {
      const settings = { 'replica.move.max.bytes.per.second': '1048576', 'memory.tail.bytes': '4194304' };
      const [first] = await nodes.found(THREE, { settings });
      await nodes.restart(4, { members: [...THREE, 4], owner: 3, settings });
      await nodes.createTopic('t', [holder]);
      // The rate limit applies only to what has left the memory.
      await nodes.write('t', 26, 500_000);
      const { members } = first!.metadata.state;
      const removal = all(first!.running.admin.removeNode(3, endless));
      await nodes.sleep(4_000);
      assert.equal(nodes.leader('t')!.status.leaderId, holder);
      assert.deepEqual([first!.metadata.state.members.size, nodes.nodes.get(empty)!.fatal], [members.size, []]);
      await removal;
      await nodes.until(() => first!.metadata.state.members.size === 2, 'both members are removed');
    });

  it('a move puts no two replicas on event loops of one node', async () => {
    const [first] = await nodes.found(THREE);
    await nodes.restart(4, { members: [...THREE, 4], owner: 3 });
    await nodes.createTopic('t', THREE);
    const move = async (replicas: number[]) =>
      (await first!.controller.reassign([{ topic: 't', partition: 0, replicas }]))[0]!;
    assert.match((await move([1, 3, 4])).errorMessage ?? '', /two event loops of one node/);
    assert.equal((await move([1, 2, 4])).errorCode, 0);
  });

  it('an event loop that joins while its node is being removed leaves with it', async () => {
    const settings = { 'replica.move.max.bytes.per.second': '1048576', 'memory.tail.bytes': '4194304' };
    const [first] = await nodes.found(THREE, { settings });
    await nodes.createTopic('t', [3]);
    await nodes.write('t', 20, 500_000);
    const removal = all(first!.running.admin.removeNode(3, endless));
    await nodes.sleep(1_000);
    await nodes.restart(4, { members: [...THREE, 4], owner: 3, settings });
    await removal;
    await nodes.until(() => first!.metadata.state.members.size === 2, 'both members are removed');
  });

  it('a member whose removal is cancelled at once keeps receiving the metadata', async () => {
    await nodes.found(THREE);
    await nodes.restart(4, { members: [...THREE, 4], owner: 3 });
    await nodes.nodes.get(4)!.kill();
    const { admin } = nodes.controller().running;
    await Promise.allSettled([all(admin.removeNode(4, endless)), admin.cancelRemoval(4)]);
    await nodes.sleep(1_000);
    assert.deepEqual(nodes.controller().metadata.state.metadataMembers.learners, [4]);
    await nodes.restart(4, { members: [...THREE, 4], owner: 3 });
  });

  it('a node that is being removed gets its metadata rebuilt, so that its partitions can leave it', async () => {
    const settings = { 'replica.move.max.bytes.per.second': '1048576', 'memory.tail.bytes': '4194304' };
    const [first] = await nodes.found(THREE, { settings });
    await nodes.createTopic('t', [3]);
    await nodes.write('t', 20, 500_000);
    const removal = all(first!.running.admin.removeNode(3, endless));
    await nodes.sleep(2_000);
    // An empty folder by mistake, then the right one.
    for (const machine of [6, 3]) {
      await nodes.nodes.get(3)!.kill();
      nodes.lendFolder(machine, 3);
      await nodes.restart(3, { members: THREE, settings });
    }
    await removal;
    assert.equal(nodes.leader('t')!.status.highWatermark, 20);
  });

  for (const max of [7, 8])
    it(`a node that was removed before any metadata reached it joins again, at level ${max}`, async () => {
      const options = { members: [...THREE, 4], featureLevel: { min: 1, max } };
      const [first] = await nodes.found(THREE, { featureLevel: options.featureLevel });
      const unreachable = await nodes.open(4, options);
      unreachable.transport!.onMessage(() => {});
      unreachable.start().catch(() => {});
      await nodes.sleep(1_000);
      await unreachable.kill();
      await all(first!.running.admin.removeNode(4, endless));
      await nodes.restart(4, options);
      await nodes.until(() => first!.metadata.state.brokers.has(4), 'node 4 serves');
    });

  it('the controller itself can be removed', async () => {
    const started = await nodes.found(THREE);
    const leaving = nodes.controller();
    const other = started.find((node) => node !== leaving)!;
    const steps = await all(other.running.admin.removeNode(leaving.nodeId, endless));
    assert.equal(steps.at(-1)!.message, `node ${leaving.nodeId} is removed`);
    assert.notEqual(nodes.controller(), leaving);
  });

  it('removing a node while another is away completes when that one returns, and keeps the replication factor', async () => {
    const started = await nodes.found([1, 2, 3, 4]);
    const [leaving, away] = started.filter((node) => node !== nodes.controller());
    const admin = nodes.controller().running.admin;
    const controller = nodes.controller();
    await controller.controller.createTopic(topic('t', { replicationFactor: 3 }), now);
    await away!.kill();
    await nodes.until(() => controller.metadata.brokers.size === 3, 'it is missed');
    const removal = all(admin.removeNode(leaving!.nodeId, endless));
    const replicas = (): readonly (readonly number[])[] =>
      controller.metadata.topic('t')!.partitions.map((partition) => partition.replicas);
    await nodes.until(() => controller.metadata.state.members.get(leaving!.nodeId)!.draining, 'it is being removed');
    await nodes.until(
      () => [...controller.metadata.state.unsettled()].length === 0,
      'all possible reassignments are complete',
    );
    await nodes.restart(away!.nodeId, { members: [1, 2, 3, 4] });
    assert.equal((await removal).at(-1)!.message, `node ${leaving!.nodeId} is removed`);
    assert.ok(
      replicas().every((each) => each.length === 3 && !each.includes(leaving!.nodeId)),
      `${replicas()}`,
    );
  });

  it('a node can request its own removal and learns when it is complete', async () => {
    const started = await nodes.found(THREE);
    const leaving = started.find((node) => node !== nodes.controller())!;
    await leaving.controller.createTopic(topic('t', { replicationFactor: 2 }), now);
    const steps = await all(leaving.running.admin.removeNode(leaving.nodeId, endless));
    assert.equal(steps.at(-1)!.message, `node ${leaving.nodeId} is removed`);
  });

  it('a node that lost its data receives all of it again before it votes', async () => {
    const started = await nodes.found(THREE);
    await started[0]!.controller.createTopic(topic('t', { replicationFactor: 3 }), now);
    for (let partition = 0; partition < 6; partition++) await write(nodes, 't', partition);
    const lost = started.find((node) => node !== nodes.controller())!.nodeId;
    const others = started.filter((node) => node.nodeId !== lost);
    await nodes.wipe(lost);
    for (let partition = 0; partition < 6; partition++) await write(nodes, 't', partition);
    const back: TestNode = await (await nodes.open(lost, { members: THREE })).start();
    await nodes.until(
      () => Array.from({ length: 6 }, (_, at) => back.partition('t', at)).every((at) => at?.status.highWatermark === 2),
      'it has all records',
    );
    await nodes.until(
      () =>
        others.every((node) => [...node.metadata.state.unsettled()].length === 0) &&
        Array.from({ length: 6 }, (_, at) => leaderOf(nodes, 't', at)).every(
          (at) => at?.status.membership.voters.length === 3,
        ),
      'it votes again',
    );
    assert.ok(
      back.lines.every((line) => !line.includes('cannot')),
      back.lines.join('; '),
    );
  });

  it('all nodes name a fenced leader again after it returned', async () => {
    const started = await nodes.found(THREE);
    await started[0]!.controller.createTopic(
      topic('t', {
        assignments: new Map([
          [0, [1]],
          [1, [2]],
          [2, [3]],
        ]),
        numPartitions: -1,
      }),
      now,
    );
    const quiet = started.find((node) => node !== nodes.controller())!;
    const led = quiet.nodeId - 1;
    const others = started.filter((node) => node !== quiet);
    nodes.network.isolate(quiet.nodeId);
    await nodes.until(
      () => others.every((node) => node.metadata.topic('t')!.partitions[led]!.leaderId === -1),
      'no leader is named',
    );
    nodes.network.heal();
    await nodes.until(
      () => others.every((node) => node.metadata.topic('t')!.partitions[led]!.leaderId === quiet.nodeId),
      'it is named again',
    );
    assert.equal(quiet.metadata.topic('t')!.partitions[led]!.leaderId, quiet.nodeId);
  });

  it('no node names a leader that has lost its majority', async () => {
    const started = await nodes.found(THREE);
    const watching = nodes.controller();
    const [first, second] = started.filter((node) => node !== watching).map(({ nodeId }) => nodeId);
    const assignments = new Map([[0, [first!, second!]]]);
    await watching.controller.createTopic(topic('t', { assignments, numPartitions: -1 }), now);
    const leaderId = (): number => watching.metadata.topic('t')!.partitions[0]!.leaderId;
    await nodes.until(() => leaderId() === first, 'the first replica leads');
    nodes.network.cut(first!, second!);
    await nodes.until(() => leaderId() === -1, 'no leader is named');
    assert.equal(watching.metadata.brokers.size, 3, 'all brokers are registered');
    nodes.network.heal();
    await nodes.until(() => leaderId() !== -1, 'a leader is named again');
    await write(nodes, 't', 0);
  });

  it('the cluster status shows which members are voters, and which are fenced', async () => {
    const started = await nodes.found(THREE);
    await nodes.until(() => started[1]!.metadata.brokers.size === 3, 'three brokers are registered');
    const status = await started[1]!.running.admin.status();
    assert.equal(status.members.length, 3);
    assert.deepEqual(
      status.members.map(({ state, metadataRole }) => [state, metadataRole]),
      THREE.map(() => ['up', 'voter']),
    );
    assert.equal(status.members.filter(({ isController }) => isController).length, 1);
    await started[0]!.controller.createTopic(topic('t', { replicationFactor: 3, numPartitions: 3 }), now);
    const dead = started.find((node) => node !== nodes.controller())!;
    await dead.kill();
    nodes.nodes.delete(dead.nodeId);
    const other = nodes.controller();
    await nodes.until(() => other.metadata.fencedBrokers.has(dead.nodeId), 'it is fenced');
    const after = await other.running.admin.status();
    assert.equal(after.members.find(({ nodeId }) => nodeId === dead.nodeId)!.state, 'fenced');
  });
});
