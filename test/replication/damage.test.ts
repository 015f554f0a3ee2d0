import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import { DiskSpace } from '../../src/log/disk-space.ts';
import { NONE, ORDERS, SETTINGS, TestCluster } from './support/cluster.ts';

/** A group of three nodes with ten records. Node 3 has restarted with a damaged fifth record in its write-ahead log. */
async function withDamage(seed: number): Promise<TestCluster> {
  const cluster = new TestCluster(seed, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 1; at <= 10; at++) assert.equal((await cluster.append([`record-${at}-`])).errorCode, NONE);
  await cluster.until(() => cluster.partition(3)!.status.highWatermark === 10, 5_000);
  cluster.kill(3);
  const disk = cluster.world.disk(3);
  const path = disk.paths().find((name) => name.endsWith('.wal') && disk.contents(name).includes('record-5-'))!;
  disk.rot(path, disk.contents(path).indexOf('record-5-'));
  cluster.restart(3);
  await cluster.until(() => cluster.nodes.get(3)?.isReady === true, 5_000, 'node 3 to start');
  assert.equal(cluster.partition(3)!.status.failure?.reason, 'damaged');
  return cluster;
}

test('a replica with a damaged log neither acknowledges entries nor votes', async () => {
  const cluster = await withDamage(21);
  assert.equal((await cluster.append(['more'])).errorCode, NONE, 'the others go on');
  cluster.kill(1);
  await cluster.runFor(5_000);
  assert.equal(cluster.leader(), undefined, 'node 2 alone is no majority');
  cluster.restart(1);
  await cluster.until(() => cluster.leader() !== undefined, 10_000, 'a leader');
  assert.equal((await cluster.append(['again'])).errorCode, NONE);
  await cluster.runFor(1_000);
  const leader = cluster.partition(cluster.leader()!)!;
  const { lagEntries } = leader.followerState().find(({ nodeId }) => nodeId === 3)!;
  assert.equal(
    lagEntries,
    cluster.log(cluster.leader()!).lastIndex,
    'the new leader does not know of anything that it has',
  );
});

test('a damaged replica that its group has removed is rebuilt, and keeps its term and vote', async () => {
  const cluster = await withDamage(22);
  cluster.setTarget([1, 2]);
  await cluster.until(
    () => `${cluster.partition(1)!.status.membership.voters}` === '1,2',
    10_000,
    'the group to remove it',
  );
  const { term, vote } = cluster.log(3).hardState;
  assert.ok(term > 0);
  const { replicas } = cluster.nodes.get(3)!;
  let isRebuilt = false;
  cluster.world.machine(3).run(() => {
    void replicas.rebuild(ORDERS, SETTINGS).then(() => {
      isRebuilt = true;
    });
  });
  await cluster.until(() => isRebuilt, 5_000, 'the log to be replaced');
  cluster.setTarget([1, 2, 3]);
  cluster.join(3);
  await cluster.until(() => cluster.partition(3) !== undefined, 1_000);
  assert.deepEqual({ ...cluster.log(3).hardState, commit: 0 }, { term, vote, commit: 0 });
  await cluster.until(() => cluster.partition(1)!.status.membership.voters.length === 3, 10_000, 'it to vote again');
  await cluster.until(() => cluster.partition(3)!.status.highWatermark === 10, 5_000);
  assert.deepEqual(await cluster.values(3), await cluster.values(1));

  cluster.crash(3);
  cluster.restart(3);
  await cluster.until(() => cluster.nodes.get(3)?.isReady === true, 5_000, 'node 3 to start again');
  assert.equal(cluster.partition(3)!.status.failure, undefined, 'old damage does not return');
  cluster.kill(2);
  assert.equal((await cluster.append(['more'])).errorCode, NONE, 'it counts');
});

const RECORDS = 60;

for (const commitsStart of [false, true]) {
  const how = commitsStart ? 'an entry' : 'calls';
  test(`damage in an open segment whose records were deleted by ${how} stops no move`, async () => {
    const cluster = new TestCluster(8, {
      nodes: [1, 2, 3, 4],
      replicas: [1, 2, 3],
      settings: { retentionMs: -1 },
      tailBytesMax: 1 << 14,
      commitsLogStart: () => commitsStart,
    });
    await cluster.until(() => cluster.leader() === 1);
    for (let at = 0; at < RECORDS; at++) assert.equal((await cluster.append(['y'.repeat(1_000)])).errorCode, NONE);
    await cluster.runFor(2_000);
    cluster.world.disk(1).rot('orders-0/00000000000000000000.log', 5_000);
    void cluster.partition(1)!.deleteRecordsBefore(RECORDS);
    await cluster.until(() => cluster.log(1).logStartOffset === RECORDS);
    void cluster.nodes.get(1)!.logs.runPeriodicTasks();
    await cluster.runFor(2_000);

    cluster.setTarget([1, 2, 3, 4]);
    cluster.join(4);
    await cluster.runFor(5_000);
    assert.equal((await cluster.append(['later'])).errorCode, NONE);
    await cluster.until(() => cluster.partition(4)?.status.highWatermark === RECORDS + 1, 120_000, 'the copy');
  });
}

