import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytesText } from '../../src/base/index.ts';
import { formatBytes } from '../../ui/src/format.ts';

test('pages and commands show a size alike', () => {
  for (const bytes of [0, 999, 1_024, 9_200_000, 9_980_000, 999_600, 1_073_741_824])
    assert.equal(formatBytes(bytes), bytesText(bytes));
});
