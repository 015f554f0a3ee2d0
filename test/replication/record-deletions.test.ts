import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../src/base/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { RecordDeletions } from '../../src/replication/record-deletions.ts';
import type { Transport } from '../../src/transport/index.ts';
import { NONE, ORDERS, SETTINGS, TestCluster } from './support/cluster.ts';

type Handler = (from: number, payload: Buffer) => Promise<Buffer>;

test('a follower with room deletes all requested records or none', async () => {
  let handler: Handler | undefined;
  const transport = {
    serve: (_method: string, serve: Handler) => {
      handler = serve;
    },
  } as unknown as Transport;
  const log = {
    committedOffset: 40,
    commitIndex: 9,
    durableIndex: 9,
    logStartOffset: 10,
    async deleteRecordsBefore(offset: number) {
      log.logStartOffset = offset;
    },
  };
  const partition = { leaderId: -1, leaderEpoch: 3, log } as unknown as RaftPartition;
  const disks = { isFullHere: () => false, isAtReserve: () => false, isAnyPeerFull: false };
  new RecordDeletions({
    transport,
    clock: systemClock,
    directory: { find: () => partition, *all() {} },
    disks,
    isInternal: () => false,
  });
  const tell = async (offset: number, leaderEpoch = 3): Promise<number> => {
    const start = { topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0, offset, neededEnd: offset, leaderEpoch };
    const { reached } = JSON.parse(`${await handler!(1, Buffer.from(JSON.stringify(start)))}`) as { reached: number };
    return reached;
  };

  assert.equal(await tell(50), -1, 'it is not known to be committed here');
  assert.equal(log.logStartOffset, 10);
  log.committedOffset = 50;
  log.durableIndex = 8;
  assert.equal(await tell(50), -1, 'it is not on the disk here');
  assert.equal(await tell(50, 2), -1, 'by a leader of before');
  assert.equal(log.logStartOffset, 10);
  log.durableIndex = 9;
  assert.equal(await tell(50), 50);
  assert.equal(log.logStartOffset, 50);
});

test('deleted records do not return with a leader that was stopped when they were deleted', async () => {
  const cluster = new TestCluster(7, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 0; at < 10; at++) assert.equal((await cluster.append([`${at}`])).errorCode, NONE);
  cluster.kill(3);
  cluster.world.machine(1).run(() => void cluster.partition(1)!.deleteRecordsBefore(5));
  await cluster.until(() => cluster.partition(2)!.status.logStartOffset === 5, 1_000, 'the follower that is there');
  cluster.world.machine(1).run(() => void cluster.partition(1)!.transferLeadership(2));
  await cluster.until(() => cluster.leader() === 2);
  cluster.restart(3);
  await cluster.until(() => cluster.partition(3)?.status.logStartOffset === 5, 5_000, 'the new leader to tell it');
  await cluster.until(() => cluster.partition(3)!.status.highWatermark === 10, 5_000, 'it to know what is committed');
  assert.deepEqual(await cluster.values(3), ['5', '6', '7', '8', '9']);
});

test('the other replicas tell a new leader which records were deleted', async () => {
  const cluster = new TestCluster(8, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 0; at < 10; at++) assert.equal((await cluster.append([`${at}`])).errorCode, NONE);
  await cluster.runFor(200);
  const open = cluster.isolate(3);
  await cluster.runFor(1_000);
  cluster.world.machine(1).run(() => void cluster.partition(1)!.deleteRecordsBefore(5));
  await cluster.until(() => cluster.partition(2)!.status.logStartOffset === 5, 1_000, 'the follower that is there');
  cluster.kill(1);
  open();
  await cluster.until(() => cluster.leader() !== undefined, 10_000, 'another leader');
  cluster.world.machine(cluster.leader()!).run(() => void cluster.partition(cluster.leader()!)!.transferLeadership(3));
  await cluster.until(() => cluster.partition(3)!.status.logStartOffset === 5, 5_000, 'the one that was cut off');
});

