import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { UploadState } from '../../../src/api/index.ts';
import type { PartitionSnapshot } from '../../../src/web/console/snapshot/types.ts';
import { tieringOf } from '../../../src/web/console/topics/tiering.ts';

const topic = (sizeBytes: number | null) => ({
  partitions: [0, 1].map((partition) => ({ partition, sizeBytes }) as PartitionSnapshot),
});

function facts(partition: number, firstPendingMs: number | null, error: UploadState['error'] = null): UploadState {
  return { partition, mode: 'copying', copiedOffset: 5, pendingRecords: 2, lagBytes: 10, firstPendingMs, error };
}

test('the recovery point is the oldest of all partitions, and unknown unless each has told its own', () => {
  const totals = (...all: UploadState[]) => {
    const { pendingRecords, recoveryPointMs, missing } = tieringOf(topic(1), all);
    return [pendingRecords, recoveryPointMs, missing];
  };
  assert.deepEqual(totals(facts(0, 2_000), facts(1, 1_000)), [4, 1_000, []]);
  assert.deepEqual(totals(facts(0, 2_000), { ...facts(1, null), pendingRecords: 0 }), [2, 2_000, []]);
  assert.deepEqual(totals(facts(0, 2_000), facts(1, null)), [4, null, []]);
  assert.deepEqual(totals(facts(0, 2_000)), [null, null, [1]]);
});

test('an error that lasts comes first, and its text is only for users who may describe the cluster', () => {
  const all = [
    facts(0, 1, { message: 'passed', timeMs: 9, isCurrent: false }),
    facts(1, 1, { message: 's3://bucket refuses', timeMs: 5, isCurrent: true }),
  ];
  assert.equal(tieringOf(topic(1), all).lastError?.message, 's3://bucket refuses');
  assert.doesNotMatch(JSON.stringify(tieringOf(topic(null), all)), /bucket/);
});
