import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NONE, TestCluster } from './support/cluster.ts';

const settings = { retentionMs: -1, segmentBytesMax: 1_000_000, fileDeleteDelayMs: 0 };
const LARGE = 'z'.repeat(20_000);
const HELD = 310;

async function append(cluster: TestCluster, count: number): Promise<void> {
  for (let at = 0; at < count; at++) assert.equal((await cluster.append([LARGE])).errorCode, NONE);
}

/** Node 3 has `HELD` records, and has refused `more`. */
async function withFullFollower(commitsStart: boolean, more: number): Promise<TestCluster> {
  const limits = { tailBytesMax: 1 << 17, reserveBytes: 2_000_000 };
  const cluster = new TestCluster(3, { nodes: [1, 2, 3], settings, commitsLogStart: () => commitsStart, ...limits });
  await cluster.until(() => cluster.leader() === 1);
  await append(cluster, HELD);
  await cluster.runFor(2_000);
  const disk = cluster.world.disk(3);
  disk.capacityBytes = disk.usedBytes + 900_000;
  await cluster.runFor(3_000);
  await append(cluster, more);
  assert.equal(cluster.log(3).logEndOffset, HELD);
  return cluster;
}

async function deleteBefore(cluster: TestCluster, offset: number): Promise<void> {
  let start: number | undefined;
  cluster.world.machine(1).run(async () => {
    start = await cluster.partition(1)!.deleteRecordsBefore(offset);
  });
  await cluster.until(() => start !== undefined);
}

for (const [commitsStart, beyond] of [
  [true, 1],
  [true, 120],
  [false, 120],
] as const) {
  const how = commitsStart ? 'an entry' : 'calls';
  test(`a full follower catches up after a deletion by ${how} to ${beyond} records beyond its end`, async () => {
    const cluster = await withFullFollower(commitsStart, beyond + 5);
    await deleteBefore(cluster, HELD + beyond);
    await cluster.runFor(60_000);
    const { logStartOffset, logEndOffset } = cluster.log(3);
    assert.deepEqual([logStartOffset, logEndOffset], [HELD + beyond, HELD + beyond + 5]);
  });
}

test('a full follower that was down during a deletion and an election is told by the new leader', async () => {
  const cluster = await withFullFollower(true, 5);
  cluster.kill(3);
  await cluster.runFor(5_000);
  await deleteBefore(cluster, 250);
  await cluster.runFor(2_000);
  cluster.kill(1);
  cluster.restart(1);
  await cluster.runFor(20_000);
  cluster.restart(3);
  await cluster.runFor(60_000);
  assert.deepEqual([cluster.log(3).logStartOffset, cluster.log(3).logEndOffset], [250, HELD + 5]);
});

for (const [reserveBytes, missesCall] of [
  [0, false],
  [1_000_000, false],
  [0, true],
] as const) {
  const missed = missesCall ? ' that it has missed' : '';
  test(`a follower whose write found no room, with a reserve of ${reserveBytes} bytes, catches up after a deletion${missed}`, async () => {
    const cluster = new TestCluster(3, {
      nodes: [1, 2, 3],
      settings: { ...settings, segmentBytesMax: 200_000 },
      commitsLogStart: () => true,
      tailBytesMax: 1 << 20,
      reserveBytes,
    });
    await cluster.until(() => cluster.leader() === 1);
    await append(cluster, 300);
    await cluster.runFor(2_000);
    const heal = cluster.isolate(3);
    await append(cluster, 200);
    const disk = cluster.world.disk(3);
    heal();
    await cluster.until(() => cluster.log(3).logEndOffset > 320);
    // Too suddenly for the reserve to help.
    disk.capacityBytes = disk.usedBytes;
    await cluster.runFor(10_000);
    assert.ok(cluster.log(3).isDiskFull);
    const reconnect = missesCall ? cluster.isolate(3) : undefined;
    if (missesCall) await cluster.runFor(5_000);
    await deleteBefore(cluster, 490);
    if (missesCall) {
      await cluster.runFor(1_000);
      cluster.kill(1);
      cluster.restart(1);
      await cluster.runFor(10_000);
    }
    reconnect?.();
    await cluster.runFor(60_000);
    assert.deepEqual([cluster.log(3).logStartOffset, cluster.log(3).logEndOffset], [490, 500]);
  });
}
