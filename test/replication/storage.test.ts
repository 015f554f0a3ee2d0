import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogError } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import type { AppendResult } from '../../src/replication/index.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { batchOf, NONE, ORDERS, SETTINGS, TestCluster } from './support/cluster.ts';

const LARGE = 'z'.repeat(20_000);

function fill(cluster: TestCluster, node: number): void {
  cluster.world.disk(node).capacityBytes = 0;
}

function empty(cluster: TestCluster, node: number): void {
  cluster.world.disk(node).capacityBytes = Number.POSITIVE_INFINITY;
}

/** Appends until the write-ahead log needs space that the disk does not have. */
async function appendUntil(cluster: TestCluster, node: number, isDone: (errorCode: number) => boolean): Promise<void> {
  for (let at = 0; at < 400; at++) {
    const { errorCode } = await cluster.append([`${at}-${LARGE}`], { node, timeoutMs: 1_000 });
    if (isDone(errorCode)) return;
  }
  assert.fail('the disk never was full');
}

test('a leader with a full disk steps down, and catches up when there is space again', async () => {
  const cluster = new TestCluster(31, { nodes: [1, 2, 3], tailBytesMax: 1 << 20 });
  await cluster.until(() => cluster.leader() === 1);
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
  fill(cluster, 1);
  await appendUntil(cluster, 1, (errorCode) => errorCode !== NONE);
  await cluster.until(() => ![undefined, 1].includes(cluster.leader()), 10_000, 'another leader');
  assert.equal((await cluster.append(['b'])).errorCode, NONE);
  empty(cluster, 1);
  const end = cluster.partition(cluster.leader()!)!;
  await cluster.until(
    () => cluster.partition(1)!.status.highWatermark === end.status.highWatermark,
    20_000,
    'node 1 to follow',
  );
  await cluster.until(() => end.status.isr.length === 3, 20_000, 'all in sync');
  const values = await cluster.values(1);
  assert.deepEqual(values, await cluster.values(cluster.leader()!));
});

test('a follower with a full disk does not delay the others, and catches up later', async () => {
  const cluster = new TestCluster(32, { nodes: [1, 2, 3], tailBytesMax: 1 << 20 });
  await cluster.until(() => cluster.leader() === 1);
  fill(cluster, 3);
  for (let at = 0; at < 150; at++) assert.equal((await cluster.append([`${at}-${LARGE}`])).errorCode, NONE);
  assert.equal(cluster.leader(), 1);
  empty(cluster, 3);
  await cluster.until(() => cluster.partition(3)!.status.highWatermark === 150, 20_000, 'the follower');
  assert.deepEqual(await cluster.values(3), await cluster.values(1));
});

test('a full disk during the installation of a snapshot leaves Raft node and log consistent', async () => {
  const settings = { segmentBytesMax: 20_000, indexIntervalBytes: 512, fileDeleteDelayMs: 0 };
  const cluster = new TestCluster(8, { nodes: [1, 2, 3], replicas: [1, 2], settings, tailBytesMax: 1 << 16 });
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 0; at < 120; at++) {
    assert.equal((await cluster.append([`${at}-${'y'.repeat(1_000)}`])).errorCode, NONE);
  }
  cluster.world.machine(1).run(() => void cluster.partition(1)!.deleteRecordsBefore(60));
  await cluster.until(() => cluster.partition(2)!.status.logStartOffset === 60);
  for (const node of [1, 2]) void cluster.nodes.get(node)!.logs.runPeriodicTasks();
  await cluster.until(() => cluster.log(1).firstIndex > 10, 10_000, 'segments to go');
  cluster.setTarget([1, 2, 3]);
  cluster.join(3);
  await cluster.until(() => cluster.partition(3) !== undefined);

  const machine = cluster.world.machine(3);
  const { log, group } = cluster.partition(3) as RaftPartition;
  const installSnapshot = log.installSnapshot.bind(log);
  let isInstalled = false;
  log.installSnapshot = async (manifest) => {
    const install = await installSnapshot(manifest);
    const finish = install.finish.bind(install);
    install.finish = async (hardState) => {
      await new Promise<void>((resolve) => machine.after(1_000, resolve));
      (log as UnifiedLog).entryLog.onItemsFailed([], new LogError('disk-full', 'no space left'));
      await new Promise<void>((resolve) => machine.after(1_500_000, resolve));
      await finish(hardState);
      isInstalled = true;
    };
    return install;
  };
  await cluster.until(() => isInstalled, 10_000, 'the snapshot');
  assert.ok(group.failure !== undefined || group.lastIndex === log.lastIndex);
  await cluster.until(() => cluster.partition(3)!.status.replicas.length === 3, 10_000, 'it to vote');
  assert.equal(cluster.partition(3)!.status.highWatermark, 120);
});

