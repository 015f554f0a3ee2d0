import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ownSearchable } from '../../src/server/web/own-searchable.ts';

test("a follower's parts are exact only where the leader says that it has never compacted", async () => {
  const leaders = [1, 2, 2, 3, -1];
  const replica = (partition: number, isCompacted = false) => ({ partition, isExact: !isCompacted, isCompacted });
  const metadata = { topic: () => ({ partitions: leaders.map((leaderId) => ({ leaderId })) }) };
  const nodes = {
    isOwn: (nodeId: number) => nodeId === 1,
    ownLoops: async () => [{ answer: leaders.map((_, partition) => replica(partition)) }],
    // Node 3 does not answer.
    ask: async (nodeId: number) => (nodeId === 2 ? { answer: [replica(1), replica(2, true), replica(3)] } : undefined),
  };
  const found = await ownSearchable('orders', metadata as never, nodes as never);
  assert.deepEqual(
    found.map(({ isExact }) => isExact),
    [true, true, false, false, false],
  );
});
