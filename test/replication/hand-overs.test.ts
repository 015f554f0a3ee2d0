import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { LogId } from '../../src/log/index.ts';
import { MessageType } from '../../src/raft/index.ts';
import { Health } from '../../src/transport/index.ts';
import { batchOf, NONE, ORDERS, TestCluster } from './support/cluster.ts';

const IDLE = { ...ORDERS, partition: 1 };

async function ledByNode1(seed: number, nodes = [1, 2, 3]): Promise<TestCluster> {
  const replication = { preferredLeaderDelayMs: 5_000 };
  const cluster = new TestCluster(seed, { nodes, partitions: [ORDERS, IDLE], replication });
  await cluster.runFor(2_000);
  assert.deepEqual(leaders(cluster), [1, 1]);
  return cluster;
}

const leaders = (cluster: TestCluster) => [cluster.leader(), cluster.leader(IDLE)];
const hasLeft = (cluster: TestCluster) => leaders(cluster).every((leader) => leader !== undefined && leader !== 1);

async function stutter(cluster: TestCluster, nodes: readonly number[], ms: number): Promise<void> {
  for (let passedMs = 0; passedMs < ms; passedMs += 500) {
    for (const node of nodes) cluster.world.machine(node).pause();
    await cluster.runFor(400);
    for (const node of nodes) cluster.world.machine(node).resume();
    await cluster.runFor(100);
  }
}

test('a process that is paused again and again hands over, and leads again later after each relapse', async () => {
  const cluster = await ledByNode1(1);
  const returnedMs: number[] = [];
  for (let round = 0; round < 3; round++) {
    await stutter(cluster, [1], 5_000);
    assert.ok(hasLeft(cluster));
    const { leaderEpoch } = cluster.partition(2)!.status;
    await stutter(cluster, [1], 20_000);
    assert.equal(cluster.partition(2)!.status.leaderEpoch, leaderEpoch);
    returnedMs.push(await cluster.until(() => leaders(cluster).every((leader) => leader === 1), 30_000));
  }
  assert.deepEqual(
    returnedMs.map((ms) => Math.floor(ms / 5_000)),
    [1, 2, 4],
  );
});

for (const [name, fault] of [
  ['all nodes are paused again and again', (cluster: TestCluster) => stutter(cluster, [1, 2, 3], 30_000)],
  ['all nodes are overloaded, each at its own rhythm', overload],
  ['a node is paused once', (cluster: TestCluster) => stutter(cluster, [1], 500)],
  ['all disks take 6 s for a write', (cluster: TestCluster) => slowWrites(cluster, [1, 2, 3], 6_000)],
  ["the followers' disks take 6 s for a write", (cluster: TestCluster) => slowWrites(cluster, [2, 3], 6_000)],
  ["the leader's disk takes a second for a write", (cluster: TestCluster) => slowWrites(cluster, [1], 1_000)],
] as const) {
  test(`leadership stays if ${name}`, async () => {
    const cluster = await ledByNode1(2);
    const term = () => cluster.partition(1)!.status.leaderEpoch;
    const before = term();
    await fault(cluster);
    await cluster.runFor(20_000);
    assert.equal(cluster.nodes.get(1)!.replicas.metrics.leadershipTransfers, 0);
    assert.equal(term(), before);
    assert.deepEqual(leaders(cluster), [1, 1]);
  });
}

async function overload(cluster: TestCluster): Promise<void> {
  for (const node of [1, 2, 3]) cluster.world.machine(node).slownessUs = 400_000;
  for (let count = 0; count < 100; count++) assert.equal((await cluster.append(['a'])).errorCode, NONE);
  for (const node of [1, 2, 3]) cluster.world.machine(node).slownessUs = 0;
}

async function slowWrites(cluster: TestCluster, nodes: readonly number[], ms: number): Promise<void> {
  for (const node of nodes) cluster.world.slowDisk(node, ms * 1_000);
  for (let count = 0; count < 5; count++)
    assert.equal((await cluster.append(['a'], { timeoutMs: 50_000 })).errorCode, NONE);
}

const LARGE = 'x'.repeat(2_000);

test('a leader whose entries reach nobody gives way to the follower with the longest log', async () => {
  const cluster = await ledByNode1(3);
  cluster.world.network.dropLarge(1, 2, 1_400);
  assert.equal((await cluster.append([LARGE])).errorCode, NONE);
  await cluster.runFor(1_500);
  cluster.world.network.dropLarge(1, 3, 1_400);
  assert.notEqual((await cluster.append(['lost', LARGE], { timeoutMs: 3_000 })).errorCode, NONE);
  await cluster.until(() => hasLeft(cluster), 4_500);
  assert.equal(cluster.leader(), 3);
  assert.equal((await cluster.append(['next'])).errorCode, NONE);
  assert.deepEqual(await cluster.values(3), [LARGE, 'next']);
});

