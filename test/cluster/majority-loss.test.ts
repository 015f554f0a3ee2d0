import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SurvivorRecovery } from '../../src/cluster/index.ts';
import { created, ended, withPartitions } from '../../src/coordinator/transaction/core/transitions.ts';
import { PrivateResource, SAFETY_LEVEL, TRANSACTION_STATE } from '../../src/metadata/index.ts';
import { buildBatch } from '../../src/protocol/index.ts';
import { UNKNOWN_OFFSETS } from '../../src/recovery-points/index.ts';
import type { Partition } from '../../src/replication/index.ts';
import { recoveryReport } from '../../src/server/recover/recovery-report.ts';
import { transactionBatch } from '../coordinator/support/transaction-batch.ts';
import { TestNodes } from './nodes.ts';

const FIVE = [1, 2, 3, 4, 5];
const OPTIONS = {
  members: FIVE,
  featureLevel: { min: 1, max: SAFETY_LEVEL },
  settings: { 'balancer.delay.ms': '500' },
};
const APPEND = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 9 } as const;
const REPLICAS = [
  [1, 3],
  [2, 3],
  [3, 4],
  [1, 2],
];

test('two survivors of five continue with the replicas of both, and restart the other partitions', async () => {
  const nodes = new TestNodes();
  const leaderOf = (partition: number, ids: readonly number[]): Partition | undefined =>
    ids.map((id) => nodes.nodes.get(id)!.partition('t', partition)).find((each) => each?.status.isLeader === true);
  const appendToAll = async (ids: readonly number[]): Promise<readonly number[]> => {
    const offsets: number[] = [];
    for (const partition of REPLICAS.keys()) {
      await nodes.until(() => leaderOf(partition, ids) !== undefined, `t-${partition} has a leader`);
      const batch = buildBatch([{ key: null, value: Buffer.from('v') }]);
      offsets.push((await leaderOf(partition, ids)!.append(batch, APPEND)).baseOffset);
    }
    return offsets;
  };
  try {
    const started = await nodes.found(FIVE, OPTIONS);
    const assignments = new Map(REPLICAS.entries());
    const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: new Map() };
    await started[0]!.controller.createTopic(topic, { validateOnly: false });
    await appendToAll(FIVE);
    await nodes.sleep(500);
    await Promise.all(started.map((node) => node.kill()));

    // The second plan is the same, because one that is not approved changes nothing.
    for (const isApproved of [false, true]) {
      await nodes.recover([1, 2], ({ partitions, lostMembers }) => {
        const conditions = partitions.map(({ condition }) => condition);
        assert.deepEqual(conditions, ['in-sync', 'in-sync', 'lost', 'complete']);
        assert.equal(lostMembers.length, 3);
        return isApproved;
      });
    }
    const survivors = await Promise.all([1, 2].map((id) => nodes.open(id, OPTIONS)));
    await Promise.all(survivors.map((node) => node.start()));
    assert.deepEqual(await appendToAll([1, 2]), [UNKNOWN_OFFSETS + 1, UNKNOWN_OFFSETS + 1, UNKNOWN_OFFSETS, 1]);
    for (const { metadata, state } of survivors) {
      assert.deepEqual([...metadata.state.members.keys()].sort(), [1, 2]);
      assert.equal(state.record.revokedFolders?.length, 3);
    }
    const { metadata } = survivors[0]!;
    const entries = [...metadata.dynamicConfigs(PrivateResource.Audit, 'node').values()].map((text) =>
      JSON.parse(text),
    );
    assert.deepEqual(
      entries.map(({ action, values }) => [action, values]),
      [['recover', [{ name: 'nodes', before: '1,2,3,4,5', after: '1,2' }]]],
    );
    await nodes.until(
      () => metadata.topic('t')!.partitions.every(({ isr }) => isr.length === 2),
      'the balancer has added the second replicas',
    );
  } finally {
    await nodes.close();
  }
});

for (const failsAt of [undefined, 0, 1, 2]) {
  const course = failsAt === undefined ? 'a recovery' : `a recovery that is repeated after ${failsAt} logs`;
  test(`${course} commits a decided transaction on all survivors, and aborts an open one`, async (t) => {
    const nodes = new TestNodes();
    const three = [1, 2, 3];
    const options = { ...OPTIONS, members: three, settings: { 'transaction.state.log.num.partitions': '1' } };
    const leaderOf = async (topic: string): Promise<Partition> => {
      const find = () =>
        three.map((id) => nodes.nodes.get(id)!.partition(topic, 0)).find((each) => each?.status.isLeader);
      await nodes.until(() => find() !== undefined, `${topic} has a leader`);
      return find()!;
    };
    try {
      const started = await nodes.found(three, options);
      // The recovery keeps these on nodes 1, 1 and 2.
      for (const [name, replicas] of Object.entries({ [TRANSACTION_STATE]: [1, 3], a: [1, 2], b: [2, 3] })) {
        const topic = { name, numPartitions: -1, replicationFactor: -1, configs: new Map() };
        await started[0]!.controller.createTopic(
          { ...topic, assignments: new Map([[0, replicas]]) },
          { validateOnly: false, internal: true },
        );
      }
      const partitions = new Map(['a', 'b'].map((topic) => [topic, new Set([0])]));
      const [first, second] = [7, 8].map((producerId) =>
        withPartitions(created(producerId, 60_000, 0), partitions, 1, 0),
      );
      const records = [
        { transactionalId: 'decided', value: ended(first!, true, 0) },
        { transactionalId: 'open', value: second! },
      ];
      await (await leaderOf(TRANSACTION_STATE)).append(transactionBatch(records), { ...APPEND, origin: 'coordinator' });
      for (const topic of partitions.keys()) {
        const leader = await leaderOf(topic);
        for (const producerId of [7, 8]) {
          const producer = { producerId, producerEpoch: 0, baseSequence: 0 };
          const guard = leader.guardTransaction({ ...producer, transactionVersion: 1 });
          const batch = buildBatch([{ key: null, value: Buffer.from('v') }], { ...producer, transactional: true });
          assert.equal((await leader.append(batch, { ...APPEND, guard })).errorCode, 0);
          guard.release();
        }
      }
      await nodes.sleep(500);
      await Promise.all(started.map((node) => node.kill()));

      if (failsAt !== undefined) {
        const { mock } = t.mock.method(SurvivorRecovery.prototype, 'termFor');
        mock.mockImplementationOnce(() => assert.fail('interrupted'), failsAt);
        await assert.rejects(
          nodes.recover(three, () => true),
          /interrupted/,
        );
      }
      await nodes.recover(three, (plan, endings) => {
        if (failsAt !== undefined) return true;
        const report = recoveryReport(plan, endings);
        assert.match(
          report,
          /They are aborted.*:\n {2}a-0 from 1, producer 8, transactional id "open"\n {2}b-0 from 1,/,
        );
        assert.match(report, /They are committed:\n {2}a-0 from 0, producer 7, transactional id "decided"\n/);
        return true;
      });
      const survivors = await Promise.all(three.map((id) => nodes.open(id, options)));
      await Promise.all(survivors.map((node) => node.start()));
      for (const topic of partitions.keys()) {
        const leader = await leaderOf(topic);
        assert.equal(leader.status.lastStableOffset, 4);
        assert.deepEqual(await leader.abortedTransactions(0, 4), [{ producerId: 8, firstOffset: 1 }]);
      }
      assert.equal((await leaderOf(TRANSACTION_STATE)).status.logEndOffset, 4, 'both ids have one tombstone');
    } finally {
      await nodes.close();
    }
  });
}
