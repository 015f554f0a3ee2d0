import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  SchemaSnapshots,
  type SchemaSnapshotsOptions,
} from '../../src/disaster-recovery/snapshots/schema-snapshots.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchAt } from './stored-topic.ts';

test('a leader that has not committed in its term does not replace the snapshot of the schemas', async (t) => {
  const store = memoryStore();
  const writeAs = (leaderEpoch: number, highWatermark: number, isConfirmed: boolean): Promise<void> => {
    const partition = {
      topicId: 'CCCCCCCCCCCCCCCCCCCCCC',
      status: { isLeader: true, leaderEpoch, logStartOffset: 0, localStartOffset: 0, highWatermark, logEndOffset: 2 },
      confirmLeadership: async () => isConfirmed,
      read(offset: number) {
        const batch = batchAt(offset, 1);
        return { buffers: [batch], sizeBytes: batch.length, nextOffset: offset + 1, release: () => {} };
      },
    };
    const options = { store, metadata: { clusterId: 'AAAAAAAAAAAAAAAAAAAAAQ' }, partitions: { get: () => partition } };
    return new SchemaSnapshots({ ...options, schemaTopic: '_schemas' } as unknown as SchemaSnapshotsOptions).write(
      t.signal,
    );
  };
  await writeAs(1, 2, true);
  await writeAs(2, 1, false);
  let newest = '';
  for await (const { key } of store.list('clusters/')) newest = key;
  assert.deepEqual(await store.get(newest), Buffer.concat([batchAt(0, 1), batchAt(1, 1)]));
});