test('deleted records do not return with a replica that was stopped, even after a restart of all nodes', async () => {
  for (const offset of [5, 10]) {
    const cluster = new TestCluster(7, { nodes: [1, 2, 3] });
    await cluster.until(() => cluster.leader() === 1);
    for (let at = 0; at < 10; at++) assert.equal((await cluster.append([`${at}`])).errorCode, NONE);
    await cluster.runFor(200);
    cluster.kill(3);
    cluster.world.machine(1).run(() => void cluster.partition(1)!.deleteRecordsBefore(offset));
    await cluster.until(
      () => cluster.partition(2)!.status.logStartOffset === offset,
      1_000,
      'the follower that is there',
    );
    for (const node of [1, 2]) cluster.kill(node);
    for (const node of [1, 2, 3]) cluster.restart(node);
    await cluster.until(() => cluster.partition(3)?.status.logStartOffset === offset, 10_000, 'the one that was away');
  }
});

test('idle readers of both isolation levels are woken on each replica when the log start moves', async () => {
  const cluster = new TestCluster(8, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 0; at < 10; at++) await cluster.append([`${at}`]);
  await cluster.runFor(5_000);
  const woken = new Set<string>();
  for (const node of [1, 2, 3])
    for (const isCommitted of [false, true])
      cluster.partition(node)!.onAdvance(() => woken.add(`${node} ${isCommitted}`), isCommitted);
  cluster.world.machine(1).run(() => void cluster.partition(1)!.deleteRecordsBefore(5));
  await cluster.runFor(1_000);
  assert.equal(woken.size, 6, 'by DeleteRecords');
  woken.clear();
  cluster.world.machine(2).run(() => void (cluster.log(2) as UnifiedLog).expireBefore(7));
  await cluster.runFor(1_000);
  assert.deepEqual([...woken], ['2 false', '2 true'], 'by retention');
});

