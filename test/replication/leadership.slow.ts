import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import type { LogId } from '../../src/log/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { NONE, ORDERS, TestCluster } from './support/cluster.ts';

function partitionsOf(count: number): LogId[] {
  return Array.from({ length: count }, (_, partition) => ({ ...ORDERS, partition }));
}

test('leadership is transferred on request of the leader and of a follower', async () => {
  const cluster = new TestCluster(21, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
  const outcomes: boolean[] = [];
  void cluster
    .partition(1)!
    .transferLeadership(2)
    .then((done) => outcomes.push(done));
  await cluster.until(() => outcomes.length === 1);
  assert.equal(cluster.leader(), 2);
  void cluster
    .partition(1)!
    .transferLeadership(3)
    .then((done) => outcomes.push(done));
  await cluster.until(() => outcomes.length === 2);
  assert.equal(cluster.leader(), 3);
  void cluster
    .partition(3)!
    .transferLeadership(7)
    .then((done) => outcomes.push(done));
  await cluster.until(() => outcomes.length === 3);
  assert.deepEqual(outcomes, [true, true, false]);
});

test('a majority confirms that a node leads, and one that is cut off gets no confirmation', async () => {
  const cluster = new TestCluster(27, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  const ask = async (node: number): Promise<boolean> => {
    const answers: boolean[] = [];
    cluster.world.machine(node).run(() => {
      void cluster
        .partition(node)!
        .confirmLeadership()
        .then((leads) => answers.push(leads));
    });
    await cluster.until(() => answers.length === 1, 5_000, 'an answer');
    return answers[0]!;
  };
  assert.deepEqual(await Promise.all([ask(1), ask(1)]), [true, true]);
  assert.equal(await ask(2), false);
  await cluster.runFor(10_000);
  assert.equal(await ask(1), true, 'also in a group at rest');
  const join = cluster.isolate(1);
  assert.equal(cluster.partition(1)!.status.isLeader, true, 'it does not know yet');
  assert.equal(await ask(1), false);
  await cluster.until(() => ![undefined, 1].includes(cluster.leader()), 5_000, 'another leader');
  join();
  assert.equal(await ask(cluster.leader()!), true);
});

test('a node that stops transfers all its leaderships without an election timeout', async () => {
  const cluster = new TestCluster(22, { nodes: [1, 2, 3], partitions: partitionsOf(10) });
  const ids = cluster.partitions;
  await cluster.until(() => ids.every((id) => cluster.leader(id) === 1));
  let isDrained = false;
  void cluster.nodes
    .get(1)!
    .replicas.transferAllLeaderships(5_000)
    .then(() => {
      isDrained = true;
    });
  const tookMs = await cluster.until(() => isDrained, 5_000, 'the drain');
  assert.ok(tookMs < 1_000, `drained after ${tookMs} ms`);
  for (const id of ids) assert.equal(cluster.leader(id), 2);
});

test('a node that stops begins a few transfers at a time, serves the other partitions meanwhile, and logs the total', async () => {
  const lines: string[] = [];
  const logger = { ...silentLogger, info: (_: unknown, message: string) => void lines.push(message) };
  const cluster = new TestCluster(23, { nodes: [1, 2, 3], partitions: partitionsOf(100), logger });
  await cluster.until(() => cluster.partitions.every((id) => cluster.leader(id) === 1));
  const { replicas } = cluster.nodes.get(1)!;
  const before = replicas.metrics.leadershipTransfers;
  const begun = (): number => replicas.metrics.leadershipTransfers - before;
  let isDrained = false;
  void replicas.transferAllLeaderships(5_000).then(() => {
    isDrained = true;
  });
  await cluster.until(() => begun() > 0);
  assert.ok(begun() < 50, `${begun()} transfers began at once`);
  assert.equal(cluster.leader(cluster.partitions.at(-1)), 1);
  await cluster.until(() => isDrained, 1_000, 'the drain');
  assert.ok(lines.some((line) => /^handed over the leadership of 100 partitions in \d+ ms$/.test(line)));
});

test('nodes that stop together transfer leadership to the one that stays, and keep it when all stop', async () => {
  const cluster = new TestCluster(30, { nodes: [1, 2, 3], partitions: partitionsOf(10) });
  const ids = cluster.partitions;
  const drain = (...nodes: number[]): (() => boolean) => {
    const left = new Set(nodes);
    for (const node of nodes)
      void cluster.nodes
        .get(node)!
        .replicas.transferAllLeaderships(5_000)
        .then(() => left.delete(node));
    return () => left.size === 0;
  };
  await cluster.until(() => ids.every((id) => cluster.leader(id) === 1));
  const tookMs = await cluster.until(drain(1, 2), 5_000, 'the drain');
  assert.ok(tookMs < 1_000, `drained after ${tookMs} ms`);
  for (const id of ids) assert.equal(cluster.leader(id), 3);
  const lastMs = await cluster.until(drain(3), 5_000, 'the drain of the last');
  assert.ok(lastMs < 100, `drained after ${lastMs} ms`);
});

test('a node that stops logs how many leaderships no replica took over in time', async () => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (_: unknown, message: string) => void warnings.push(message) };
  const cluster = new TestCluster(31, { nodes: [1, 2, 3], partitions: partitionsOf(10), logger });
  await cluster.until(() => cluster.partitions.every((id) => cluster.leader(id) === 1));
  for (const node of [2, 3]) cluster.world.machine(node).pause();
  let isDrained = false;
  const { replicas } = cluster.nodes.get(1)!;
  void replicas.transferAllLeaderships(300).then(() => {
    isDrained = true;
  });
  const tookMs = await cluster.until(() => isDrained, 1_000, 'the drain');
  assert.ok(tookMs <= 310, `drained after ${tookMs} ms`);
  for (const node of [2, 3]) cluster.world.machine(node).resume();
  isDrained = false;
  // A node that votes but cannot write cannot become leader.
  for (const node of [2, 3]) cluster.world.slowDisk(node, 60_000_000);
  void replicas.transferAllLeaderships(1_000).then(() => {
    isDrained = true;
  });
  await cluster.until(() => isDrained, 1_100, 'the second drain');
  assert.match(warnings.at(-1) ?? '', /leadership of 10 partitions/);
});

