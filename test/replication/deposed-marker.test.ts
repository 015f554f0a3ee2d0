import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildBatch, buildTransactionMarker, ErrorCode } from '../../src/protocol/index.ts';
import type { AppendOptions } from '../../src/replication/index.ts';
import { NONE, TestCluster } from './support/cluster.ts';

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
