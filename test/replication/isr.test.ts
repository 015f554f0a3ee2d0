import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '../../src/protocol/index.ts';
import type { AppendResult } from '../../src/replication/index.ts';
import { IsrTracker } from '../../src/replication/members/isr-tracker.ts';
import { batchOf, NONE, TestCluster } from './support/cluster.ts';

test('a member is in sync while it reaches an end that the log had recently', () => {
  const tracker = new IsrTracker([1, 2], 10, 0);
  const look = (match: number, end: number, nowMs: number): void => {
    tracker.check([{ id: 2, match, isAlive: true }], end, nowMs, 1_000);
  };
  look(10, 20, 500);
  look(20, 30, 1_000);
  assert.equal(tracker.isInSync(2, 1_400, 1_000), true);
  look(25, 40, 1_500);
  look(25, 50, 2_000);
  assert.equal(tracker.isInSync(2, 1_450, 1_000), true);
  assert.equal(tracker.isInSync(2, 2_000, 1_000), false);
  look(50, 50, 2_500);
  assert.equal(tracker.isInSync(2, 2_500, 1_000), true);
});

test('a member that returns soon is in sync again only when it has caught up', () => {
  const tracker = new IsrTracker([1, 2], 10, 0);
  tracker.check([{ id: 2, match: 10, isAlive: false }], 20, 2_000, 1_000);
  assert.equal(tracker.isInSync(2, 2_000, 1_000), false);
  tracker.check([{ id: 2, match: 10, isAlive: true }], 20, 3_000, 1_000);
  assert.equal(tracker.isInSync(2, 3_000, 30_000), false);
  tracker.check([{ id: 2, match: 20, isAlive: true }], 25, 3_250, 1_000);
  assert.equal(tracker.isInSync(2, 3_250, 30_000), true);
});

test('a member that is removed and added again counts as new', () => {
  const tracker = new IsrTracker([], 10, 0);
  const member = { id: 2, match: 10, isAlive: true };
  for (const nowMs of [250, 500]) tracker.check([member], 10, nowMs, 1_000);
  assert.equal(tracker.keepingUpMs(2, 500), 250);
  tracker.check([], 10, 750, 1_000);
  tracker.check([member], 10, 1_000, 1_000);
  assert.equal(tracker.keepingUpMs(2, 1_000), 0);
});