const PATH = 'orders-0/00000000000000000000.log';

/** Three replicas, led by node 2. Those in `damaged` cannot read offset 5, and have no room to repair that. */
async function withDamageAndNoRoom(t: TestContext, damaged: readonly number[]): Promise<TestCluster> {
  const cluster = new TestCluster(3, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 0; at < 10; at++) assert.equal((await cluster.append([`record-${at}-`])).errorCode, NONE);
  t.mock.method(DiskSpace.prototype, 'hasRoomFor', function (this: DiskSpace) {
    return damaged.every((node) => this !== cluster.nodes.get(node)?.logs.space);
  });
  for (const node of damaged) {
    await cluster.until(() => cluster.log(node).committedOffset === 10);
    let isStored = false;
    cluster.world.machine(node).run(async () => {
      await cluster.log(node).closeSegment();
      await cluster.nodes.get(node)!.logs.checkpoint();
      isStored = true;
    });
    await cluster.until(() => isStored);
    cluster.kill(node);
    const disk = cluster.world.disk(node);
    disk.rot(PATH, disk.contents(PATH).indexOf('record-5-'));
    cluster.restart(node);
    await cluster.until(() => cluster.partition(node)?.status.highWatermark === 10 && cluster.leader() !== undefined);
    await cluster.runFor(3_000);
  }
  const leader = cluster.leader()!;
  cluster.world.machine(leader).run(() => void cluster.partition(leader)!.transferLeadership(2));
  await cluster.until(() => cluster.leader() === 2);
  return cluster;
}

/** Reads offset 5 from the leader once a second. Returns how many reads have failed. */
async function failedReads(cluster: TestCluster, seconds: number): Promise<number> {
  let failed = seconds;
  for (let second = 0; second < seconds; second++) {
    const leader = cluster.leader();
    if (leader !== undefined) {
      cluster.world.machine(leader).run(async () => {
        try {
          (await cluster.partition(leader)!.read(5, 1 << 20, true, false)).release();
          failed--;
        } catch {
          // A consumer tries again.
        }
      });
    }
    await cluster.runFor(1_000);
  }
  return failed;
}

test('two damaged replicas without room leave their readers to the intact one', async (t) => {
  const cluster = await withDamageAndNoRoom(t, [1, 2]);
  await failedReads(cluster, 30);
  assert.equal(await failedReads(cluster, 10), 0);
});

test('a damaged leader without room does not keep handing over to a full node', async (t) => {
  const cluster = await withDamageAndNoRoom(t, [2]);
  t.mock.getter(DiskSpace.prototype, 'isAtReserve', function (this: DiskSpace) {
    return this === cluster.nodes.get(1)?.logs.space;
  });
  await failedReads(cluster, 30);
  const { leaderEpoch } = cluster.partition(3)!.status;
  assert.equal(await failedReads(cluster, 10), 0);
  assert.equal(cluster.partition(3)!.status.leaderEpoch, leaderEpoch);
});

test('a leader that has no room to repair its damage leaves its readers to another', async (t) => {
  const cluster = await withDamageAndNoRoom(t, [2]);
  await failedReads(cluster, 30);
  assert.equal(await failedReads(cluster, 10), 0);
});

test('a replica with other committed entries than its leader stops, keeps them, and says so', async () => {
  const errors: string[] = [];
  const logger = { ...silentLogger, error: (_: unknown, message: string) => void errors.push(message) };
  const cluster = new TestCluster(1, { nodes: [1, 2, 3], logger });
  await cluster.until(() => cluster.leader() === 1);
  await cluster.runFor(500);
  const goBack = [1, 2].map((node) => cluster.world.disk(node).snapshot());
  for (const value of ['a', 'b', 'c']) assert.equal((await cluster.append([value])).errorCode, NONE);
  await cluster.until(() => cluster.partition(3)!.status.highWatermark === 3);

  // A majority returns with old copies of its disks, and goes on from there.
  const reconnect = cluster.isolate(3);
  for (const node of [1, 2]) cluster.crash(node);
  for (const each of goBack) each();
  for (const node of [1, 2]) cluster.restart(node);
  await cluster.until(() => cluster.leader() !== undefined);
  for (const value of ['w', 'x', 'y', 'z']) assert.equal((await cluster.append([value])).errorCode, NONE);
  reconnect();
  await cluster.runFor(15_000);

  assert.equal(cluster.partition(3)!.status.failure?.reason, 'diverged');
  assert.deepEqual(cluster.partition(cluster.leader()!)!.status.isr, [1, 2]);
  assert.equal(errors.filter((each) => /orders-0 has other committed records here/.test(each)).length, 1);

  cluster.isolate(3);
  cluster.crash(3);
  cluster.restart(3);
  await cluster.until(() => cluster.partition(3) !== undefined);
  assert.equal(cluster.partition(3)!.status.logEndOffset, 3);
});
