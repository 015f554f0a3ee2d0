import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogId } from '../../src/log/index.ts';
import { firstSeed } from '../support/seeds.ts';
import { batchOf, type ClusterOptions, NONE, ORDERS, TestCluster } from './support/cluster.ts';

const TAIL_BYTES = 1 << 18;
const VALUE = 'x'.repeat(10_000);
const BUSY = Array.from({ length: 8 }, (_, at) => ({ ...ORDERS, partition: at + 1 }));
const HUNG = Number.POSITIVE_INFINITY;

/** Node 1 leads `ORDERS` and `BUSY`. */
async function start(options: Partial<ClusterOptions> = {}): Promise<TestCluster> {
  const partitions = [ORDERS, ...BUSY];
  const cluster = new TestCluster(firstSeed(), { nodes: [1, 2, 3], partitions, tailBytesMax: TAIL_BYTES, ...options });
  await cluster.until(() => partitions.every((id) => cluster.leader(id) === 1));
  await cluster.runFor(500);
  return cluster;
}

function propose(cluster: TestCluster, id: LogId, node = 1): void {
  const options = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 12 } as const;
  cluster.world.machine(node).run(() => void cluster.partition(node, id)!.append(batchOf([VALUE]), options));
}

/** Writes six times the memory of a node. */
async function writeMuch(cluster: TestCluster): Promise<void> {
  for (let round = 0; round < 20; round++) {
    for (const id of BUSY) propose(cluster, id);
    await cluster.runFor(50);
  }
}

const logsOf = (cluster: TestCluster, node: number) => cluster.nodes.get(node)!.logs;

function hasAll(cluster: TestCluster, id: LogId): boolean {
  return cluster.log(3, id).durableIndex === cluster.log(cluster.leader(id) ?? 1, id).lastIndex;
}

/** Returns the most that node 3 has held meanwhile. */
async function catchUp(cluster: TestCluster, ids: readonly LogId[] = BUSY): Promise<number> {
  let heldBytes = 0;
  await cluster.until(() => {
    heldBytes = Math.max(heldBytes, logsOf(cluster, 3).metrics.unflushedBytes);
    return ids.every((id) => hasAll(cluster, id));
  }, 120_000);
  return heldBytes;
}

async function lead(cluster: TestCluster, node: number): Promise<void> {
  const leader = cluster.leader()!;
  const { group } = cluster.nodes.get(leader)!.replicas.get(ORDERS.topic, 0)!;
  cluster.world.machine(leader).run(() => group.transferTo(node));
  await cluster.until(() => cluster.leader() === node);
  await cluster.runFor(500);
}

test('a follower that is far behind stays within its memory, and gets live entries first', async () => {
  const cluster = await start();
  const reconnect = cluster.isolate(3);
  await writeMuch(cluster);
  await writeMuch(cluster);
  cluster.world.slowDisk(3, 10_000);
  reconnect();
  await cluster.until(() => cluster.log(3, BUSY[0]).logEndOffset > 5);
  propose(cluster, ORDERS);
  await cluster.runFor(20);
  assert.equal(cluster.log(3).logEndOffset, 1);
  assert.ok(!BUSY.some((id) => hasAll(cluster, id)));
  const heldBytes = await catchUp(cluster);
  assert.ok(heldBytes < 1.25 * TAIL_BYTES, `${heldBytes} bytes`);
});

for (const writeCaching of [undefined, { flushMs: 100, flushBytes: 1 << 20, flushRecords: 1_000 }]) {
  test(`a follower whose disk hangs holds few ${writeCaching ? 'cached ' : ''}entries, and catches up after broken connections`, async () => {
    const cluster = await start({ settings: { writeCaching } });
    await writeMuch(cluster);
    cluster.world.slowDisk(3, HUNG);
    await writeMuch(cluster);
    for (let count = 0; count < 2; count++) {
      const reconnect = cluster.isolate(3);
      await cluster.runFor(4_500);
      reconnect();
      await cluster.runFor(2_000);
    }
    const { unflushedBytes } = logsOf(cluster, 3).metrics;
    assert.ok(unflushedBytes < 1.5 * TAIL_BYTES, `${unflushedBytes} bytes`);
    cluster.world.slowDisk(3, 0);
    await catchUp(cluster);
  });
}

test('the entries of a deleted partition give their budget back', async () => {
  const cluster = await start();
  cluster.world.slowDisk(3, HUNG);
  await writeMuch(cluster);
  for (const [node, { replicas }] of cluster.nodes) {
    for (const id of BUSY) cluster.world.machine(node).run(() => void replicas.delete(id));
  }
  await cluster.append([VALUE]);
  cluster.world.slowDisk(3, 0);
  await catchUp(cluster, [ORDERS]);
});

test('entries that are larger than the whole memory are replicated, live and from disk', async () => {
  const cluster = await start({ walBytesMax: 16 << 20 });
  const reconnect = cluster.isolate(3);
  for (let count = 0; count < 4; count++) assert.equal((await cluster.append([VALUE.repeat(60)])).errorCode, NONE);
  await cluster.runFor(5_000);
  reconnect();
  await catchUp(cluster, [ORDERS]);
});

test('a new leader commits although the uncommitted entries fill the memory of its followers', async () => {
  const cluster = await start({ nodes: [1, 2, 3, 4, 5], walBytesMax: 16 << 20 });
  for (const node of [3, 4, 5]) cluster.kill(node);
  for (let count = 0; count < 80; count++) propose(cluster, ORDERS);
  await cluster.until(() => cluster.log(2).logEndOffset === 80);
  cluster.kill(1);
  for (const node of [3, 4]) cluster.restart(node);
  await cluster.until(() => cluster.log(2).highWatermark === 80, 30_000);
});

test('producers keep a share of a full memory, and stop waiting when the leadership moves', async () => {
  const cluster = await start();
  await lead(cluster, 3);
  cluster.world.slowDisk(3, HUNG);
  await cluster.runFor(5);
  const options = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 12 } as const;
  cluster.world.machine(1).run(() => void cluster.partition(1, BUSY[0])!.append(batchOf([VALUE.repeat(30)]), options));
  const logs = logsOf(cluster, 3);
  await cluster.until(() => logs.metrics.unflushedBytes > TAIL_BYTES);
  let accepted = 0;
  for (; logs.waitForRoom() === undefined && accepted < 50; accepted++) {
    assert.equal((await cluster.append([VALUE])).errorCode, NONE);
  }
  assert.equal(accepted, Math.ceil(TAIL_BYTES / 4 / VALUE.length));
  let hasRoom = false;
  void logs.waitForRoom()!.then(() => {
    hasRoom = true;
  });
  await cluster.until(() => cluster.leader() !== 3);
  await cluster.until(() => hasRoom, 500);
});