test('a dead member leaves the ISR and rejoins it after its restart, and metrics count both', async () => {
  const cluster = new TestCluster(11, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
  const leader = cluster.partition(1)!;
  assert.deepEqual(leader.status.isr, [1, 2, 3]);
  const { isr } = leader.status;
  await cluster.runFor(5_000);
  assert.equal(leader.status.isr, isr, 'the same as long as nothing changes');
  cluster.kill(3);
  await cluster.until(() => leader.status.isr.length === 2, 5_000, 'the dead replica to leave the ISR');
  assert.deepEqual(leader.status.isr, [1, 2]);
  assert.equal((await cluster.append(['b'])).errorCode, NONE);
  const dead = leader.followerState().find(({ nodeId }) => nodeId === 3)!;
  assert.equal(dead.isActive, false);
  assert.equal(dead.lagEntries, 1);
  assert.equal(dead.logEndOffset, 1, 'where its log ended, though more was committed since');
  cluster.restart(3);
  await cluster.until(() => leader.status.isr.length === 3, 10_000, 'it to be back');
  const { metrics } = [...cluster.nodes.get(1)!.replicas.all()][0]!;
  assert.deepEqual([metrics.isrShrinks, metrics.isrExpands], [1, 1]);
});

test('a replica that falls silent in a quiesced partition leaves the ISR after the usual time', async () => {
  const cluster = new TestCluster(19, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
  await cluster.runFor(60_000);
  cluster.isolate(3);
  assert.equal((await cluster.append(['b'])).errorCode, NONE);
  await cluster.runFor(8_000);
  assert.deepEqual(cluster.partition(1)!.status.isr, [1, 2, 3]);
  await cluster.runFor(3_000);
  assert.deepEqual(cluster.partition(1)!.status.isr, [1, 2]);
});

test('a removed replica does not count as one that fell behind', async () => {
  const cluster = new TestCluster(18, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  cluster.setTarget([1, 2]);
  await cluster.until(() => cluster.partition(1)!.status.isr.length === 2, 10_000, 'replica 3 to be removed');
  assert.equal(cluster.metrics(1).isrShrinks, 0);
});

test('acks=all is refused while the ISR is smaller than min.insync.replicas', async () => {
  const cluster = new TestCluster(12, { nodes: [1, 2, 3], settings: { minInsyncReplicas: 3 } });
  await cluster.until(() => cluster.leader() === 1);
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
  cluster.kill(3);
  const waiting = await cluster.append(['b'], { timeoutMs: 10_000 });
  assert.equal(waiting.errorCode, ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
  const refused = await cluster.append(['c']);
  assert.equal(refused.errorCode, ErrorCode.NOT_ENOUGH_REPLICAS);
  assert.equal((await cluster.append(['d'], { acks: 1 })).errorCode, NONE);
  cluster.restart(3);
  await cluster.until(() => cluster.partition(1)!.status.isr.length === 3);
  assert.equal((await cluster.append(['e'])).errorCode, NONE);
  assert.deepEqual(await cluster.values(1), ['a', 'b', 'd', 'e']);
});

test('a replica that is being rebuilt does not lower min.insync.replicas', async () => {
  const cluster = new TestCluster(17, { nodes: [1, 2, 3], settings: { minInsyncReplicas: 3 } });
  await cluster.until(() => cluster.leader() === 1);
  cluster.setTarget([1, 2], 3);
  await cluster.until(() => cluster.partition(1)!.status.replicas.length === 2, 10_000, 'replica 3 to be removed');
  assert.equal((await cluster.append(['a'])).errorCode, ErrorCode.NOT_ENOUGH_REPLICAS);
  assert.equal((await cluster.append(['b'], { acks: 1 })).errorCode, NONE);
  cluster.setTarget([1, 2, 3]);
  await cluster.until(() => cluster.partition(1)!.status.isr.length === 3, 10_000, 'replica 3 to be in sync again');
  assert.equal((await cluster.append(['c'])).errorCode, NONE);
  cluster.setTarget([1, 2], 2);
  await cluster.until(
    () => cluster.partition(1)!.status.replicas.length === 2,
    10_000,
    'replica 3 to be removed again',
  );
  assert.equal((await cluster.append(['d'])).errorCode, NONE, 'the topic is to have two replicas only');
});

test('without a majority, acks=all times out and the leader steps down', async () => {
  const cluster = new TestCluster(13, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
  const join = cluster.isolate(1);
  const answer = await cluster.append(['lost'], { node: 1, timeoutMs: 500 });
  assert.equal(answer.errorCode, ErrorCode.REQUEST_TIMED_OUT);
  await cluster.until(() => cluster.leader() !== undefined && cluster.leader() !== 1, 5_000, 'another leader');
  await cluster.until(() => !cluster.partition(1)!.status.isLeader, 3_000, 'the old leader to step down');
  assert.equal(cluster.metrics(1).quorumLosses, 1, 'a majority was lost');
  assert.equal((await cluster.append(['kept'])).errorCode, NONE);
  join();
  await cluster.until(() => cluster.partition(1)!.status.highWatermark === 2, 5_000);
  assert.deepEqual(await cluster.values(1), ['a', 'kept']);
});

test('a producer gets an error when another leader truncates its records', async () => {
  const cluster = new TestCluster(14, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
  const join = cluster.isolate(1);
  let answer: AppendResult | undefined;
  const options = { acks: -1, origin: 'client', timeoutMs: 60_000, apiVersion: 12 } as const;
  void cluster
    .partition(1)!
    .append(batchOf(['cut']), options)
    .then((result) => {
      answer = result;
    });
  await cluster.until(() => ![undefined, 1].includes(cluster.leader()), 5_000, 'another leader');
  assert.equal((await cluster.append(['kept'])).errorCode, NONE);
  assert.equal(answer, undefined, 'in doubt as long as it is not known');
  join();
  await cluster.until(() => answer !== undefined, 5_000, 'the answer');
  assert.equal(answer!.errorCode, ErrorCode.REQUEST_TIMED_OUT);
  assert.equal(cluster.metrics(1).commitFailures, 1, 'counted once');
});

test('a batch that was committed before a failover is not stored again when its producer repeats it', async () => {
  const cluster = new TestCluster(15, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  const producer = { producerId: 9, producerEpoch: 0, baseSequence: 0 };
  assert.equal((await cluster.append(['a'], { producer })).baseOffset, 0);
  assert.equal((await cluster.append(['b'], { producer: { ...producer, baseSequence: 1 } })).baseOffset, 1);
  cluster.kill(1);
  await cluster.until(() => cluster.leader() !== undefined);
  const again = await cluster.append(['b'], { producer: { ...producer, baseSequence: 1 } });
  assert.deepEqual([again.errorCode, again.baseOffset], [NONE, 1]);
  for (const expected of [ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER]) {
    const gap = await cluster.append(['x'], { producer: { ...producer, baseSequence: 7 } });
    assert.equal(gap.errorCode, expected);
  }
  assert.deepEqual(await cluster.values(cluster.leader()!), ['a', 'b']);
});

test('a repeated batch is acknowledged in a quiesced group once the last replica has it', async () => {
  const cluster = new TestCluster(16, { nodes: [1, 2, 3], settings: { minInsyncReplicas: 3 } });
  await cluster.until(() => cluster.leader() === 1);
  const producer = { producerId: 9, producerEpoch: 0, baseSequence: 0 };
  cluster.kill(3);
  const first = await cluster.append(['a'], { producer, timeoutMs: 10_000 });
  assert.equal(first.errorCode, ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
  cluster.restart(3);
  await cluster.until(() => cluster.partition(1)!.status.isr.length === 3);
  await cluster.runFor(10_000);
  const again = await cluster.append(['a'], { producer, timeoutMs: 500 });
  assert.deepEqual([again.errorCode, again.baseOffset], [NONE, 0]);
});

test('a member that stays a second behind is in sync, and one that joins that late follows', () => {
  const tracker = new IsrTracker([2], 0, 0);
  for (let nowMs = 250; nowMs <= 30_000; nowMs += 250) {
    const members = [2, 3].map((id) => ({ id, match: nowMs - 1_000, isAlive: true }));
    tracker.check([...members, { id: 4, match: nowMs - 6_000, isAlive: true }], nowMs, nowMs, 10_000);
    const inSync = [2, 3, 4].filter((id) => tracker.isInSync(id, nowMs, 10_000));
    assert.deepEqual(inSync, nowMs < 1_000 ? [2] : [2, 3]);
  }
  assert.equal(tracker.keepingUpMs(2, 30_000), 0, 'a transfer to it would time out');
});

test('a new leader counts a replica as in sync only if the previous one did, or once it has caught up', async () => {
  const cluster = new TestCluster(20, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  cluster.world.slowDisk(3, 2_000_000);
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
  cluster.nodes.get(2)!.replicas.inheritIsr(() => [1, 2]);
  void cluster.partition(1)!.transferLeadership(2);
  await cluster.runFor(1_000);
  assert.deepEqual([cluster.leader(), cluster.partition(2)!.status.isr], [2, [1, 2]]);
  await cluster.until(() => cluster.partition(2)!.status.isr.length === 3, 20_000);
  assert.equal(cluster.metrics(2).isrShrinks, 0);
});

test('a new leader takes writes at once, although the ISR that it inherits is outdated', async () => {
  const cluster = new TestCluster(21, { nodes: [1, 2, 3], settings: { minInsyncReplicas: 2 } });
  await cluster.until(() => cluster.leader() === 1);
  await cluster.append(['a']);
  cluster.nodes.get(2)!.replicas.inheritIsr(() => [2]);
  void cluster.partition(1)!.transferLeadership(2);
  await cluster.until(() => cluster.leader() === 2);
  assert.deepEqual(cluster.partition(2)!.status.isr, [2]);
  assert.equal((await cluster.append(['b'])).errorCode, NONE);
});
