import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { DiskSpace } from '../../src/log/disk-space.ts';
import { NONE, TestCluster } from './support/cluster.ts';

const PATH = 'orders-0/00000000000000000000.log';

/** Three replicas, led by node 2. Those in `damaged` cannot read offset 5, and have no room to repair that. */
async function withDamage(t: TestContext, damaged: readonly number[]): Promise<TestCluster> {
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
  const cluster = await withDamage(t, [1, 2]);
  await failedReads(cluster, 30);
  assert.equal(await failedReads(cluster, 10), 0);
});

test('a damaged leader without room does not keep handing over to a full node', async (t) => {
  const cluster = await withDamage(t, [2]);
  t.mock.getter(DiskSpace.prototype, 'isAtReserve', function (this: DiskSpace) {
    return this === cluster.nodes.get(1)?.logs.space;
  });
  await failedReads(cluster, 30);
  const { leaderEpoch } = cluster.partition(3)!.status;
  assert.equal(await failedReads(cluster, 10), 0);
  assert.equal(cluster.partition(3)!.status.leaderEpoch, leaderEpoch);
});

test('a leader that has no room to repair its damage leaves its readers to another', async (t) => {
  const cluster = await withDamage(t, [2]);
  await failedReads(cluster, 30);
  assert.equal(await failedReads(cluster, 10), 0);
});
