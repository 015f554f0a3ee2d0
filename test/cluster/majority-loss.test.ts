import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AUDIT_RESOURCE } from '../../src/audit/index.ts';
import { OPERATIONS_LEVEL } from '../../src/metadata/index.ts';
import { buildBatch } from '../../src/protocol/index.ts';
import type { Partition } from '../../src/replication/index.ts';
import { TestNodes } from './nodes.ts';

const FIVE = [1, 2, 3, 4, 5];
const OPTIONS = {
  members: FIVE,
  featureLevel: { min: 1, max: OPERATIONS_LEVEL },
  settings: { 'balancer.delay.ms': '500' },
};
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
      const options = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 9 } as const;
      const batch = buildBatch([{ key: null, value: Buffer.from('v') }]);
      offsets.push((await leaderOf(partition, ids)!.append(batch, options)).baseOffset);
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
    assert.deepEqual(await appendToAll([1, 2]), [1, 1, 0, 1]);
    for (const { metadata, state } of survivors) {
      assert.deepEqual([...metadata.state.members.keys()].sort(), [1, 2]);
      assert.equal(state.record.revokedFolders?.length, 3);
    }
    const { metadata } = survivors[0]!;
    const entries = [...metadata.dynamicConfigs(AUDIT_RESOURCE, 'node').values()].map((text) => JSON.parse(text));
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
