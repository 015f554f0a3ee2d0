import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock, ZERO_UUID } from '../../src/base/index.ts';
import { NodeCalls } from '../../src/cluster/node-calls.ts';
import { restoreGroup, serveOffsets } from '../../src/disaster-recovery/restore/restore-offsets.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { defaultLimits } from '../../src/transport/limits.ts';

test('a group is restored whose offsets exceed a call between nodes', async () => {
  const served = new NodeCalls(2, undefined);
  const call: NodeCalls['call'] = (nodeId, method, request, timeoutMs) => {
    assert.ok(JSON.stringify(request).length <= defaultLimits.callBytesMax, 'the call is too large');
    return served.call(nodeId, method, request, timeoutMs);
  };
  const restored = new Set<number>();
  serveOffsets(served, {
    async restoreOffsets({ offsets }) {
      for (const { partition } of offsets) restored.add(partition);
      return ErrorCode.NONE;
    },
  });
  const committed = { topic: 't', topicId: ZERO_UUID, offset: 1, leaderEpoch: -1, metadata: 'x'.repeat(4_096) };
  const offsets = Array.from({ length: 4_100 }, (_, partition) => ({ ...committed, partition }));

  const options = { calls: { call } as NodeCalls, groups: { findNode: async () => 2 }, clock: systemClock };
  await restoreGroup(options, { group: 'g', offsets });
  assert.equal(restored.size, offsets.length);
});
