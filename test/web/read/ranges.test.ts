import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newestOffsets } from '../../../src/web/read/index.ts';

test('small partitions leave their share of the newest offsets to others', () => {
  const ranges = [
    { partition: 0, from: 5, to: 1_000_000 },
    { partition: 1, from: 7, to: 7 },
    { partition: 2, from: 0, to: 2_000 },
    { partition: 3, from: 0, to: 100_000 },
  ];
  assert.deepEqual(newestOffsets(ranges, 50_000), [
    { partition: 2, from: 0, to: 2_000 },
    { partition: 3, from: 76_000, to: 100_000 },
    { partition: 0, from: 976_000, to: 1_000_000 },
  ]);
});
