import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildBatch, Compression } from '../../src/protocol/index.ts';
import { CACHED_OFFSETS_MAX } from '../../src/replication/append/offset-ceiling.ts';
import { RaftGroup } from '../../src/replication/group/raft-group.ts';
import { type ClusterOptions, NONE, TestCluster } from './support/cluster.ts';

const NODES = [1, 2, 3];
const LIMITS = { flushMs: 200, flushBytes: 1 << 20, flushRecords: 1_000 };

/** A group led by node 1 that has stored "a" and "b", and from then on acknowledges from memory. */
async function caching(nodes = NODES, options: Partial<ClusterOptions> = {}, limits = {}): Promise<TestCluster> {
  const settings = { writeCaching: { ...LIMITS, ...limits }, ...options.settings };
  const cluster = new TestCluster(5, { nodes, ...options, settings });
  await cluster.until(() => cluster.leader() === 1);
  await cluster.runFor(1_000);
  await write(cluster, 'a', 'b');
  return cluster;
}

async function write(cluster: TestCluster, ...values: string[]): Promise<void> {
  for (const value of values) assert.equal((await cluster.append([value])).errorCode, NONE);
}

function unwritten(cluster: TestCluster, node: number): number {
  return cluster.log(node).lastIndex - cluster.log(node).durableIndex;
}

/** `skipped`: the number of offsets without a record. */
async function valuesAfterRecovery(cluster: TestCluster, nodes = NODES, skipped = 0): Promise<string[]> {
  await cluster.until(() => cluster.leader() !== undefined, 30_000, 'a leader');
  await write(cluster, 'last');
  await cluster.runFor(1_000);
  const values = await cluster.values(cluster.leader()!);
  for (const node of nodes) assert.deepEqual(await cluster.values(node), values);
  assert.equal(cluster.log(cluster.leader()!).logEndOffset, values.length + skipped);
  return values;
}

test('records are acknowledged and read before any replica has written them, and synced within flush.ms', async () => {
  const cluster = await caching(NODES, { settings: { minInsyncReplicas: 3 } });
  await write(cluster, 'c');
  assert.deepEqual(await cluster.values(1), ['a', 'b', 'c']);
  for (const node of NODES) assert.equal(unwritten(cluster, node), 2);
  await cluster.runFor(LIMITS.flushMs);
  for (const node of NODES) assert.equal(unwritten(cluster, node), 0);
  assert.equal(cluster.log(1).committedOffset, 3);
});

for (const [name, limits] of Object.entries({ bytes: { flushBytes: 200 }, messages: { flushRecords: 3 } })) {
  test(`flush.${name} ends the wait`, async () => {
    const cluster = await caching([1], {}, limits);
    await write(cluster, 'c');
    assert.equal(unwritten(cluster, 1), 2);
    await write(cluster, 'd');
    await cluster.runFor(20);
    assert.equal(unwritten(cluster, 1), 0);
  });
}

for (const [name, nodes, hung] of [
  ['the only disk', [1], [1]],
  ["the followers' disks", NODES, [2, 3]],
  ['all disks', NODES, NODES],
] as const) {
  test(`acknowledgements stop a second after flush.ms while writes to ${name} hang, and then resume`, async () => {
    const cluster = await caching([...nodes]);
    await cluster.runFor(LIMITS.flushMs + 10);
    for (const node of hung) cluster.world.slowDisk(node, 3_000_000);
    let acknowledgedMs = 0;
    for (; (await cluster.append(['c'], { timeoutMs: 100 })).errorCode === NONE; acknowledgedMs += 100) {
      assert.ok(acknowledgedMs <= LIMITS.flushMs + 1_000);
      await cluster.runFor(100);
    }
    assert.ok(acknowledgedMs >= 1_000, 'a sync that is a little late delays no producer');
    for (const node of hung) cluster.world.slowDisk(node, 0);
    await write(cluster, 'd', 'e', 'f');
    assert.ok(unwritten(cluster, 1) > 0, 'records are cached again');
  });
}

test('caching goes on while the disk of one follower hangs', async () => {
  const cluster = await caching();
  cluster.world.slowDisk(3, Number.POSITIVE_INFINITY);
  for (let count = 0; count < 30; count++) {
    await write(cluster, 'c');
    assert.ok(unwritten(cluster, 1) > 0);
    await cluster.runFor(100);
  }
});

test("a coordinator's batch is synced before its acknowledgement, with all before it", async () => {
  const cluster = await caching();
  const batch = buildBatch([{ value: Buffer.from('offset'), timestamp: -1 }], {});
  const options = { acks: -1, origin: 'coordinator', timeoutMs: 1_000, apiVersion: -1 } as const;
  let committedOffset: number | undefined;
  void cluster
    .partition(1)!
    .append(batch, options)
    .then(() => {
      committedOffset = cluster.log(1).committedOffset;
    });
  assert.ok((await cluster.until(() => committedOffset !== undefined)) < 50);
  assert.equal(committedOffset, 3);
});

