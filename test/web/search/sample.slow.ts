import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sampleOf } from '../../../src/web/search/score/sample.ts';

test('words are counted in the newest records, and small partitions leave their share to others', () => {
  const ranges = [
    { partition: 0, from: 5, to: 1_000_000 },
    { partition: 1, from: 7, to: 7 },
    { partition: 2, from: 0, to: 2_000 },
    { partition: 3, from: 0, to: 100_000 },
  ];
  assert.deepEqual(sampleOf(ranges), [
    { partition: 2, from: 0, to: 2_000 },
    { partition: 3, from: 76_000, to: 100_000 },
    { partition: 0, from: 976_000, to: 1_000_000 },
  ]);
});
