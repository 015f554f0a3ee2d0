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
  const found = await ownSearchable(['orders'], metadata as never, nodes as never);
  assert.deepEqual(
    found.map(({ isExact }) => isExact),
    [true, true, false, false, false],
  );
});

test("a follower's parts are built again when the leader compacts", async () => {
  const replica = (revision: string) => [{ topic: 'orders', partition: 0, isCompacted: true, revision }];
  const metadata = { topic: () => ({ partitions: [{ leaderId: 2 }] }) };
  const revisionWith = async (ofLeader: string) => {
    const nodes = {
      isOwn: () => false,
      ownLoops: async () => [{ answer: replica('own') }],
      ask: async () => ({ answer: replica(ofLeader) }),
    };
    return (await ownSearchable(null, metadata as never, nodes as never))[0]!.revision;
  };
  assert.notEqual(await revisionWith('before'), await revisionWith('after'));
});
