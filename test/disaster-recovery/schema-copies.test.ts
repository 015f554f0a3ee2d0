import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Watermarks } from '../../src/disaster-recovery/format/watermarks-snapshot.ts';
import { planRestore } from '../../src/disaster-recovery/restore/restore-plan.ts';
import {
  SchemaSnapshots,
  type SchemaSnapshotsOptions,
} from '../../src/disaster-recovery/snapshots/schema-snapshots.ts';
import { findStoredPartitions } from '../../src/disaster-recovery/source/stored-partitions.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchAt, storePartition } from './stored-topic.ts';

const ID = { topic: '_schemas', topicId: 'CCCCCCCCCCCCCCCCCCCCCC', partition: 0 };
const CLUSTER = 'AAAAAAAAAAAAAAAAAAAAAQ';

test('the schemas are restored from their segments if these are newer than the snapshot', async () => {
  const store = memoryStore();
  await storePartition(store, ID, [[1], [1]]);
  const source = {
    clusterId: CLUSTER,
    metadata: undefined,
    retentionDefaults: {},
    copiedMs: -1,
    watermarks: new Watermarks(),
    groups: [],
    schemas: batchAt(0, 1),
    problems: [],
  };
  const stored = await findStoredPartitions(store, () => true);
  const { topics } = planRestore({ source, stored, schemaTopic: ID.topic, defaults: {} });
  assert.equal(topics[0]!.partitions[0]!.endOffset, 2);
});

test('a read that waits for the object store does not cut the snapshot of the schemas short', async (t) => {
  const store = memoryStore();
  let isSlow = true;
  const partition = {
    topicId: ID.topicId,
    status: { isLeader: true, leaderEpoch: 1, logStartOffset: 0, localStartOffset: 1, highWatermark: 1 },
    confirmLeadership: async () => true,
    read(offset: number) {
      const buffers = isSlow ? [] : [batchAt(offset, 1)];
      isSlow = false;
      return { buffers, sizeBytes: buffers[0]?.length ?? 0, nextOffset: offset + buffers.length, release: () => {} };
    },
  };
  const options = { store, metadata: { clusterId: CLUSTER }, partitions: { get: () => partition } };
  const copies = new SchemaSnapshots({ ...options, schemaTopic: ID.topic } as unknown as SchemaSnapshotsOptions);
  for (let round = 0; round < 2; round++) await copies.write(t.signal);
  let newest = '';
  for await (const { key } of store.list('clusters/')) newest = key;
  assert.deepEqual(await store.get(newest), batchAt(0, 1));
});
