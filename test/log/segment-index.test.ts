import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SegmentIndex } from '../../src/log/segment/segment-index.ts';

test('offsets beyond 2 GiB of a segment are searched from the last position that the index can hold', () => {
  const index = new SegmentIndex(0, 1, 0);
  index.addPlace(10, 2 ** 31 - 100, 11);
  index.addPlace(20, 2 ** 31 + 100, 21);
  assert.equal(index.placeForOffset(30)?.position, 2 ** 31 - 100);
});
