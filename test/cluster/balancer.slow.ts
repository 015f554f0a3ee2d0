import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ResourceType } from '../../src/config/index.ts';
import { MetadataState, type NewTopic, SAFETY_LEVEL, wantedFactor } from '../../src/metadata/index.ts';
import { buildBatch } from '../../src/protocol/index.ts';
import { type NodeOptions, type TestNode, TestNodes } from './nodes.ts';

const MB = 2 ** 20;
const FOUR = [1, 2, 3, 4];
const AWAY_MS = 4_000;
/** Several times what the balancer needs to begin. */
const LONG_MS = 4_000;
const settings = { 'balancer.delay.ms': '500', 'balancer.node.away.ms': String(AWAY_MS) };
/** The level at which the balancer's settings can be changed live. */
const CURRENT = { featureLevel: { min: 1, max: SAFETY_LEVEL } };
const now = { validateOnly: false };

function topic(fields: Partial<NewTopic> = {}): NewTopic {
  return { name: 't', numPartitions: 8, replicationFactor: 3, assignments: new Map(), configs: new Map(), ...fields };
}

describe('the balancer', () => {
  let nodes: TestNodes;
  beforeEach(() => {
    nodes = new TestNodes();
  });
  afterEach(() => nodes.close());

  const layout = (): readonly (readonly number[])[] =>
    nodes
      .controller()
      .metadata.state.topic('t')!
      .partitions.map(({ replicas }) => replicas);
  const held = (nodeId: number): number => layout().filter((replicas) => replicas.includes(nodeId)).length;
  const status = async (): Promise<string> => {
    const { balancer } = await nodes.controller().running.admin.status();
    return `${balancer?.state}: ${balancer?.text}`;
  };
  const isSettled = (): boolean => [...nodes.controller().metadata.state.unsettled()].length === 0;

  async function threeWith(wanted: NewTopic, options: NodeOptions = {}): Promise<void> {
    await nodes.found([1, 2, 3], { settings, ...options });
    await nodes.controller().controller.createTopic(wanted, now);
  }

  async function join(options: NodeOptions = {}): Promise<TestNode> {
    return (await nodes.open(4, { members: FOUR, settings, ...options })).start();
  }

  async function killFollower(): Promise<number> {
    const dead = [...nodes.nodes.values()].find((node) => node !== nodes.controller())!;
    await dead.kill();
    nodes.nodes.delete(dead.nodeId);
    return dead.nodeId;
  }

  /** Appends batches of 16 KiB. */
  async function write(partition: number, count: number): Promise<void> {
    const leader = () =>
      [...nodes.nodes.values()].map((node) => node.partition('t', partition)).find((each) => each?.status.isLeader);
    await nodes.until(() => leader() !== undefined, 'the partition has a leader');
    for (let written = 0; written < count; written++) {
      const batch = buildBatch([{ key: null, value: Buffer.alloc(16_384) }]);
      const appended = await leader()!.append(batch, { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 9 });
      assert.equal(appended.errorCode, 0);
    }
  }

  async function setEnabled(value: string): Promise<boolean> {
    await nodes.until(() => nodes.controller().metadata.state.featureLevel >= SAFETY_LEVEL, 'the level has risen');
    const changes = new Map([['balancer.enable', value]]);
    return nodes.controller().controller.alterConfigs(ResourceType.Broker, '', changes, now);
  }

  it('gives a new node its share once it is not paused, and then moves nothing', async () => {
    await threeWith(topic(), CURRENT);
    await setEnabled('false');
    await join(CURRENT);
    await nodes.sleep(LONG_MS);
    assert.equal(held(4), 0);
    assert.match(await status(), /^off/);
    await setEnabled('auto');
    await nodes.until(() => held(4) === 6 && isSettled(), 'the new node has its share');
    await nodes.sleep(LONG_MS);
    assert.deepEqual(FOUR.map(held), [6, 6, 6, 6]);
    assert.deepEqual(
      FOUR.map((id) => layout().filter(([first]) => first === id).length),
      [2, 2, 2, 2],
    );
    assert.equal(await status(), 'idle: nothing to move');
  });

  it('rebuilds the replicas of a node elsewhere, but only after it has stayed away', async () => {
    await nodes.found(FOUR, { settings });
    await nodes.controller().controller.createTopic(topic(), now);
    await nodes.sleep(LONG_MS);
    const before = layout();
    const dead = await killFollower();
    await nodes.sleep(AWAY_MS - 500);
    assert.deepEqual(layout(), before);
    assert.match(await status(), new RegExp(`node ${dead} is away`));
    await nodes.until(() => held(dead) === 0 && isSettled(), 'the replicas are rebuilt');
    assert.ok(layout().every((replicas) => replicas.length === 3));
  });

  it('restores every replication factor when a removed node is replaced, except one that a user has lowered', async () => {
    await threeWith(topic({ numPartitions: 3 }));
    await write(0, 2);
    const dead = await killFollower();
    const { controller, running, metadata } = nodes.controller();
    let outcome = '';
    for await (const { message } of running.admin.removeNode(dead, new AbortController().signal)) outcome = message;
    assert.match(outcome, /too few replicas in 3 partitions/);
    await controller.createPartitions('t', 4, null, now);
    await controller.createTopic(topic({ name: 'u', numPartitions: 1, replicationFactor: -1 }), now);
    await controller.createTopic(topic({ name: 'v', numPartitions: 1, replicationFactor: 2 }), now);
    await controller.reassign([{ topic: 't', partition: 1, replicas: layout()[1]! }]);
    const factors = (): string =>
      metadata.state
        .topics()
        .map(({ partitions }) => partitions.map(({ replicas }) => replicas.length))
        .join(' ');
    assert.equal(factors(), '2,2,2,2 2 2');
    await join();
    await nodes.until(() => factors() === '3,2,3,3 3 2' && isSettled(), 'the replicas are back');
  });

  it('does not grow a new partition to the factor of a move that was running at its creation', async () => {
    await threeWith(topic({ numPartitions: 1, replicationFactor: 1 }));
    const dead = await killFollower();
    const { controller, metadata } = nodes.controller();
    await controller.reassign([{ topic: 't', partition: 0, replicas: [1, 2, 3] }]);
    await controller.createPartitions('t', 2, null, now);
    assert.ok(layout()[0]!.includes(dead));
    assert.equal(wantedFactor(metadata.state, metadata.state.topic('t')!.id, 1), 1);
  });

  it('a replaced node does not count towards majorities, until it returns', async () => {
    await nodes.found(FOUR, { settings });
    await nodes.controller().controller.createTopic(topic(), now);
    const voters = (): readonly number[] => nodes.controller().running.partition.status.membership.voters;
    const first = await killFollower();
    await nodes.until(() => held(first) === 0 && isSettled() && voters().length === 3, 'it is replaced');
    const second = await killFollower();
    await nodes.sleep(AWAY_MS + LONG_MS);
    assert.match(await status(), /^blocked: the lost replicas of 8 partitions/);
    assert.ok(voters().includes(second), 'three voters remain');
    await nodes.restart(first, { members: FOUR, settings });
    await nodes.until(() => held(first) === 8 && voters().includes(first) && !voters().includes(second), 'it is back');
  });

  it('leaves a partition without a majority as it is, and says so', async () => {
    await threeWith(topic({ numPartitions: 3, replicationFactor: 2 }));
    await nodes.sleep(LONG_MS);
    const before = layout();
    await killFollower();
    await nodes.sleep(AWAY_MS + LONG_MS);
    assert.deepEqual(layout(), before);
    assert.match(await status(), /^blocked: the lost replicas of \d partitions? cannot be rebuilt/);
  });

  it('waits while the feature level is below that of a node', async () => {
    await threeWith(topic(), { featureLevel: { min: 1, max: 1 } });
    await join({ featureLevel: { min: 1, max: 2 } });
    await nodes.sleep(LONG_MS);
    assert.equal(held(4), 0);
    assert.equal(await status(), 'blocked: an upgrade is not finalized');
  });

  it('leaves partitions that a user has placed, until a rebalance', async () => {
    const assignments = new Map([0, 1, 2, 3].map((partition) => [partition, [1]] as const));
    await threeWith(topic({ numPartitions: -1, replicationFactor: -1, assignments }));
    await nodes.sleep(LONG_MS);
    assert.equal(held(1), 4);
    const { admin, controller } = nodes.controller().running;
    for await (const _ of admin.rebalance({}, new AbortController().signal));
    assert.equal(held(1), 2);
    await controller.reassign([0, 1, 2, 3].map((partition) => ({ topic: 't', partition, replicas: [2] })));
    await nodes.until(() => held(2) === 4 && isSettled(), 'the reassignment is complete');
    await nodes.sleep(LONG_MS);
    assert.equal(held(2), 4);
  });

  it('is off by default in a cluster of an earlier release, also after a snapshot', () => {
    for (const balances of [true, false]) {
      const state = new MetadataState();
      state.apply({ kind: 'cluster-created', clusterId: 'c', ...(balances ? { balances } : {}) });
      const copy = new MetadataState();
      for (const event of state.snapshot()) copy.apply(event);
      assert.equal(copy.balancesByDefault, balances);
    }
  });

  it('a rebalance replaces the replicas of a dead node first', async () => {
    await threeWith(topic(), { settings: { 'balancer.enable': 'false' } });
    await join({ settings: { 'balancer.enable': 'false' } });
    await nodes.sleep(1_000);
    const dead = await killFollower();
    await nodes.until(() => nodes.controller().metadata.fencedBrokers.has(dead), 'it is fenced');
    for await (const _ of nodes.controller().running.admin.rebalance({}, new AbortController().signal));
    assert.deepEqual(
      FOUR.map(held),
      FOUR.map((id) => (id === dead ? 0 : 8)),
    );
  });

  it('gives nothing to a node at its reserve, until it has room', async () => {
    await threeWith(topic(), CURRENT);
    await setEnabled('false');
    await join({ ...CURRENT, settings: { ...settings, 'disk.reserve.bytes': String(8 * MB) } });
    nodes.leaveFree(4, 6 * MB);
    await nodes.sleep(1_500);
    await setEnabled('true');
    await nodes.sleep(LONG_MS);
    assert.equal(held(4), 0);
    assert.equal(await status(), 'blocked: no partition can leave the full disk of node 4');
    await nodes.nodes.get(1)!.running.admin.removeNode(3, new AbortController().signal)[Symbol.asyncIterator]().next();
    await nodes.sleep(LONG_MS);
    assert.equal(held(4), 0);
    nodes.leaveFree(4, 100 * MB);
    await nodes.until(() => held(4) === 8 && isSettled(), 'the node has replicas');
  });

  it('moves a partition away from a full disk, on which its replica has fallen behind', async () => {
    const options = { settings: { ...settings, 'disk.reserve.bytes': String(8 * MB) } };
    await threeWith(topic({ numPartitions: 1 }), options);
    await write(0, 80);
    const full = layout()[0]![2]!;
    nodes.leaveFree(full, 3 * MB);
    await nodes.sleep(1_500);
    await write(0, 1);
    await nodes.until(() => nodes.controller().metadata.topic('t')!.partitions[0]!.isr.length === 2, 'it is behind');
    await join(options);
    await nodes.until(() => held(full) === 0 && isSettled(), 'the replica has left');
  });

  describe('with a rate limit of 1 MiB/s', () => {
    const options = {
      members: [1, 2, 3],
      settings: { ...settings, 'replica.move.max.bytes.per.second': String(MB), 'log.segment.bytes': String(MB) },
    };
    const endOn = (nodeId: number): number | undefined =>
      nodes.nodes.get(nodeId)!.partition('t', 0)?.status.logEndOffset;

    /** Gives node 1 the only replica, with 8 MiB that are no longer in memory. */
    async function fill(prepare?: () => Promise<unknown>): Promise<void> {
      await threeWith(topic({ numPartitions: -1, replicationFactor: -1, assignments: new Map([[0, [1]]]) }), options);
      await write(0, 512);
      await prepare?.();
      await nodes.restart(1, options);
    }

    async function timeOfMove(meanwhile?: () => Promise<void>): Promise<number> {
      const beganMs = nodes.nowMs;
      await nodes.nodes.get(1)!.controller.reassign([{ topic: 't', partition: 0, replicas: [1, 2] }]);
      while ((endOn(2) ?? 0) < 512 || !isSettled()) {
        assert.ok(nodes.nowMs - beganMs < 12_000, 'the move does not end');
        await Promise.all([nodes.sleep(100), meanwhile?.()]);
      }
      return nodes.nowMs - beganMs;
    }

    it('a move copies entries no faster', async () => {
      await fill();
      assert.ok((await timeOfMove()) > 5_000);
    });

    for (const role of ['leader', 'follower']) {
      for (const isSnapshot of [false, true]) {
        it(`the throttle of the ${role} replaces it for ${isSnapshot ? 'a snapshot' : 'entries'}, and can be raised`, async () => {
          await fill(isSnapshot ? () => nodes.nodes.get(1)!.partition('t', 0)!.deleteRecordsBefore(100) : undefined);
          const broker = role === 'leader' ? '1' : '2';
          const set = (type: number, resource: string, name: string, value: string) =>
            nodes.nodes
              .get(1)!
              .controller.alterConfigs(type, resource, new Map([[`${role}.replication.throttled.${name}`, value]]), {
                validateOnly: false,
              });
          const copied = (): number =>
            [1, 2].reduce((sum, id) => sum + nodes.nodes.get(id)!.replicas.metrics.moveBytes, 0);
          await set(ResourceType.Topic, 't', 'replicas', `10:${broker}, 0:${broker}`);
          await set(ResourceType.Broker, broker, 'rate', '100000');
          await nodes.nodes.get(1)!.controller.reassign([{ topic: 't', partition: 0, replicas: [1, 2] }]);
          await nodes.sleep(15_000);
          assert.ok(copied() > 1_200_000 && copied() < 1_700_000, `${copied()} bytes in 15 s`);
          await set(ResourceType.Broker, broker, 'rate', String(20 * MB));
          assert.ok((await timeOfMove()) < 3_000);
          assert.equal(nodes.nodes.get(2)!.replicas.metrics.snapshotBytesReused, 0);
        });
      }
    }

    it('a move copies a snapshot no faster', async () => {
      await fill(() => nodes.nodes.get(1)!.partition('t', 0)!.deleteRecordsBefore(100));
      assert.ok((await timeOfMove()) > 5_000);
      assert.ok(nodes.nodes.get(2)!.replicas.metrics.snapshotBytesReceived > 6 * MB);
    });

    it('a move ends although producers write faster', async () => {
      await fill();
      await timeOfMove(() => write(0, 10));
    });

    it('the status shows the progress', async () => {
      await threeWith(topic({ numPartitions: 4 }), options);
      await write(0, 256);
      await write(1, 256);
      for (const nodeId of [1, 2, 3]) await nodes.restart(nodeId, options);
      await join({ settings: options.settings });
      const seen = new Set<string>();
      while (held(4) < 3 || !isSettled()) {
        seen.add(await status());
        await nodes.sleep(100);
      }
      assert.match(
        [...seen].join('\n'),
        /^moving: 0 of \d.*^moving: [1-3] of \d partitions balanced, at most 4.* left to copy$/ms,
      );
    });
  });
});