/** Writes to a partition of node 1 with acks=1, without letting time pass. */
function send(cluster: TestCluster, id: LogId, value: string, acknowledged: string[] = []): void {
  const options = { acks: 1, origin: 'client', timeoutMs: 30_000, apiVersion: 12 } as const;
  cluster.world.machine(1).run(async () => {
    const { errorCode } = await cluster.partition(1, id)!.append(batchOf([value]), options);
    if (errorCode === NONE) acknowledged.push(value);
  });
}

test('it gives way although small entries of another partition get through each new connection', async () => {
  const cluster = await ledByNode1(10);
  for (const node of [2, 3]) cluster.world.network.dropLarge(1, node, 1_400);
  send(cluster, ORDERS, LARGE);
  for (let ms = 0; ms < 7_500; ms += 500) {
    send(cluster, IDLE, 'small');
    await cluster.runFor(500);
  }
  assert.notEqual(cluster.leader(), 1);
});

for (const [name, bytesPerMs, batches, batchBytes] of [
  ['partitions wait 6 s for their turn', 500, 30, 100_000],
  ['one batch takes 9 s', 100, 1, 900_000],
] as const) {
  test(`a full network on which ${name} moves no leader, and loses no record of acks=1`, async () => {
    const cluster = await ledByNode1(11);
    for (const node of [2, 3]) cluster.world.network.slowDown(1, node, bytesPerMs);
    const opened = cluster.nodes.get(1)!.transport.metrics.connectionsOpened;
    const acknowledged: string[] = [];
    for (let count = 0; count < batches; count++) send(cluster, ORDERS, 'x'.repeat(batchBytes));
    await cluster.runFor(100);
    send(cluster, IDLE, 'waiting', acknowledged);
    await cluster.runFor(5_000);
    assert.deepEqual([acknowledged, await cluster.values(1, IDLE)], [['waiting'], []]);
    await cluster.runFor(10_000);
    const { replicas, transport } = cluster.nodes.get(1)!;
    assert.deepEqual([replicas.metrics.leadershipTransfers, transport.metrics.connectionsOpened], [0, opened]);
    assert.deepEqual(await cluster.values(2, IDLE), ['waiting']);
  });
}

test('one stall of a full network loses no record of acks=1, although the data connections time out', async () => {
  const cluster = await ledByNode1(12);
  const { network } = cluster.world;
  for (const node of [2, 3]) network.slowDown(1, node, 200);
  const acknowledged: string[] = [];
  for (let count = 0; count < 3; count++) send(cluster, ORDERS, 'x'.repeat(900_000), acknowledged);
  const releases = [2, 3].map((node) => network.dropLarge(1, node, 1_400));
  await cluster.runFor(3_300);
  for (const release of releases) release();
  await cluster.runFor(20_000);
  assert.deepEqual([acknowledged.length, cluster.leader(), cluster.log(2).logEndOffset], [3, 1, 3]);
});

test('a node leads only while it serves clients', async () => {
  const cluster = await ledByNode1(4);
  let isServing = false;
  cluster.nodes.get(1)!.replicas.leadWhile(() => isServing);
  await cluster.until(() => hasLeft(cluster), 1_000);
  await cluster.runFor(20_000);
  assert.equal(cluster.nodes.get(2)!.replicas.metrics.leadershipTransfers, 0);
  isServing = true;
  await cluster.until(() => cluster.leader() === 1, 6_000);
});

for (const [nodes, hung, successor] of [
  [[1, 2, 3], [1], 2],
  [[1, 2], [1], 1],
  [[1, 2, 3, 4, 5], [1, 2], 3],
] as const) {
  test(`node ${successor} leads ${nodes.length} replicas after the disks of nodes ${hung} have hung for 4 s`, async () => {
    const cluster = await ledByNode1(5, [...nodes]);
    for (const node of hung) cluster.world.slowDisk(node, Number.POSITIVE_INFINITY);
    await cluster.append(['a'], { timeoutMs: 100 });
    await cluster.runFor(3_000);
    assert.deepEqual(leaders(cluster), [1, 1]);
    for (const ms of [2_500, 30_000]) {
      await cluster.runFor(ms);
      assert.deepEqual(leaders(cluster), [successor, successor]);
    }
  });
}

const BUSY = { heartbeatMs: 0, health: Health.Degraded };

