import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ServerConfig } from '../../src/config/index.ts';
import { ApiError, CONSUMER_OFFSETS, consumerOffsetsTopic, type NewTopic } from '../../src/metadata/index.ts';
import { buildBatch, ErrorCode } from '../../src/protocol/index.ts';
import { type TestNode, TestNodes } from './nodes.ts';

const THREE = [1, 2, 3];
const now = { validateOnly: false };

function topic(name: string, fields: Partial<NewTopic> = {}): NewTopic {
  return { name, numPartitions: 6, replicationFactor: 3, assignments: new Map(), configs: new Map(), ...fields };
}

describe('a cluster of three', () => {
  let nodes: TestNodes;
  let started: readonly TestNode[];
  beforeEach(async () => {
    nodes = new TestNodes();
    started = await nodes.found(THREE);
  });
  afterEach(() => nodes.close());

  const followers = (): readonly TestNode[] => started.filter((node) => node !== nodes.controller());
  const live = (): readonly TestNode[] => started.filter((node) => nodes.nodes.get(node.nodeId) === node);

  it('any node can create a topic, whose partitions have leaders when the request completes', async () => {
    const [asked] = followers();
    const image = await asked!.controller.createTopic(topic('orders'), now);
    assert.ok(image.partitions.every(({ leaderId }) => leaderId > 0));
    assert.deepEqual(new Set(image.partitions.map(({ replicas }) => replicas.length)), new Set([3]));
    await nodes.until(
      () =>
        started.every(
          (node) => node.metadata.topic('orders')?.partitions.every(({ leaderId }) => leaderId > 0) === true,
        ),
      'all nodes know its leaders',
    );
    const leaders = (): number[][] =>
      started.map((node) => node.metadata.topic('orders')!.partitions.map(({ leaderId }) => leaderId));
    await nodes.until(() => new Set(leaders().map(String)).size === 1, 'all nodes agree on the leaders');
    await assert.rejects(asked!.controller.createTopic(topic('orders'), now), (error) => {
      assert.ok(error instanceof ApiError);
      assert.equal(error.code, ErrorCode.TOPIC_ALREADY_EXISTS);
      return true;
    });
  });

  it('any node can change settings, add partitions, allocate producer ids and delete topics', async () => {
    const [one, other] = followers();
    const { id } = await one!.controller.createTopic(topic('t', { replicationFactor: 2, numPartitions: 2 }), now);
    await other!.controller.alterConfigs(2, 't', new Map([['retention.ms', '7']]), now);
    assert.equal(other!.metadata.topic('t')?.configs.get('retention.ms'), '7');
    await one!.controller.createPartitions('t', 5, null, now);
    assert.equal(one!.metadata.topic('t')?.partitions.length, 5);
    const blocks = await Promise.all(started.map((node) => node.controller.allocateProducerIds(1_000)));
    const firsts = blocks.map(({ first }) => first).sort((a, b) => a - b);
    assert.ok(firsts[1]! - firsts[0]! >= 1_000 && firsts[2]! - firsts[1]! >= 1_000, `${firsts}`);
    await other!.controller.deleteTopic(id);
    assert.equal(other!.metadata.topic('t'), undefined);
    await nodes.until(() => started.every((node) => node.partition('t', 0) === undefined), 'its replicas are deleted');
  });

  it('the offsets topic gets three replicas while one of three nodes is away, and is led by the others', async () => {
    const away = followers()[0]!;
    await away.kill();
    const controller = nodes.controller();
    await nodes.until(() => controller.metadata.brokers.size === 2, 'the missing node is fenced');
    const wanted = consumerOffsetsTopic(new ServerConfig(new Map([['offsets.topic.num.partitions', '3']])));
    const { partitions } = await controller.controller.createTopic(
      { ...wanted, replicationFactor: -1 },
      { validateOnly: false, internal: true },
    );
    assert.ok(partitions.every(({ replicas }) => replicas.length === 3));
    assert.ok(partitions.every(({ leaderId }) => leaderId > 0 && leaderId !== away.nodeId));
    const back = await nodes.restart(away.nodeId, { members: THREE });
    await nodes.until(
      () => partitions.every(({ partition }) => back.partition(CONSUMER_OFFSETS, partition)?.status.leaderId !== -1),
      'the restarted node knows the leaders',
    );
  });

  it('a topic is created once although the answer was lost and the request repeated', async () => {
    const [asked] = followers();
    const before = nodes.controller();
    let calls = 0;
    nodes.network.onCall = (from, to, method) => {
      if (method !== 'controller.create-topic' || calls++ > 0) return;
      // The request was sent; the connection breaks before the answer arrives.
      void nodes.sleep(0).then(async () => {
        nodes.network.cut(from, to);
        await nodes.sleep(100);
        nodes.network.heal();
      });
    };
    const image = await asked!.controller.createTopic(topic('once'), now);
    assert.equal(image.name, 'once');
    assert.ok(calls >= 1);
    assert.equal(before.metadata.topics().length, 1);
  });

  it('when the controller dies, another node takes over and all partitions get new leaders', async () => {
    const [asked] = followers();
    await asked!.controller.createTopic(topic('t'), now);
    const dead = nodes.controller();
    await dead.kill();
    nodes.nodes.delete(dead.nodeId);
    const survivors = live();
    const created = await asked!.controller.createTopic(topic('later', { replicationFactor: 2 }), now);
    assert.equal(created.partitions.length, 6);
    await nodes.until(
      () =>
        survivors.every(
          (node) =>
            !node.metadata.brokers.has(dead.nodeId) &&
            node.metadata.topic('t')!.partitions.every(({ leaderId }) => leaderId > 0 && leaderId !== dead.nodeId),
        ),
      'all partitions are led by survivors and the dead node is fenced',
    );
  });

  it('without a majority, a node still reports which nodes are away and which partitions have no leader', async () => {
    const [left, other] = followers();
    await left!.controller.createTopic(topic('t', { replicationFactor: 3 }), now);
    await left!.controller.createTopic(topic('single', { numPartitions: 3, replicationFactor: 1 }), now);
    await nodes.until(
      () => left!.metadata.topic('single')!.partitions.every(({ leaderId }) => leaderId !== -1),
      'all have leaders',
    );
    for (const node of [nodes.controller(), other!]) {
      await node.kill();
      nodes.nodes.delete(node.nodeId);
    }
    await nodes.until(
      () =>
        left!.metadata.controllerId === -1 &&
        [0, 1, 2, 3, 4, 5].every((partition) => left!.partition('t', partition)!.status.leaderId === -1),
      'no majority is left',
    );
    const { members, leaderless } = await left!.running.admin.status();
    for (const { nodeId, state } of members) assert.equal(state, nodeId === left!.nodeId ? 'up' : 'fenced');
    assert.equal(leaderless.length, 6 + 2, 'also those of which this node has no replica');
    await assert.rejects(left!.controller.createTopic(topic('u'), now), /no controller now.* start the nodes/);
  });

  it('a silent node is fenced, and serves again after its connection returns', async () => {
    const [quiet] = followers();
    nodes.network.isolate(quiet!.nodeId);
    const others = started.filter((node) => node !== quiet);
    await nodes.until(
      () => others.every((node) => node.metadata.fencedBrokers.has(quiet!.nodeId)),
      'the node is fenced',
    );
    nodes.network.heal();
    await nodes.until(() => started.every((node) => node.metadata.brokers.size === 3), 'the node serves again');
    for (const node of started) assert.equal(node.metadata.fencedBrokers.size, 0);
  });

  it('a stopping node is fenced before its connections break', async () => {
    const [stopping] = followers();
    await stopping!.cluster.prepareToStop();
    await nodes.until(
      () => started.every((node) => node.metadata.fencedBrokers.has(stopping!.nodeId)),
      'the node is fenced',
    );
    await nodes.sleep(300);
    assert.ok(nodes.controller().metadata.fencedBrokers.has(stopping!.nodeId), 'it stays fenced');
  });

  it('a cluster keeps its id and topics when all nodes are killed and restarted', async () => {
    await started[0]!.controller.createTopic(topic('kept'), now);
    const { clusterId } = started[0]!.metadata;
    await Promise.all(started.map((node) => node.kill()));
    const again = await Promise.all(THREE.map((id) => nodes.open(id, { members: THREE })));
    await Promise.all(again.map((node) => node.start()));
    for (const node of again) assert.equal(node.metadata.clusterId, clusterId);
    await nodes.until(
      () => again.every((node) => node.metadata.topic('kept')!.partitions.every(({ leaderId }) => leaderId > 0)),
      'its partitions have leaders',
    );
  });

  it('a partition moves to other replicas, and its former replica deletes its log', async () => {
    const { controller } = started[0]!;
    await controller.createTopic(
      topic('t', { assignments: new Map([[0, [1, 2]]]), numPartitions: -1, replicationFactor: -1 }),
      now,
    );
    const [outcome] = await controller.reassign([{ topic: 't', partition: 0, replicas: [3, 2] }]);
    assert.equal(outcome!.errorCode, 0, outcome!.errorMessage ?? '');
    await nodes.until(
      () => started.every((node) => node.controller.listReassignments().length === 0),
      'the reassignment is complete',
    );
    for (const node of started) assert.deepEqual(node.metadata.topic('t')!.partitions[0]!.replicas, [3, 2]);
    await nodes.until(() => nodes.nodes.get(1)!.partition('t', 0) === undefined, 'node 1 has deleted its replica');
    assert.deepEqual([...nodes.nodes.get(3)!.partition('t', 0)!.status.membership.voters], [2, 3]);
    await nodes.until(
      () => started[1]!.metadata.topic('t')!.partitions[0]!.leaderId === 3,
      'the preferred replica leads',
    );
  });

  it('a completed but unreported reassignment can be cancelled without losing records', async () => {
    const [from, to] = followers().map((node) => nodes.nodes.get(node.nodeId)!);
    const { controller } = from!;
    const assignments = new Map([[0, [from!.nodeId]]]);
    await controller.createTopic(topic('t', { assignments, numPartitions: -1, replicationFactor: -1 }), now);

    const { metadata } = nodes.controller();
    await nodes.until(
      () => metadata.state.topic('t')!.partitions[0]!.leaderId === from!.nodeId,
      'its leader was reported',
    );
    nodes.network.lostMethods.add('controller.leaders');
    await controller.reassign([{ topic: 't', partition: 0, replicas: [to!.nodeId] }]);
    const isAt = (node: TestNode): boolean =>
      `${node.partition('t', 0)?.status.membership.voters}` === `${node.nodeId}`;
    await nodes.until(() => isAt(to!) && to!.partition('t', 0)!.status.isLeader, 'the group has moved');
    const batch = buildBatch([{ value: Buffer.from('a'), timestamp: 1 }]);
    const append = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 12 } as const;
    assert.equal((await to!.partition('t', 0)!.append(batch, append)).errorCode, 0);
    await controller.reassign([{ topic: 't', partition: 0, replicas: null }]);
    nodes.network.lostMethods.clear();

    await nodes.until(() => isAt(from!) && from!.partition('t', 0)!.status.isLeader, 'the group is on its former node');
    await nodes.until(
      () => started.every((node) => node.controller.listReassignments().length === 0),
      'the reassignment is complete',
    );
    assert.equal(from!.partition('t', 0)!.status.highWatermark, 1);
    await nodes.until(() => to!.partition('t', 0) === undefined, 'the other node has deleted its replica');
  });
});
