import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Watermarks } from '../../src/disaster-recovery/format/watermarks-copy.ts';
import { planRestore } from '../../src/disaster-recovery/restore/restore-plan.ts';
import { MetadataState, SAFETY_LEVEL } from '../../src/metadata/index.ts';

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
