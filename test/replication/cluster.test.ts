import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '../../src/protocol/index.ts';
import { batchOf, NONE, SETTINGS, TestCluster } from './support/cluster.ts';

test('three nodes elect the preferred leader of a new partition at once, and replicate acknowledged records to all', async () => {
  const cluster = new TestCluster(1, { nodes: [1, 2, 3], replicas: [2, 1, 3] });
  const tookMs = await cluster.until(() => cluster.leader() !== undefined, 2_000, 'a leader');
  assert.equal(cluster.leader(), 2);
  assert.ok(tookMs < 500, `a leader after ${tookMs} ms`);
  for (const value of ['a', 'b', 'c']) assert.equal((await cluster.append([value])).errorCode, NONE);
  await cluster.until(
    () => [1, 2, 3].every((node) => cluster.partition(node)!.status.highWatermark === 3),
    200,
    'followers',
  );
  for (const node of [1, 2, 3]) assert.deepEqual(await cluster.values(node), ['a', 'b', 'c']);
  const { durations, quorumLosses } = cluster.metrics(2);
  assert.deepEqual([durations.commit?.count, durations.replication?.count], [3, 3], 'each append was timed');
  assert.equal(quorumLosses, 0);
  assert.equal((await cluster.append(['d'], { node: 1 })).errorCode, ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

test('a dead leader is replaced within a second, and no acknowledged record is lost', async () => {
  const cluster = new TestCluster(2, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 0; at < 20; at++) assert.equal((await cluster.append([`${at}`])).errorCode, NONE);
  cluster.kill(1);
  const tookMs = await cluster.until(() => cluster.leader() !== undefined, 5_000, 'a new leader');
  assert.ok(tookMs < 1_000, `a new leader after ${tookMs} ms`);
  for (let at = 20; at < 30; at++) assert.equal((await cluster.append([`${at}`])).errorCode, NONE);
  cluster.restart(1);
  await cluster.until(() => cluster.partition(1)?.status.highWatermark === 30, 5_000, 'the old leader to catch up');
  const expected = Array.from({ length: 30 }, (_, at) => `${at}`);
  for (const node of [1, 2, 3]) assert.deepEqual(await cluster.values(node), expected);
});

test('producers wait for a follower that falls behind the entries in memory, but not for long', async () => {
  const cluster = new TestCluster(3, { nodes: [1, 2, 3], tailBytesMax: 1 << 20 });
  await cluster.until(() => cluster.leader() === 1);
  const { logs } = cluster.nodes.get(1)!;
  const log = cluster.log(1);
  const peer = cluster.world.machine(3);
  const append = async (): Promise<void> => {
    assert.equal((await cluster.append(['x'.repeat(50_000)])).errorCode, NONE);
  };
  const fillMemory = async (): Promise<void> => {
    for (let at = 0; at < 50 && logs.waitForRoom() === undefined; at++) await append();
  };
  await append();
  const hasAll = (): boolean =>
    cluster
      .partition(1)!
      .followerState()
      .every(({ lagEntries }) => lagEntries === 0);
  await cluster.until(hasAll, 1_000, 'all to have it');

  peer.pause();
  await fillMemory();
  const { peerNextIndex } = log;
  assert.ok(peerNextIndex >= log.memoryFrom && log.lastIndex - peerNextIndex > 15, `from ${peerNextIndex} on`);
  peer.resume();
  await cluster.until(() => logs.waitForRoom() === undefined, 200, 'room');
  await cluster.until(() => log.peerNextIndex === 0, 1_000, 'the peer to catch up');

  peer.pause();
  await fillMemory();
  await cluster.until(() => logs.waitForRoom() === undefined, 250, 'room');
  for (let at = 0; at < 30; at++) {
    assert.equal(logs.waitForRoom(), undefined, 'a peer that was given up is not waited for');
    await append();
  }
  peer.resume();
  const { lastIndex } = log;
  await cluster.until(() => cluster.log(3).lastIndex === lastIndex, 10_000, 'the peer to catch up from disk');
});

test('records that cannot be committed do not stop the node from accepting records of other partitions', async () => {
  const cluster = new TestCluster(4, { nodes: [1, 2, 3], tailBytesMax: 1 << 20 });
  const alone = { topic: 'alone', topicId: 'AAAAAAAAAAAAAAAAAAAAAw', partition: 0 };
  await cluster.until(() => cluster.leader() === 1);
  const { logs, replicas } = cluster.nodes.get(1)!;
  cluster.world.machine(1).run(() => void replicas.open(alone, SETTINGS, [1], [1]));
  await cluster.until(() => cluster.leader(alone) === 1);
  for (const node of [2, 3]) cluster.kill(node);
  const partition = cluster.partition(1)!;
  const options = { acks: -1, origin: 'client', timeoutMs: 1_000, apiVersion: 12 } as const;
  cluster.world.machine(1).run(() => {
    while (logs.waitForRoom() === undefined) void partition.append(batchOf(['x'.repeat(50_000)]), options);
  });
  await cluster.until(() => logs.waitForRoom() === undefined, 10_000, 'room for others');
  assert.equal(cluster.leader(alone), 1);
  for (const node of [2, 3]) cluster.restart(node);
  await cluster.until(() => cluster.leader() !== undefined, 10_000, 'a leader');
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
});
