import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiskSpace } from '../../src/log/disk-space.ts';
import { NONE, TestCluster } from './support/cluster.ts';

test('a leader that has no room to repair its damage leaves its readers to another', async (t) => {
  const cluster = new TestCluster(3, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 0; at < 10; at++) assert.equal((await cluster.append([`record-${at}-`])).errorCode, NONE);
  await cluster.until(() => cluster.log(2).committedOffset === 10);
  let isStored = false;
  cluster.world.machine(2).run(async () => {
    await cluster.log(2).closeSegment();
    await cluster.nodes.get(2)!.logs.checkpoint();
    isStored = true;
  });
  await cluster.until(() => isStored);
  cluster.kill(2);
  const path = 'orders-0/00000000000000000000.log';
  const disk = cluster.world.disk(2);
  disk.rot(path, disk.contents(path).indexOf('record-5-'));
  t.mock.method(DiskSpace.prototype, 'hasRoomFor', function (this: DiskSpace) {
    return this !== cluster.nodes.get(2)?.logs.space;
  });
  cluster.restart(2);
  await cluster.until(() => cluster.partition(2)?.status.highWatermark === 10);
  await cluster.runFor(1_000);
  cluster.world.machine(1).run(() => void cluster.partition(1)!.transferLeadership(2));
  await cluster.until(() => cluster.leader() === 2);

  let isRead = false;
  for (let second = 0; second < 60 && !isRead; second++) {
    const leader = cluster.leader();
    if (leader !== undefined) {
      cluster.world.machine(leader).run(async () => {
        try {
          (await cluster.partition(leader)!.read(5, 1 << 20, true, false)).release();
          isRead = true;
        } catch {
          // A consumer tries again.
        }
      });
    }
    await cluster.runFor(1_000);
  }
  assert.ok(isRead);
});
