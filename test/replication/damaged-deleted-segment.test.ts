import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NONE, TestCluster } from './support/cluster.ts';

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
