import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gapStart, LONG_GAP_OFFSETS } from '../../src/client/index.ts';

test('the start of a long gap is found with few reads, and no record is left out', async () => {
  for (const offsets of [[], [5], [0, 123_456_789], [999_999_999]]) {
    let reads = 0;
    const found = await gapStart(0, 1_000_000_000, async function* (from, to) {
      reads++;
      yield [];
      yield offsets.filter((offset) => offset >= from && offset < to);
    });
    const end = (offsets.at(-1) ?? -1) + 1;
    assert.ok(found >= end && found <= end + LONG_GAP_OFFSETS && reads < 20, `${found} after ${reads} reads`);
  }
});
