import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogError } from '../../src/log/index.ts';
import { NONE, ORDERS, SETTINGS, TestCluster } from './support/cluster.ts';

const SEGMENTS = { segmentBytesMax: 20_000, indexIntervalBytes: 512, fileDeleteDelayMs: 0 };
const VALUES = Array.from({ length: 240 }, (_, at) => `${at}-${'y'.repeat(1_000)}`);
const START = 40;

const metricsOf = (cluster: TestCluster) => cluster.nodes.get(4)!.replicas.metrics;
const keptFiles = (cluster: TestCluster): string[] =>
  cluster.world
    .disk(4)
    .paths()
    .filter((path) => /\.log\.\d+\.received$/.test(path));

/** Node 4 has fetched more than half of a snapshot from node 1. The other nodes have cut their segments elsewhere. */
async function halfCopied(): Promise<TestCluster> {
  const replication = { moveBytesPerSecondMax: 20_000 };
  const options = { nodes: [1, 2, 3, 4], replicas: [1, 2, 3], settings: SEGMENTS, tailBytesMax: 1 << 14, replication };
  const cluster = new TestCluster(8, options);
  await cluster.until(() => cluster.leader() === 1);
  for (const node of [2, 3]) {
    cluster.nodes.get(node)!.replicas.updateSettings('orders', { ...SETTINGS, ...SEGMENTS, segmentBytesMax: 29_000 });
  }
  for (const value of VALUES) assert.equal((await cluster.append([value])).errorCode, NONE);
  void cluster.partition(1)!.deleteRecordsBefore(START);
  await cluster.until(() => [1, 2, 3].every((node) => cluster.log(node).logStartOffset === START));
  for (const node of [1, 2, 3]) void cluster.nodes.get(node)!.logs.runPeriodicTasks();
  await cluster.until(() => [1, 2, 3].every((node) => cluster.log(node).firstIndex > 10));
  cluster.setTarget([1, 2, 3, 4]);
  cluster.join(4);
  await cluster.until(() => keptFiles(cluster).length >= 7, 30_000, 'half of the snapshot');
  return cluster;
}

async function assertCopied(cluster: TestCluster): Promise<void> {
  await cluster.until(() => cluster.partition(4)?.status.highWatermark === VALUES.length, 60_000, 'the copy');
  assert.deepEqual(await cluster.values(4), VALUES.slice(START));
  await cluster.runFor(1_000);
  assert.deepEqual(keptFiles(cluster), []);
}

const INTERRUPTIONS: Record<string, (cluster: TestCluster) => Promise<void>> = {
  'the leader has released its offer': async (cluster) => {
    const reconnect = cluster.isolate(4);
    await cluster.runFor(30_000);
    reconnect();
  },
  'a restart of the receiver': async (cluster) => {
    cluster.kill(4);
    const reconnect = cluster.isolate(4);
    cluster.restart(4);
    await cluster.until(() => cluster.nodes.get(4)?.isReady === true);
    void cluster.nodes.get(4)!.logs.runPeriodicTasks();
    await cluster.runFor(1_000);
    reconnect();
  },
  'a change to a leader with other segments': async (cluster) => cluster.kill(1),
};

for (const [name, interrupt] of Object.entries(INTERRUPTIONS)) {
  test(`a snapshot continues after ${name}`, async () => {
    const cluster = await halfCopied();
    await interrupt(cluster);
    await assertCopied(cluster);
    const { snapshotBytesReused } = metricsOf(cluster);
    assert.ok(snapshotBytesReused > 90_000, `${snapshotBytesReused} bytes were used again`);
  });
}

test("kept bytes that differ from the leader's are fetched again, and the others are not", async () => {
  const cluster = await halfCopied();
  cluster.kill(4);
  const [first, second, third] = keptFiles(cluster) as [string, string, string];
  const disk = cluster.world.disk(4);
  disk.rot(first, 5_000);
  // The length and the offset of a batch.
  disk.rot(second, 9);
  disk.rot(third, 2);
  cluster.restart(4);
  await assertCopied(cluster);
  assert.ok(metricsOf(cluster).snapshotBytesReused > 50_000);
});

test('a leader that ignores digests, as release 0.4 does, sends everything again', async () => {
  const cluster = await halfCopied();
  const { transport } = cluster.nodes.get(4)!;
  const call = transport.call.bind(transport);
  transport.call = (peer, method, payload, options) =>
    call(peer, method, Buffer.from(payload.toString().replace(/,"digest":"[^"]*"/, '')), options);
  cluster.kill(1);
  await assertCopied(cluster);
  assert.equal(metricsOf(cluster).snapshotBytesReused, 0);
});

test('the files of a snapshot that is not continued are removed after an hour', async () => {
  const cluster = await halfCopied();
  for (const node of [1, 2, 3]) cluster.kill(node);
  await cluster.runFor(1_800_000);
  assert.ok(keptFiles(cluster).length >= 7);
  await cluster.runFor(2_400_000);
  assert.deepEqual(keptFiles(cluster), []);
});

test('the files of an interrupted snapshot go with their log, also after a restart', async () => {
  const cluster = await halfCopied();
  for (const node of [1, 2, 3, 4]) cluster.kill(node);
  cluster.restart(4);
  await cluster.until(() => cluster.nodes.get(4)?.isReady === true);
  void cluster.nodes.get(4)!.replicas.delete(ORDERS);
  await cluster.until(() => keptFiles(cluster).length === 0);
});

// Without a reserve, as under a quota, only a failed write shows that the disk is full.
test('a snapshot that fills the disk leaves no files', async () => {
  const cluster = await halfCopied();
  const disk = cluster.world.disk(4);
  disk.capacityBytes = disk.usedBytes + 10_000;
  await cluster.until(() => keptFiles(cluster).length === 0, 30_000, 'the files to go');
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  await assertCopied(cluster);
});

test('the files of an interrupted snapshot go when another write finds no room', async () => {
  const cluster = await halfCopied();
  for (const node of [1, 2, 3]) cluster.kill(node);
  await cluster.runFor(30_000);
  const { logs } = cluster.nodes.get(4)!;
  logs.space.noteFull(new LogError('disk-full', 'over quota'));
  void logs.runPeriodicTasks();
  await cluster.until(() => keptFiles(cluster).length === 0, 1_000, 'the files to go');
});

test('two followers that fail in turns at a damaged segment get a new snapshot after its repair', async () => {
  const replication = { moveBytesPerSecondMax: 19_200 };
  const nodes = [1, 2, 3, 4, 5];
  const cluster = new TestCluster(8, {
    nodes,
    replicas: [1, 2, 3],
    settings: SEGMENTS,
    tailBytesMax: 1 << 14,
    replication,
  });
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 0; at < VALUES.length; at += 4) await cluster.append(VALUES.slice(at, at + 4));
  void cluster.partition(1)!.deleteRecordsBefore(START);
  await cluster.until(() => cluster.log(1).logStartOffset === START);
  void cluster.nodes.get(1)!.logs.runPeriodicTasks();
  await cluster.until(() => cluster.log(1).firstIndex > 5);
  const disk = cluster.world.disk(1);
  const segments = disk.paths().filter((path) => path.endsWith('.log'));
  disk.rot(segments.at(-3)!, 5_000);
  cluster.setTarget(nodes);
  for (const node of [4, 5]) cluster.join(node);
  await assertCopied(cluster);
  assert.equal(cluster.partition(5)!.status.highWatermark, VALUES.length);
});