test('a follower that lost its cached records elects no leader that lacks them', async () => {
  const cluster = await caching();
  const reconnect = cluster.isolate(3);
  await write(cluster, 'c');
  assert.equal(unwritten(cluster, 2), 2);
  const rejoin = cluster.isolate(1);
  reconnect();
  cluster.crash(2);
  cluster.restart(2);
  await cluster.runFor(30_000);
  assert.equal(cluster.leader(), undefined);
  rejoin();
  assert.deepEqual(await valuesAfterRecovery(cluster), ['a', 'b', 'c', 'last']);
});

test('the crash of the leader loses nothing', async () => {
  const cluster = await caching();
  cluster.crash(1);
  assert.deepEqual(await valuesAfterRecovery(cluster, [2, 3]), ['a', 'b', 'last']);
});

test('while a replica is missing, records are synced, so that a second crash loses nothing', async () => {
  const cluster = await caching();
  cluster.kill(3);
  for (let at = 0; at < 10; at++) {
    await cluster.runFor(50);
    await write(cluster, `${at}`);
  }
  cluster.crash(1);
  cluster.restart(1);
  assert.equal((await valuesAfterRecovery(cluster, [1, 2])).length, 13);
});

test('a follower that crashed earlier elects the other one when the leader is lost', async () => {
  const cluster = await caching();
  const termOf = () => cluster.partition(1)!.status.leaderEpoch;
  const term = termOf();
  cluster.crash(3);
  await cluster.runFor(20_000);
  assert.deepEqual([cluster.leader(), termOf()], [1, term + 1]);
  cluster.crash(1);
  cluster.restart(3);
  assert.deepEqual(await valuesAfterRecovery(cluster, [2, 3]), ['a', 'b', 'last']);
});

test('the term stays if the follower was idle before it crashed', async () => {
  const cluster = await caching();
  const { leaderEpoch } = cluster.partition(1)!.status;
  await cluster.runFor(2_000);
  cluster.kill(3);
  await cluster.runFor(100);
  await write(cluster, 'c');
  await cluster.runFor(20_000);
  assert.equal(cluster.partition(1)!.status.leaderEpoch, leaderEpoch);
});

test('the term stays if the follower only restarts', async () => {
  const cluster = await caching();
  const { leaderEpoch } = cluster.partition(1)!.status;
  cluster.kill(3);
  await cluster.runFor(1_200);
  cluster.restart(3);
  await cluster.runFor(20_000);
  assert.equal(cluster.partition(1)!.status.leaderEpoch, leaderEpoch);
});

test('a leader that has lost nothing is elected by a follower that has', async () => {
  const cluster = await caching();
  cluster.crash(2);
  cluster.crash(3);
  await cluster.runFor(5_000);
  cluster.restart(2);
  assert.deepEqual(await valuesAfterRecovery(cluster, [1, 2]), ['a', 'b', 'last']);
});

for (const returning of [NODES, [2, 3]]) {
  test(`after a power failure of all, ${returning.length} nodes continue with equal logs`, async () => {
    const cluster = await caching();
    for (const node of NODES) cluster.crash(node);
    for (const node of returning) cluster.restart(node);
    assert.deepEqual(await valuesAfterRecovery(cluster, returning, CACHED_OFFSETS_MAX), ['a', 'last']);
  });
}

test('a majority that crashes replaces records that the old leader has served, on that node too', async () => {
  const cluster = await caching();
  const rejoin = cluster.isolate(1);
  for (const node of [2, 3]) cluster.crash(node);
  for (const node of [2, 3]) cluster.restart(node);
  await cluster.until(() => (cluster.leader() ?? 1) !== 1, 30_000);
  assert.deepEqual(await cluster.values(1), ['a', 'b']);
  rejoin();
  assert.deepEqual(await valuesAfterRecovery(cluster, NODES, CACHED_OFFSETS_MAX), ['a', 'last']);
});

test('the only replica skips offsets after a crash, but not if it was idle or stopped in order', async () => {
  for (const end of ['crash', 'idle', 'stop']) {
    const cluster = await caching([1]);
    if (end === 'idle') await cluster.runFor(1_000);
    if (end === 'stop') cluster.nodes.get(1)!.replicas.close();
    await cluster.runFor(20);
    cluster.crash(1);
    cluster.restart(1);
    const values = await valuesAfterRecovery(cluster, [1], end === 'crash' ? CACHED_OFFSETS_MAX : 0);
    assert.deepEqual(values, end === 'crash' ? ['a', 'last'] : ['a', 'b', 'last']);
  }
});

