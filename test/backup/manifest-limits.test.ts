import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { startCluster } from '../disaster-recovery/lab.ts';
import { storePartition } from '../disaster-recovery/stored-topic.ts';
import { backupsOf } from './support.ts';

test('without snapshots, a restore ignores the limits in a manifest, which may have been raised since', async (t) => {
  const store = memoryStore();
  const id = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
  await storePartition(store, id, [[1]], { configs: { 'retention.ms': '60000', 'retention.bytes': '100000' } });
  const cluster = await startCluster(t, memoryStore());
  assert.deepEqual((await backupsOf(t, cluster, store, 'orders').restore()).failed, []);
  const { configs } = cluster.servers[0]!.parts.node.metadata.state.topic('copy')!;
  assert.deepEqual([configs.get('retention.ms'), configs.get('retention.bytes')], ['-1', undefined]);
});
