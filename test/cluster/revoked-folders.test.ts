import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diskNodeStateStore, type NodeRecord, NodeState } from '../../src/cluster/index.ts';
import { memoryDisk } from '../../src/log/index.ts';
import { countingRandom } from './support.ts';

async function open(change: Partial<NodeRecord>): Promise<NodeState> {
  const store = diskNodeStateStore(memoryDisk());
  await store.save({ clusterId: 'c', nodeId: 1, directoryId: 'own', founders: [], restarts: 0, ...change });
  const featureLevel = { min: 1, max: 1 };
  return NodeState.open({ store, nodeId: 1, members: [1], release: '1', featureLevel, random: countingRandom() });
}

test('a node does not start while its recovery is incomplete', async () => {
  await assert.rejects(open({ isRecovering: true }), /recovery of node 1 was interrupted/);
  await open({ isRecovering: false });
});

test('a revoked folder does not start, and is refused by others', async () => {
  await assert.rejects(open({ revokedFolders: ['own'] }), /recovered without node 1/);
  const node = await open({ revokedFolders: ['old'] });
  const unknown = { state: 'connecting', lastHeardMs: 0, identity: undefined, reason: undefined } as const;
  const admit = (directoryId: string) => node.admit({ ...node.identity, nodeId: 2, directoryId }, unknown);
  assert.match(admit('old') ?? '', /recovered without node 2/);
  assert.equal(admit('new'), undefined);
});