test('a leader that is cut off tells its waiting producers that their records may be stored', async () => {
  const cluster = new TestCluster(28, { nodes: [1, 2, 3], replication: { preferredLeaderDelayMs: 1_000 } });
  await cluster.until(() => cluster.leader() === 1);
  cluster.isolate(1);
  const { errorCode } = await cluster.append(['a'], { node: 1, timeoutMs: 30_000 });
  assert.equal(errorCode, ErrorCode.REQUEST_TIMED_OUT);
  assert.ok(cluster.world.scheduler.nowUs < 20_000_000, 'before their timeout');
  assert.equal((await cluster.append(['b'], { node: 1 })).errorCode, ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

test('a deposed leader reports no gap in sequence numbers for records that only its successor has', async () => {
  const cluster = new TestCluster(29, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  const send = async (node: number, baseSequence: number) => {
    const producer = { producerId: 9, producerEpoch: 0, baseSequence };
    return (await cluster.append(['a'], { node, producer })).errorCode;
  };
  assert.equal(await send(1, 0), NONE);
  cluster.world.machine(1).pause();
  cluster.isolate(1);
  await cluster.until(() => cluster.leader() !== undefined);
  assert.equal(await send(cluster.leader()!, 1), NONE);
  cluster.world.machine(1).resume();
  assert.equal(cluster.partition(1)!.status.isLeader, true);
  assert.equal(await send(1, 2), ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

test('a batch that reaches a new leader before an earlier one is sent again, and a real gap is reported then', async () => {
  const { NOT_ENOUGH_REPLICAS: SEND_AGAIN, OUT_OF_ORDER_SEQUENCE_NUMBER: GAP } = ErrorCode;
  const cluster = new TestCluster(30, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  const send = async (producerId: number, ...sequences: number[]) => {
    const errors: number[] = [];
    for (const baseSequence of sequences) {
      const producer = { producerId, producerEpoch: 0, baseSequence };
      errors.push((await cluster.append(['a'], { node: cluster.leader()!, producer })).errorCode);
    }
    return errors;
  };
  assert.deepEqual(await send(8, 0, 2), [NONE, GAP], 'the first leader');
  void cluster.partition(1)!.transferLeadership(2);
  await cluster.until(() => cluster.leader() === 2);
  assert.deepEqual(await send(8, 2, 1, 2), [SEND_AGAIN, NONE, NONE]);
  assert.deepEqual(await send(8, 7, 7), [SEND_AGAIN, GAP]);
  assert.deepEqual(await send(9, 1, 0, 1), [SEND_AGAIN, NONE, NONE], 'a new producer');
  assert.deepEqual(await send(10, 40, 40), [SEND_AGAIN, NONE], 'a producer that the log has forgotten');
});

test('the preferred leader leads again after it has kept up for the configured delay, and not before', async () => {
  const replication = { preferredLeaderDelayMs: 2_000 };
  const cluster = new TestCluster(23, { nodes: [1, 2, 3], replication });
  await cluster.until(() => cluster.leader() === 1);
  cluster.kill(1);
  await cluster.until(() => cluster.leader() !== undefined);
  cluster.restart(1);
  const tookMs = await cluster.until(() => cluster.leader() === 1, 10_000, 'the preferred leader');
  assert.ok(tookMs >= 2_000, `it led after ${tookMs} ms`);
});

test('followers learn of a commit at once, even if no record follows', async () => {
  const cluster = new TestCluster(24, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  await cluster.until(() => cluster.nodes.size === 3);
  await cluster.append(['a']);
  const tookMs = await cluster.until(
    () => [2, 3].every((node) => cluster.partition(node)!.status.highWatermark === 1),
    1_000,
  );
  assert.ok(tookMs <= 50, `${tookMs} ms`);
});

test('idle groups quiesce, and become active for a record or after the loss of their leader', async () => {
  const cluster = new TestCluster(25, { nodes: [1, 2, 3], partitions: partitionsOf(40) });
  const ids = cluster.partitions;
  await cluster.until(() => ids.every((id) => cluster.leader(id) !== undefined));
  const active = (): number => [...cluster.nodes.values()].reduce((sum, node) => sum + node.replicas.activeGroups, 0);
  await cluster.until(() => active() === 0, 20_000, 'all to quiesce');
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
  assert.ok(active() <= 3, `${active()} groups are active for one record`);
  await cluster.until(() => active() === 0, 20_000, 'all to quiesce again');
  cluster.kill(1);
  const tookMs = await cluster.until(() => ids.every((id) => cluster.leader(id) !== undefined), 5_000, 'leaders');
  assert.ok(tookMs < 1_000, `led again after ${tookMs} ms`);
});

test('new partitions without records quiesce within a second of their election', async () => {
  const cluster = new TestCluster(26, { nodes: [1, 2, 3], partitions: partitionsOf(40) });
  await cluster.until(() => cluster.partitions.every((id) => cluster.leader(id) !== undefined));
  const isQuiesced = (): boolean => [...cluster.nodes.values()].every(({ replicas }) => replicas.activeGroups === 0);
  const tookMs = await cluster.until(isQuiesced, 10_000, 'all to quiesce');
  assert.ok(tookMs < 1_000, `all quiesced after ${tookMs} ms`);
});

test('a leader that lost its majority for a short time leads again when a follower is back', async () => {
  const cluster = new TestCluster(29, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  cluster.kill(3);
  await cluster.runFor(1_500);
  const rejoin = cluster.isolate(2);
  await cluster.until(() => cluster.leader() === undefined);
  rejoin();
  const tookMs = await cluster.until(() => cluster.leader() !== undefined);
  assert.equal(cluster.leader(), 1);
  assert.ok(tookMs < 500, `${tookMs} ms, which is as long as others wait before they campaign`);
});

test('a follower that is gone does not wake quiesced groups, and leaves their ISR; the loss of the majority does', async () => {
  const cluster = new TestCluster(32, { nodes: [1, 2, 3], partitions: partitionsOf(20) });
  await cluster.until(() => cluster.partitions.every((id) => cluster.leader(id) === 1));
  const { replicas } = cluster.nodes.get(1)!;
  await cluster.runFor(20_000);
  cluster.kill(3);
  let activeMax = 0;
  await cluster.until(() => {
    activeMax = Math.max(activeMax, replicas.activeGroups);
    return [...replicas.all()].every(({ isr }) => isr.length === 2);
  });
  assert.equal(activeMax, 0);
  await cluster.runFor(20_000);
  assert.deepEqual(cluster.partition(1)!.status.isr, [1, 2], 'the idle follower stays in sync');
  cluster.kill(2);
  await cluster.until(() => [...replicas.all()].every(({ isLeader }) => !isLeader), 3_000, 'the leader to step down');
});

test('hundreds of groups elect their leaders at the first attempt, also on nodes with slow disks', async () => {
  const cluster = new TestCluster(33, { nodes: [1, 2, 3], partitions: partitionsOf(600) });
  const ids = cluster.partitions;
  const isQuiesced = (): boolean => [...cluster.nodes.values()].every(({ replicas }) => replicas.activeGroups === 0);
  await cluster.until(() => isQuiesced() && ids.every((id) => cluster.leader(id) === 1), 20_000, 'all to quiesce');
  const term = Math.max(...ids.map((id) => cluster.partition(1, id)!.status.leaderEpoch));
  for (const node of [2, 3]) cluster.world.slowDisk(node, 20_000);
  cluster.kill(1);
  await cluster.until(() => ids.every((id) => cluster.leader(id) !== undefined), 5_000, 'leaders');
  const outcomes = ids.map(
    (id) => `node ${cluster.leader(id)} in term ${cluster.partition(2, id)!.status.leaderEpoch}`,
  );
  assert.deepEqual(new Set(outcomes), new Set([`node 2 in term ${term + 1}`]));
});