test('a leader whose disk has hung for 20 s hands over to peers that are busy', async () => {
  const cluster = await ledByNode1(6);
  cluster.nodes.get(2)!.transport.announce(() => BUSY);
  cluster.world.slowDisk(1, Number.POSITIVE_INFINITY);
  await cluster.append(['a']);
  assert.ok((await cluster.until(() => hasLeft(cluster), 22_000)) > 19_000);
});

/** Node 3 returns after the disk of node 1 has begun to hang, and gets no entries from that node. */
async function hungWithLaggingFollower(t: TestContext, cluster: TestCluster): Promise<void> {
  cluster.kill(3);
  assert.equal((await cluster.append(['before'])).errorCode, NONE);
  await cluster.until(() => !cluster.partition(1)!.status.isr.includes(3), 5_000);
  cluster.world.slowDisk(1, Number.POSITIVE_INFINITY);
  sendNoEntriesTo3(t, cluster);
  await cluster.append(['during'], { timeoutMs: 100 });
  cluster.restart(3);
}

function sendNoEntriesTo3(t: TestContext, cluster: TestCluster): void {
  const { transport } = cluster.nodes.get(1)!;
  const send = transport.send.bind(transport);
  t.mock.method(transport, 'send', (...[group, message, done]: Parameters<typeof send>) => {
    if (message.type !== MessageType.Append || message.to !== 3) return send(group, message, done);
    done?.();
    return true;
  });
}

test('a leader whose disk has hung for 20 s hands over although a follower lacks entries from that disk', async (t) => {
  const cluster = await ledByNode1(9);
  await hungWithLaggingFollower(t, cluster);
  await cluster.until(() => cluster.leader() === 2, 22_000);
  await cluster.runFor(2_000);
  assert.equal((await cluster.append(['after'])).errorCode, NONE);
  await cluster.runFor(1_000);
  assert.deepEqual(await cluster.values(3), ['before', 'during', 'after']);
});

for (const [health, leader] of [
  [Health.Failing, 2],
  [Health.Stalled, 1],
] as const) {
  test(`node ${leader} leads if that follower is ${leader === 2 ? 'still starting' : 'unable to vote'}`, async (t) => {
    const cluster = await ledByNode1(9);
    await hungWithLaggingFollower(t, cluster);
    await cluster.runFor(1_000);
    cluster.nodes.get(3)!.transport.announce(() => ({ ...BUSY, health }));
    await cluster.runFor(25_000);
    assert.equal(cluster.leader(), leader);
  });
}

test('a hung leader hands over although both followers wait for it to finish their start', async () => {
  const cluster = await ledByNode1(13);
  for (const node of [2, 3]) cluster.nodes.get(node)!.replicas.leadWhile(() => false);
  cluster.world.slowDisk(1, Number.POSITIVE_INFINITY);
  await cluster.append(['a']);
  assert.ok((await cluster.until(() => hasLeft(cluster), 22_000)) > 19_000);
});

async function cachingLedByNode1(): Promise<TestCluster> {
  const settings = { writeCaching: { flushMs: 100, flushBytes: 1 << 20, flushRecords: 1_000 } };
  const cluster = new TestCluster(9, { nodes: [1, 2, 3], settings });
  await cluster.until(() => cluster.leader() === 1);
  await cluster.runFor(2_000);
  return cluster;
}

test('with write caching, a hung leader hands over if the follower that lags is certain', async (t) => {
  const cluster = await cachingLedByNode1();
  await hungWithLaggingFollower(t, cluster);
  await cluster.until(() => cluster.leader() === 2, 22_000);
});

test('it keeps leading if that follower is uncertain, since its vote would elect nobody', async (t) => {
  const cluster = await cachingLedByNode1();
  for (let count = 0; count < 20; count++) await cluster.append(['cached']);
  cluster.kill(3);
  cluster.world.slowDisk(1, Number.POSITIVE_INFINITY);
  sendNoEntriesTo3(t, cluster);
  await cluster.append(['during'], { timeoutMs: 100 });
  cluster.restart(3);
  await cluster.runFor(30_000);
  assert.equal(cluster.leader(), 1);
});

test('a node that stops passes over a failing peer, but not over a busy one', async () => {
  const cluster = await ledByNode1(7);
  for (const health of [Health.Degraded, Health.Failing]) {
    cluster.nodes.get(2)!.transport.announce(() => ({ ...BUSY, health }));
    await cluster.runFor(500);
    assert.equal(cluster.nodes.get(1)!.replicas.get('orders', 1)!.successor(), health === Health.Failing ? 3 : 2);
  }
  cluster.kill(3);
  await cluster.runFor(500);
  assert.equal(cluster.nodes.get(1)!.replicas.get('orders', 1)!.successor(), 2, 'unless there is no other');
});
