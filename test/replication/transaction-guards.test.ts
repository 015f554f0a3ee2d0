import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PartitionLog } from '../../src/log/index.ts';
import { buildBatch, buildTransactionMarker, ErrorCode } from '../../src/protocol/index.ts';
import { TransactionGuards } from '../../src/replication/append/transaction-guards.ts';
import type { AppendOptions, AppendResult, GuardedProducer } from '../../src/replication/index.ts';
import { NONE, TestCluster } from './support/cluster.ts';

const batch = (baseSequence: number) => ({ producerId: 7, producerEpoch: 0, baseSequence });

/** The producer has to send the sequence 100 again. */
function afterRefusal() {
  const state = { lastSequence: undefined as number | undefined };
  const find = () => (state.lastSequence === undefined ? undefined : { producerEpoch: 0, ...state });
  const group = { log: { producers: { find } } as unknown as PartitionLog, term: 1, isLeader: true };
  const guards = new TransactionGuards(group);
  guards.noteRetried(batch(100));
  return { state, group, guards };
}

test('a later batch waits for a refused one, also after a re-election', () => {
  const { state, group, guards } = afterRefusal();
  guards.noteRetried(batch(110));
  assert.equal(guards.isOvertaking(batch(110)), true);
  group.term = 2;
  assert.equal(guards.isOvertaking(batch(110)), true);
  state.lastSequence = 99;
  assert.equal(guards.isOvertaking(batch(110)), true);
  assert.equal(guards.isOvertaking(batch(100)), false);
  assert.equal(guards.isOvertaking(batch(110)), false);
});

test('it does not wait for one that the log has received meanwhile', () => {
  const { state, guards } = afterRefusal();
  state.lastSequence = 4999;
  assert.equal(guards.isOvertaking(batch(5000)), false);
});

test('it does not wait after another leader, if the log has forgotten the producer', () => {
  const { group, guards } = afterRefusal();
  group.term = 3;
  assert.equal(guards.isOvertaking(batch(5000)), false);
});

const PRODUCER = { producerId: 7, producerEpoch: 0 };

test('a deposed leader does not take the marker of the next transaction for a repeated one', async () => {
  const cluster = new TestCluster(29, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  const append = async (node: number, batch: Buffer, options: Partial<AppendOptions>): Promise<number> => {
    const all: AppendOptions = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 11, ...options };
    const errors: number[] = [];
    cluster.world.machine(node).run(() => {
      const appended = cluster.partition(node)!.append(batch, all);
      void appended.then(({ errorCode }) => errors.push(errorCode));
    });
    await cluster.until(() => errors.length > 0, 60_000, 'an answer');
    return errors[0]!;
  };
  const write = (node: number, baseSequence: number): Promise<number> => {
    const producer = { ...PRODUCER, baseSequence };
    const guard = cluster.partition(node)!.guardTransaction({ ...producer, transactionVersion: 1 });
    const batch = buildBatch([{ value: Buffer.from('v'), timestamp: 1 }], { ...producer, transactional: true });
    return append(node, batch, { guard });
  };
  const end = (node: number, committed: boolean): Promise<number> => {
    const marker = buildTransactionMarker({ ...PRODUCER, coordinatorEpoch: 1, committed, timestampMs: 1 });
    return append(node, marker, { origin: 'coordinator', transactionVersion: 1 });
  };
  assert.equal(await write(1, 0), NONE);
  assert.equal(await end(1, true), NONE);

  cluster.world.machine(1).pause();
  cluster.isolate(1);
  await cluster.until(() => cluster.leader() !== undefined);
  assert.equal(await write(cluster.leader()!, 1), NONE);
  cluster.world.machine(1).resume();
  assert.equal(cluster.partition(1)!.status.isLeader, true, 'it does not know yet');
  assert.equal(await end(1, false), ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

const GUARDED: GuardedProducer = { producerId: 7, producerEpoch: 0, baseSequence: 0, transactionVersion: 1 };

/** Runs an append on a node, and advances the time until there is an answer. */
async function append(
  cluster: TestCluster,
  node: number,
  batch: Buffer,
  options: Partial<AppendOptions>,
): Promise<AppendResult> {
  let answer: AppendResult | undefined;
  const all: AppendOptions = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 11, ...options };
  cluster.world.machine(node).run(() => {
    void cluster
      .partition(node)!
      .append(batch, all)
      .then((result) => {
        answer = result;
      });
  });
  await cluster.until(() => answer !== undefined, 60_000, 'an answer');
  return answer!;
}

function transfer(cluster: TestCluster, from: number, to: number): void {
  cluster.world.machine(from).run(() => void cluster.partition(from)!.transferLeadership(to));
}

function records(baseSequence: number): Buffer {
  const value = Buffer.from('v');
  return buildBatch([{ value, timestamp: 1 }], { producerId: 7, producerEpoch: 0, baseSequence, transactional: true });
}

test('the next leader continues a transaction, and every replica knows the last stable offset', async () => {
  const cluster = new TestCluster(3, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() !== undefined);
  const first = cluster.leader()!;
  const guard = cluster.partition(first)!.guardTransaction(GUARDED);
  assert.equal(guard.needsVerification, true);
  assert.equal((await append(cluster, first, records(0), { guard })).errorCode, ErrorCode.NONE);
  const late = cluster.partition(first)!.guardTransaction({ ...GUARDED, producerId: 8 });
  const stableOffsets = (): (number | undefined)[] =>
    [1, 2, 3].map((node) => cluster.partition(node)?.status.lastStableOffset);
  const ends = (): (number | undefined)[] => [1, 2, 3].map((node) => cluster.partition(node)?.status.highWatermark);
  await cluster.until(() => ends().every((offset) => offset === 1));
  assert.deepEqual(stableOffsets(), [0, 0, 0]);

  transfer(cluster, first, first === 1 ? 2 : 1);
  await cluster.until(() => cluster.leader() !== undefined && cluster.leader() !== first);
  const second = cluster.leader()!;
  const next = cluster.partition(second)!.guardTransaction({ ...GUARDED, baseSequence: 1 });
  assert.equal(next.needsVerification, false);
  assert.equal((await append(cluster, second, records(1), { guard: next })).errorCode, ErrorCode.NONE);
  const marker = { producerId: 7, producerEpoch: 0, coordinatorEpoch: 1, committed: true, timestampMs: 1 };
  const ended = await append(cluster, second, buildTransactionMarker(marker), { origin: 'coordinator' });
  assert.equal(ended.errorCode, ErrorCode.NONE);
  await cluster.until(() => stableOffsets().every((offset) => offset === 3));

  // The guard of an earlier term says nothing about markers that another leader wrote.
  transfer(cluster, second, first);
  await cluster.until(() => cluster.leader() === first);
  const batch = buildBatch([{ value: null, timestamp: 1 }], {
    producerId: 8,
    producerEpoch: 0,
    baseSequence: 0,
    transactional: true,
  });
  const refused = await append(cluster, first, batch, { guard: late });
  assert.equal(refused.errorCode, ErrorCode.NOT_LEADER_OR_FOLLOWER);
});
