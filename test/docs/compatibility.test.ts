import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

test('the next run of the clients keeps the notes of the compatibility page', () => {
  assert.ok(
    read('docs/compatibility.md').endsWith(read('compat/protocol/clients/compatibility-notes.md')),
    'docs/compatibility.md is generated: make the same change in compat/protocol/clients/compatibility-notes.md',
  );
});
