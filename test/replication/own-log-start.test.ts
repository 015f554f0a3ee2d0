import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UnifiedLog } from '../../src/log/unified-log.ts';
import { buildBatch } from '../../src/protocol/index.ts';
import { NONE, ORDERS, on, SETTINGS, TestCluster } from './support/cluster.ts';

const BOTH_POLICIES = {
  cleanupCompact: true,
  cleanupDelete: true,
  minCleanableDirtyRatio: 2,
  retentionMs: -1,
  segmentBytesMax: 25_000,
  fileDeleteDelayMs: 0,
};

async function put(cluster: TestCluster, key: string): Promise<void> {
  const batch = buildBatch([{ key: Buffer.from(key), value: Buffer.alloc(20_000), timestamp: -1 }], {});
  const options = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 12 } as const;
  assert.equal((await on(cluster, 1, () => cluster.partition(1)!.append(batch, options))).errorCode, NONE);
}

for (const [when, hasStore, commitsLogStart, cleanupCompact] of [
  ['without an object store', false, true, true],
  ['with an object store', true, true, true],
  ['although the topic is no longer compacted', true, true, false],
  ['below feature level 8', true, false, true],
] as const) {
  test(`the retention of a full follower stays its own after a restart, ${when}`, async (t) => {
    t.mock.getter(UnifiedLog.prototype, 'hasStore', () => hasStore);
    // The settings with which a node starts.
    const settings = { ...BOTH_POLICIES, cleanupCompact };
    const options = { nodes: [1, 2, 3], settings, commitsLogStart: () => commitsLogStart, tailBytesMax: 1 << 17 };
    const cluster = new TestCluster(3, options);
    await cluster.until(() => cluster.leader() === 1);
    for (let at = 0; at < 10; at++) await put(cluster, `key ${at}`);
    await cluster.runFor(1_000);

    const disk = cluster.world.disk(3);
    disk.capacityBytes = disk.usedBytes;
    for (let at = 0; cluster.metrics(3).storageFailures === 0; at++) {
      assert.ok(at < 400, 'the disk never was full');
      await put(cluster, `more ${at}`);
    }
    // Only this replica is above the limit, as when the others have compacted theirs.
    const { replicas, logs } = cluster.nodes.get(3)!;
    replicas.updateSettings(ORDERS.topic, { ...SETTINGS, ...BOTH_POLICIES, retentionBytes: 50_000 });
    await on(cluster, 3, () => logs.runPeriodicTasks());
    await cluster.runFor(2_000);
    const othersStarts = (): number[] => [1, 2].map((node) => cluster.log(node).logStartOffset);
    assert.ok(cluster.log(3).logStartOffset > 0);
    assert.deepEqual(othersStarts(), [0, 0]);

    cluster.kill(3);
    disk.capacityBytes = Number.POSITIVE_INFINITY;
    cluster.restart(3);
    await cluster.runFor(10_000);
    assert.deepEqual(othersStarts(), [0, 0]);
  });
}