test('records that are deleted right after they were written do not return with the next leader', async () => {
  const cluster = new TestCluster(7, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  await cluster.append(['first']);
  await cluster.runFor(5_000);
  await cluster.append(['second']);
  let start: number | undefined;
  cluster.world.machine(1).run(async () => {
    start = await cluster.partition(1)!.deleteRecordsBefore(2);
  });
  await cluster.until(() => start === 2, 200, 'the deletion');
  cluster.kill(1);
  await cluster.until(() => cluster.leader() !== undefined, 10_000, 'another leader');
  await cluster.runFor(5_000);
  assert.deepEqual(await cluster.values(cluster.leader()!), []);
});

for (const first of [2, 3]) {
  test(`a deletion up to 3 reaches the followers while one up to ${first} is under way`, async () => {
    const cluster = new TestCluster(7, { nodes: [1, 2, 3] });
    await cluster.until(() => cluster.leader() === 1);
    await cluster.append(['first']);
    await cluster.runFor(5_000);
    await cluster.append(['second', 'third']);
    const leader = cluster.partition(1)!;
    cluster.world.machine(1).run(() => void leader.deleteRecordsBefore(first));
    await cluster.runFor(5);
    let start: number | undefined;
    cluster.world.machine(1).run(async () => {
      start = await leader.deleteRecordsBefore(3);
    });
    await cluster.until(() => start === 3, 2_000, 'the deletion');
    cluster.kill(1);
    await cluster.until(() => cluster.leader() !== undefined, 10_000, 'another leader');
    await cluster.runFor(5_000);
    assert.deepEqual(await cluster.values(cluster.leader()!), []);
  });
}

test('a deletion by calls fails if its leader is cut off and deposed', async () => {
  const cluster = new TestCluster(7, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  await cluster.append(['first']);
  await cluster.runFor(5_000);
  cluster.isolate(1);
  let outcome: unknown;
  cluster.world.machine(1).run(async () => {
    outcome = await cluster.partition(1)!.deleteRecordsBefore(1).catch(String);
  });
  await cluster.until(() => outcome !== undefined);
  assert.match(`${outcome}`, /has not reached a majority/);
});

async function deleteBefore(cluster: TestCluster, offset: number): Promise<number | string> {
  let outcome: number | string | undefined;
  cluster.world.machine(1).run(async () => {
    outcome = await cluster.partition(1)!.deleteRecordsBefore(offset).catch(String);
  });
  await cluster.until(() => outcome !== undefined);
  return outcome!;
}

test('a deletion by calls can be repeated after an informed learner has become a voter', async () => {
  const cluster = new TestCluster(6, { nodes: [1, 2], replicas: [1] });
  await cluster.until(() => cluster.leader() === 1 && cluster.nodes.size === 2);
  for (let at = 0; at < 10; at++) assert.equal((await cluster.append([`${at}`])).errorCode, NONE);
  const learning = { voters: [1], learners: [2], replicationFactor: 1 };
  cluster.nodes.get(1)!.replicas.setTarget(ORDERS.topic, ORDERS.partition, learning);
  cluster.target = [1, 2];
  cluster.join(2);
  await cluster.until(() => cluster.partition(2)?.status.highWatermark === 10, 10_000, 'the learner to catch up');
  await cluster.runFor(1_000);
  assert.equal(await deleteBefore(cluster, 5), 5);
  assert.equal(cluster.log(2).logStartOffset, 5);

  cluster.setTarget([1, 2]);
  await cluster.until(() => cluster.partition(1)!.status.isr.length === 2, 10_000, 'it to vote');
  await cluster.runFor(5_000);
  assert.equal(await deleteBefore(cluster, 5), 5);
});

test('a follower that reports an older deletion is still told the newer one', async (t) => {
  const cluster = new TestCluster(7, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 0; at < 10; at++) assert.equal((await cluster.append([`${at}`])).errorCode, NONE);
  await cluster.runFor(1_000);
  const deleteBefore = async (offset: number): Promise<void> => {
    cluster.world.machine(1).run(() => void cluster.partition(1)!.deleteRecordsBefore(offset));
    await cluster.runFor(3_000);
  };
  await deleteBefore(3);
  assert.equal(cluster.log(3).logStartOffset, 3);
  cluster.kill(3);
  await deleteBefore(7);

  // The follower's call comes before the leader's.
  const { transport } = cluster.nodes.get(1)!;
  const call = transport.call.bind(transport);
  const lossy = t.mock.method(transport, 'call', (...args: Parameters<typeof call>) =>
    args[1] === 'replication.log-start' ? Promise.reject(new Error('lost')) : call(...args),
  );
  cluster.restart(3);
  await cluster.until(() => cluster.partition(3)?.status.highWatermark === 10, 10_000, 'it to return');
  await cluster.runFor(2_000);
  lossy.mock.restore();

  await cluster.runFor(10_000);
  assert.equal(cluster.log(3).logStartOffset, 7);
});

test('deleted records do not return with a replica that is rebuilt under the same leader', async () => {
  const cluster = new TestCluster(9, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 0; at < 10; at++) assert.equal((await cluster.append([`${at}`])).errorCode, NONE);
  await cluster.runFor(200);
  cluster.world.machine(1).run(() => void cluster.partition(1)!.deleteRecordsBefore(5));
  await cluster.until(() => cluster.partition(3)!.status.logStartOffset === 5, 1_000, 'the followers to know');
  await cluster.runFor(1_000);
  const { leaderEpoch } = cluster.partition(1)!.status;

  cluster.setTarget([1, 2]);
  await cluster.until(
    () => cluster.partition(1)!.status.membership.voters.length === 2,
    10_000,
    'the group to remove it',
  );
  let isRebuilt = false;
  cluster.world.machine(3).run(() => {
    void cluster.nodes
      .get(3)!
      .replicas.rebuild(ORDERS, SETTINGS)
      .then(() => {
        isRebuilt = true;
      });
  });
  await cluster.until(() => isRebuilt);
  cluster.setTarget([1, 2, 3]);
  cluster.join(3);
  await cluster.until(() => cluster.partition(1)!.status.isr.length === 3, 10_000, 'it to vote again');
  await cluster.until(() => cluster.partition(3)!.status.highWatermark === 10, 5_000);
  assert.equal(cluster.partition(1)!.status.leaderEpoch, leaderEpoch);
  await cluster.until(() => cluster.partition(3)!.status.logStartOffset === 5, 10_000, 'it to know');
  assert.deepEqual(await cluster.values(3), ['5', '6', '7', '8', '9']);
});
