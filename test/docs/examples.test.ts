import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from './pages.ts';

test('the code in the guide to testing is that of examples/, which compat/deployment/test-mode.sh runs', () => {
  const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
  const examples = globSync('examples/{*/*.{mts,py,go},java/src/**/*.java}', { cwd: ROOT }).map(read);
  const blocks = [...read('docs/testing.md').matchAll(/^```(?:ts|python|java|go)\n(.+?)^```/gms)];
  assert.equal(blocks.length, 4);
  for (const [, code] of blocks)
    assert.ok(
      examples.some((example) => example.includes(code!)),
      code,
    );
});