for (const nodes of [[1], NODES]) {
  test(`offsets are skipped whenever ${nodes.length} nodes crash again during their start`, async () => {
    for (let upMs = 0; upMs < 40; upMs++) {
      const cluster = await caching(nodes);
      const restartAll = (): void => {
        for (const node of nodes) cluster.crash(node);
        for (const node of nodes) cluster.restart(node);
      };
      restartAll();
      await cluster.until(() => cluster.leader() !== undefined);
      await cluster.runFor(upMs / 4);
      restartAll();
      await cluster.until(() => cluster.leader() !== undefined, 30_000);
      assert.ok((await cluster.append(['last'])).baseOffset > CACHED_OFFSETS_MAX, `after ${upMs / 4} ms`);
    }
  });
}

test('a new leader has skipped the offsets before it can handle a fetch', async (t) => {
  const cluster = await caching();
  const { step } = RaftGroup.prototype;
  const ends: number[] = [];
  t.mock.method(RaftGroup.prototype, 'step', function (this: RaftGroup, ...given: Parameters<typeof step>) {
    step.apply(this, given);
    if (this.isLeader) ends.push(this.log.logEndOffset);
  });
  for (const node of NODES) cluster.crash(node);
  for (const node of NODES) cluster.restart(node);
  await cluster.until(() => ends.length > 0, 30_000);
  assert.equal(ends[0], CACHED_OFFSETS_MAX + 1);
});

test('a batch that reaches the ceiling is synced before its acknowledgement', async () => {
  const cluster = await caching([1], { tailBytesMax: 1 << 24 }, { flushRecords: 2 ** 30, flushBytes: 1 << 24 });
  const records = Array.from({ length: CACHED_OFFSETS_MAX / 4 }, () => ({ value: null, timestamp: -1 }));
  const batch = buildBatch(records, { compression: Compression.Zstd });
  const options = { acks: -1, origin: 'client', timeoutMs: 1_000, apiVersion: 12 } as const;
  const uncommitted: number[] = [];
  for (let at = 0; at < 4; at++) {
    void cluster
      .partition(1)!
      .append(Buffer.from(batch), options)
      .then(({ lastOffset }) => {
        uncommitted.push(lastOffset + 1 - cluster.log(1).committedOffset);
      });
    await cluster.until(() => uncommitted.length > at);
  }
  assert.deepEqual(uncommitted, [250_001, 500_001, 750_001, 0]);
});

test('nodes that were idle, or stopped in order, need not wait for a missing one', async () => {
  for (const isIdle of [true, false]) {
    const cluster = await caching();
    if (isIdle) await cluster.runFor(1_000);
    else for (const { replicas } of cluster.nodes.values()) replicas.close();
    await cluster.runFor(20);
    for (const node of NODES) cluster.crash(node);
    for (const node of [2, 3]) cluster.restart(node);
    await cluster.until(() => cluster.leader() !== undefined, 4_000);
    assert.deepEqual(await valuesAfterRecovery(cluster, [2, 3]), ['a', 'b', 'last']);
  }
});

test('a full disk delays the write of acknowledged records, but does not drop them', async () => {
  const cluster = await caching([1], { walBytesMax: 8 << 16 });
  const disk = cluster.world.disk(1);
  disk.capacityBytes = disk.usedBytes;
  const values = ['a', 'b', ...Array.from({ length: 10 }, (_, at) => `${at}`.repeat(20_000))];
  await write(cluster, ...values.slice(2));
  await cluster.until(() => cluster.metrics(1).storageFailures > 0, 2_000);
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  await cluster.runFor(3_000);
  cluster.crash(1);
  cluster.restart(1);
  assert.deepEqual(await valuesAfterRecovery(cluster, [1]), [...values, 'last']);
});

test('DeleteRecords up to the high watermark waits until the records are committed', async () => {
  const cluster = await caching();
  let start: number | undefined;
  void cluster
    .partition(1)!
    .deleteRecordsBefore(2)
    .then((offset) => {
      start = offset;
    });
  await cluster.until(() => start !== undefined);
  assert.equal(start, 2);
});

test('the batches of a busy partition are written once', async () => {
  const cluster = await caching([1], { tailBytesMax: 1 << 22 });
  const { metrics } = cluster.nodes.get(1)!.logs;
  const writeSome = async (): Promise<void> => {
    for (let at = 0; at < 100; at++) await write(cluster, 'x'.repeat(4_000));
    await cluster.runFor(LIMITS.flushMs);
  };
  await writeSome();
  const { walBytes } = metrics;
  await writeSome();
  assert.ok(metrics.walBytes - walBytes < 40_000, `${metrics.walBytes - walBytes} bytes went to the write-ahead log`);
});
