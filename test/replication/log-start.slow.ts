import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildBatch } from '../../src/protocol/index.ts';
import { type ClusterOptions, NONE, ORDERS, on, SETTINGS, TestCluster } from './support/cluster.ts';

const NODES = [1, 2, 3];
const KEPT = { retentionMs: -1, segmentBytesMax: 25_000, fileDeleteDelayMs: 0 };
const LARGE = 'z'.repeat(20_000);

/** A cluster with ten records of a segment each, led by node 1. */
async function filled(options: Partial<ClusterOptions> = {}): Promise<TestCluster> {
  const all = { nodes: NODES, settings: KEPT, commitsLogStart: () => true, tailBytesMax: 1 << 17, ...options };
  const cluster = new TestCluster(3, all);
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 0; at < 10; at++) assert.equal((await cluster.append([LARGE])).errorCode, NONE);
  await cluster.runFor(1_000);
  return cluster;
}

/** Runs retention on one node, with a limit that only this node knows. */
async function retain(cluster: TestCluster, node: number, retentionBytes = 50_000): Promise<void> {
  const { replicas, logs } = cluster.nodes.get(node)!;
  replicas.updateSettings(ORDERS.topic, { ...SETTINGS, ...KEPT, retentionBytes });
  await on(cluster, node, () => logs.runPeriodicTasks());
  await cluster.runFor(2_000);
}

function deleteBefore(cluster: TestCluster, offset: number): Promise<number> {
  return on(cluster, 1, () => cluster.partition(1)!.deleteRecordsBefore(offset));
}

function starts(cluster: TestCluster): number[] {
  return [...cluster.nodes.keys()].sort().map((node) => cluster.log(node).logStartOffset);
}

function hasFirstFile(cluster: TestCluster, node: number): boolean {
  return cluster.world
    .disk(node)
    .paths()
    .includes(`orders-0/${'0'.repeat(20)}.log`);
}

/** Appends until the disks of `nodes` refuse writes. */
async function fillDisks(cluster: TestCluster, nodes: readonly number[]): Promise<void> {
  for (const node of nodes) cluster.world.disk(node).capacityBytes = cluster.world.disk(node).usedBytes;
  for (let at = 0; nodes.some((node) => cluster.metrics(node).storageFailures === 0); at++) {
    assert.ok(at < 400, 'the disk never was full');
    if (cluster.leader() === undefined) await cluster.runFor(100);
    else await cluster.append([LARGE], { timeoutMs: 200 });
  }
}

test('only the retention of the leader counts, and all replicas remove the files', async () => {
  const cluster = await filled();
  await retain(cluster, 2, 0);
  assert.deepEqual(starts(cluster), [0, 0, 0]);
  await retain(cluster, 1);
  assert.deepEqual(starts(cluster), [7, 7, 7]);
  for (const node of NODES) assert.equal(hasFirstFile(cluster, node), false);
  const { lastIndex } = cluster.log(1);
  await retain(cluster, 1);
  assert.equal(cluster.log(1).lastIndex, lastIndex, 'an idle partition gets no further entries');
  assert.equal(cluster.nodes.get(1)!.replicas.activeGroups, 0);
  for (const node of NODES) cluster.crash(node);
  cluster.restart(3);
  await cluster.until(() => cluster.nodes.get(3)?.isReady === true);
  assert.deepEqual(starts(cluster), [7]);
});

test('a follower removes its open segment when the leader has deleted all of it', async () => {
  const cluster = await filled({ settings: { ...KEPT, segmentBytesMax: 1 << 20 } });
  await deleteBefore(cluster, 10);
  await cluster.runFor(2_000);
  for (const node of NODES) assert.equal(hasFirstFile(cluster, node), false);
});

test('a leader that is cut off deletes nothing', async () => {
  const cluster = await filled();
  const reconnect = cluster.isolate(1);
  await retain(cluster, 1);
  await cluster.runFor(5_000);
  reconnect();
  await cluster.runFor(5_000);
  assert.deepEqual(starts(cluster), [0, 0, 0]);
});

