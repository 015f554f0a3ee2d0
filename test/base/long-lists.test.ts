import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maxOf, minOf, pushAll } from '../../src/base/index.ts';

test('a list can be longer than the arguments of a call', () => {
  const list = [-1];
  pushAll(list, Array(500_000).keys());
  assert.deepEqual([list.length, minOf(list), maxOf(list)], [500_001, -1, 499_999]);
  assert.deepEqual([minOf(list, -2), maxOf([], 0), maxOf([])], [-2, 0, Number.NEGATIVE_INFINITY]);
});
