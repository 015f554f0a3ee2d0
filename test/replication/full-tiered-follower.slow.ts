import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RemoteHead } from '../../src/log/index.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { NONE, TestCluster } from './support/cluster.ts';

const LARGE = 'z'.repeat(20_000);
const TIERED = {
  remoteEnabled: true,
  retentionMs: -1,
  localRetentionMs: -1,
  localRetentionBytes: -1,
  segmentBytesMax: 100_000,
  fileDeleteDelayMs: 0,
};

async function on(cluster: TestCluster, node: number, action: () => Promise<unknown>): Promise<void> {
  let isDone = false;
  cluster.world.machine(node).run(async () => {
    await action();
    isDone = true;
  });
  await cluster.until(() => isDone);
}

test('a follower without room for a snapshot deletes the records before the start of its head', async () => {
  const options = { settings: TIERED, commitsLogStart: () => true, tailBytesMax: 1 << 17, reserveBytes: 1 << 20 };
  const cluster = new TestCluster(3, { nodes: [1, 2, 3], ...options });
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 0; at < 150; at++) await cluster.append([LARGE]);
  await cluster.runFor(2_000);
  const disk = cluster.world.disk(3);
  disk.capacityBytes = disk.usedBytes + (3 << 20);
  cluster.kill(3);
  for (let at = 0; at < 200; at++) assert.equal((await cluster.append([LARGE])).errorCode, NONE);
  const head: RemoteHead = { startOffset: 170, endOffset: 170, sizeBytes: 0, manifest: '', epochs: [] };
  await on(cluster, 1, () => (cluster.partition(1) as RaftPartition).proposeRemoteHead(head));
  await on(cluster, 1, () => cluster.nodes.get(1)!.logs.runPeriodicTasks());
  cluster.restart(3);
  const hasAll = (): boolean => cluster.nodes.get(3)?.isReady === true && cluster.log(3).logEndOffset === 350;
  await cluster.until(hasAll, 60_000, 'the follower to catch up');
  assert.equal(cluster.log(3).logStartOffset, 170);
});