test('DeleteRecords fails if its leader is deposed first', async () => {
  const cluster = await filled({ replication: { electionTimeoutMs: 500, heartbeatIntervalMs: 50 } });
  cluster.isolate(1);
  await assert.rejects(deleteBefore(cluster, 5), { reason: 'busy' });
  assert.deepEqual(starts(cluster), [0, 0, 0]);
});

test('the log start holds from its commit on, and reaches a replica with a snapshot', async () => {
  const cluster = await filled();
  cluster.kill(3);
  const record = buildBatch([{ value: Buffer.from('a') }, { value: Buffer.from('b') }], {});
  const options = { acks: -1, origin: 'client', timeoutMs: 1_000, apiVersion: 12 } as const;
  for (let at = 0; at < 10; at++) await cluster.append([LARGE]);
  await on(cluster, 1, () => cluster.partition(1)!.append(record, options));
  await on(cluster, 1, async () => {
    assert.equal(await cluster.partition(1)!.deleteRecordsBefore(21), 21);
    assert.throws(() => cluster.partition(1)!.read(20, 100, true, false), { reason: 'offset-out-of-range' });
  });
  await cluster.runFor(2_000);
  cluster.restart(3);
  await cluster.until(() => cluster.nodes.get(3)?.isReady === true && cluster.log(3).committedStart?.offset === 21);
  // The leader counts the snapshot when the follower's report arrives.
  await cluster.runFor(500);
  assert.equal(cluster.metrics(1).snapshotsSent, 1);
});

test('beside older releases no entry is written; it follows when the level has risen', async () => {
  let isRaised = false;
  const cluster = await filled({ commitsLogStart: () => isRaised });
  const { lastIndex } = cluster.log(1);
  await deleteBefore(cluster, 2);
  await retain(cluster, 2);
  assert.deepEqual([starts(cluster), cluster.log(1).lastIndex], [[2, 7, 2], lastIndex]);
  isRaised = true;
  await cluster.runFor(5_000);
  assert.deepEqual([cluster.log(3).committedStart?.offset, cluster.log(1).lastIndex], [2, lastIndex + 1]);
});

for (const [name, nodes, full] of [
  ['a single node', [1], [1]],
  ['the leader', NODES, [1]],
  ['a follower', NODES, [3]],
  ['both followers', NODES, [2, 3]],
] as const) {
  test(`retention frees the full disk of ${name}`, async () => {
    const cluster = await filled({ nodes });
    await fillDisks(cluster, full);
    for (const node of full) await retain(cluster, node);
    for (const node of full) assert.equal(hasFirstFile(cluster, node), false);
  });
}

test('retention frees the disks when all are full', async () => {
  const cluster = await filled();
  for (const node of NODES) cluster.world.disk(node).capacityBytes = cluster.world.disk(node).usedBytes;
  for (let at = 0; cluster.leader() !== undefined && at < 400; at++) await cluster.append([LARGE], { timeoutMs: 200 });
  for (const node of NODES) await retain(cluster, node);
  for (const node of NODES) assert.equal(hasFirstFile(cluster, node), false);
});

test('DeleteRecords frees a follower that has no room for the entry', async () => {
  const cluster = await filled();
  await fillDisks(cluster, [3]);
  for (let at = 0; at < 30; at++) await cluster.append([LARGE]);
  await deleteBefore(cluster, 5);
  await cluster.until(() => !hasFirstFile(cluster, 3), 10_000, 'the file to go');
});

test('DeleteRecords frees a single node that has no room for the entry', async () => {
  const cluster = await filled({ nodes: [1] });
  await fillDisks(cluster, [1]);
  assert.equal(await deleteBefore(cluster, 5), 5);
  await cluster.until(() => !hasFirstFile(cluster, 1), 10_000, 'the file to go');
});

test('DeleteRecords by calls fails until a majority has applied it', async () => {
  const cluster = await filled({ commitsLogStart: () => false, replication: { electionTimeoutMs: 20_000 } });
  const reconnect = cluster.isolate(1);
  await assert.rejects(deleteBefore(cluster, 5), { reason: 'busy', message: /has not reached a majority/ });
  reconnect();
  await cluster.runFor(2_000);
  assert.equal(await deleteBefore(cluster, 5), 5);
  assert.deepEqual(starts(cluster), [5, 5, 5]);
});