test('a single node with a full disk refuses records until there is space again', async () => {
  const cluster = new TestCluster(33, { nodes: [1], tailBytesMax: 1 << 20 });
  await cluster.until(() => cluster.leader() === 1);
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
  fill(cluster, 1);
  await appendUntil(cluster, 1, (errorCode) => errorCode === ErrorCode.KAFKA_STORAGE_ERROR);
  assert.equal((await cluster.append(['no'], { node: 1 })).errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
  empty(cluster, 1);
  await cluster.until(() => cluster.leader() === 1, 5_000, 'the leader');
  assert.equal((await cluster.append(['b'])).errorCode, NONE);
  const values = await cluster.values(1);
  assert.equal(values[0], 'a');
  assert.equal(values.at(-1), 'b');
  assert.ok(!values.includes('no'));
});

test('with wal.sync.enable=false, the leader sends a replica again what it lost in a power failure', async () => {
  for (const seed of [1, 3, 4]) {
    const cluster = new TestCluster(seed, { nodes: [1, 2, 3], sync: false });
    await cluster.until(() => cluster.leader() === 1);
    const { leaderEpoch } = cluster.partition(1)!.status;
    const values = Array.from({ length: 10 }, (_, at) => `${at}`);
    for (const value of values) assert.equal((await cluster.append([value])).errorCode, NONE);
    cluster.crash(3);
    await cluster.runFor(50);
    cluster.restart(3);
    await cluster.until(
      () => cluster.partition(3)?.status.highWatermark === values.length,
      5_000,
      'it to have all again',
    );
    assert.deepEqual(await cluster.values(3), values);
    assert.equal(cluster.partition(1)!.status.leaderEpoch, leaderEpoch);
  }
});

const RESTORED = { ...ORDERS, topic: 'restored', topicId: 'AAAAAAAAAAAAAAAAAAAAAw' };

test('a sole replica that continues another log leads with a later epoch, although its first write failed', async () => {
  const cluster = new TestCluster(1, { nodes: [1] });
  await cluster.until(() => cluster.leader() === 1);
  await cluster.runFor(1_000);
  const disk = cluster.world.disk(1);
  disk.refusesWrites = true;
  const epochs = [[7, 50] as const];
  const firstHead = { startOffset: 50, endOffset: 50, sizeBytes: 0, manifest: '', epochs, beginAt: 50 };
  const { replicas } = cluster.nodes.get(1)!;
  const open = (): void => {
    cluster.world.machine(1).run(() => {
      void replicas.open(RESTORED, SETTINGS, [1], [1], { firstHead }).catch(() => undefined);
    });
  };
  open();
  await cluster.runFor(500);
  disk.refusesWrites = false;
  // As the cluster does if opening fails.
  open();
  await cluster.until(() => cluster.leader(RESTORED) === 1, 5_000, 'a leader');
  await cluster.runFor(1_000);
  assert.ok(cluster.partition(1, RESTORED)!.status.leaderEpoch > 7);
});

test('a record that is acknowledged from memory with acks=1 stays, if an earlier write fails in the same turn', async () => {
  const writeCaching = { flushMs: 200, flushBytes: 1 << 20, flushRecords: 1_000 };
  const cluster = new TestCluster(5, { nodes: [1], settings: { writeCaching }, walBytesMax: 8 << 16 });
  await cluster.until(() => cluster.leader() === 1);
  await cluster.runFor(1_000);
  for (const value of ['a', 'b']) assert.equal((await cluster.append([value])).errorCode, NONE);

  // A request is read just before the failure is reported.
  const { entryLog } = cluster.log(1) as UnifiedLog;
  const onItemsFailed = entryLog.onItemsFailed.bind(entryLog);
  let late: Promise<AppendResult> | undefined;
  entryLog.onItemsFailed = (items, error) => {
    const options = { acks: 1, origin: 'client', timeoutMs: 1_000, apiVersion: 12 } as const;
    late ??= cluster.partition(1)!.append(batchOf(['late']), options);
    onItemsFailed(items, error);
  };
  const disk = cluster.world.disk(1);
  disk.capacityBytes = disk.usedBytes;
  for (let at = 0; late === undefined; at++) {
    assert.ok(at < 400, 'the disk never was full');
    await cluster.append(['x'.repeat(20_000)]);
  }
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  await cluster.runFor(3_000);

  const isAcknowledged = (await late).errorCode === NONE;
  assert.ok(!isAcknowledged || (await cluster.values(1)).includes('late'), 'an acknowledged record is gone');
});

test('a replica that is reopened at once does not acknowledge entries that are still being written', async () => {
  const cluster = new TestCluster(7, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() !== undefined);
  assert.equal((await cluster.append(['first'])).errorCode, NONE);
  await cluster.runFor(1_000);
  const leader = cluster.leader()!;
  const [follower, third] = [1, 2, 3].filter((id) => id !== leader) as [number, number];
  cluster.kill(third);
  cluster.world.slowDisk(follower, 500_000);
  const log = cluster.log(follower);
  let durableWhenAcknowledged: number | undefined;
  const appending = cluster.append(['second']).then(() => {
    durableWhenAcknowledged ??= log.durableIndex;
  });
  await cluster.runFor(5);
  const { lastIndex } = log;
  assert.ok(log.durableIndex < lastIndex, 'the write is under way');
  cluster.world.machine(follower).run(() => {
    const { replicas } = cluster.nodes.get(follower)!;
    replicas.retire(ORDERS);
    void replicas.open(ORDERS, SETTINGS, [1, 2, 3], []);
  });
  await appending;
  assert.equal(durableWhenAcknowledged, lastIndex);
});
