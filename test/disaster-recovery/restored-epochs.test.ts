import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Watermarks } from '../../src/disaster-recovery/format/watermarks-snapshot.ts';
import { planRestore } from '../../src/disaster-recovery/restore/restore-plan.ts';
import { MetadataState, SAFETY_LEVEL } from '../../src/metadata/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, partitionOf, TIERED, upload } from './disasters.ts';
import { done, startCluster } from './lab.ts';

const ORDERS = 'EEEEEEEEEEEEEEEEEEEEEE';

test('a restored partition continues above the leader epochs that followed the last snapshot', () => {
  const metadata = new MetadataState();
  metadata.apply({ kind: 'feature-level', level: SAFETY_LEVEL });
  metadata.apply({ kind: 'topic-created', id: ORDERS, name: 'orders', internal: false, replicas: [[1]], configs: {} });
  const watermarks = new Watermarks();
  watermarks.note(ORDERS, 0, { leaderEpoch: 5, startOffset: 0, highWatermark: 50 });
  const committed = { topic: 'orders', topicId: ORDERS, partition: 0, offset: 60, leaderEpoch: 9, metadata: '' };
  const defaults = { 'cleanup.policy': 'delete', 'retention.ms': '604800000', 'retention.bytes': '-1' };
  const { topics } = planRestore({
    source: {
      clusterId: 'lost',
      metadata,
      retentionDefaults: defaults,
      copiedMs: 5,
      watermarks,
      groups: [{ group: 'billing', offsets: [committed] }],
      schemas: undefined,
      problems: [],
    },
    stored: { partitions: [], problems: [] },
    schemaTopic: '_schemas',
    defaults,
  });
  const { leaderEpoch } = topics[0]!.partitions[0]!;
  assert.ok(leaderEpoch > committed.leaderEpoch + 1_000, `the epochs continue after ${leaderEpoch}`);
});

test('without snapshots, a restored partition continues above the term that wrote its manifest', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED}`);
  await done(lost, 'produce orders', 'old\n');
  await upload(partitionOf(lost, 'orders'), 1);
  await lost.stop();
  await store.remove(await keysOf(store, /^clusters\//));
  const key = (await keysOf(store, /\/manifests\//)).at(-1)!;
  await store.copy(key, key.replace(/\d{10}(?=-\d{13}$)/, '0000010005'));

  const cluster = await startCluster(t, store);
  await done(cluster, 'cluster restore');
  const { leaderEpoch } = partitionOf(cluster, 'orders').status;
  assert.ok(leaderEpoch > 20_000, `the epochs continue at ${leaderEpoch}`);
});
