import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { renderConfigReference } from '../../tools/generate-config-docs.ts';

test('the reference of settings denies no feature that the server has', () => {
  assert.doesNotMatch(
    renderConfigReference(),
    /no quotas|Tiered storage is not offered|must be one listener|authorizer\.class\.name.*Rejected/,
  );
});

test('the pages that the texts of settings name exist', () => {
  const pages = renderConfigReference().match(/docs\/[\w-]+\.md/g) ?? [];
  assert.notEqual(pages.length, 0);
  for (const page of pages) assert.ok(existsSync(new URL(`../../${page}`, import.meta.url)), page);
});
