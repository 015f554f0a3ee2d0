import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NodeCalls } from '../../src/cluster/node-calls.ts';
import { serveLogEnds, topicsToReplace } from '../../src/disaster-recovery/restore/target-check.ts';
import { MetadataState } from '../../src/metadata/index.ts';

const EMPTY = { isLeader: true, isConfirmed: true, logEndOffset: 0 };

/** Checks a topic with an old name. Its first partition is empty; node 2 is unreachable. */
async function replaced(second: Partial<typeof EMPTY>): Promise<string[]> {
  const state = new MetadataState();
  state.apply({ kind: 'topic-created', id: 'new', name: 'orders', internal: false, replicas: [[1], [1]], configs: {} });
  const partitions = [EMPTY, { ...EMPTY, ...second }].map(({ isConfirmed, ...status }, partition) => ({
    topicId: 'new',
    partition,
    status: { ...status, highWatermark: 0 },
    confirmLeadership: async () => isConfirmed,
  }));
  const calls = new NodeCalls(1, undefined);
  serveLogEnds(calls, { all: () => partitions } as never);
  const metadata = { state, brokers: new Set([1, 2]) } as never;
  const topics = await topicsToReplace(
    { metadata, calls },
    { topics: [{ id: 'old', name: 'orders' }] } as never,
    false,
  );
  return topics.map(({ id }) => id);
}

test('a restore replaces a topic only if the leaders of all its partitions have empty logs', async () => {
  assert.deepEqual(await replaced({}), ['new']);
  await assert.rejects(replaced({ logEndOffset: 1 }), /topics of its own: orders/);
  await assert.rejects(replaced({ isLeader: false }), /no leader answers for orders-1\./);
  await assert.rejects(replaced({ isConfirmed: false }), /no leader answers for orders-1\./);
});
