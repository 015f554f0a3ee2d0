import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { filesOf, ROOT, readPage } from './pages.ts';

const DELETING = [
  /\b(rm|rmSync|rmdir|unlink|unlinkSync|renameSync)\(|(await |promises\.)rename\(/,
  /([dD]isk|[sS]tore|\bdata|\bsource|\bown)\.(remove|rename)\(|\.(removeFolder|truncate)\(/,
  /\.(deleteRecordsBefore|expireBefore|deleteTopic|giveUp)\(/,
  /\b(logs|replicas)\.delete\(id\)|\b(replicas|opener)\.rebuild\(|\bowner\.(rewrite|repair|install|dropDead|raiseStart)\(/,
];

test('the page on deletions names every file that deletes or replaces data', () => {
  const named = readPage('docs/internals/deletions.md').spans.filter((span) => span.startsWith('src/'));
  const deleting = filesOf('src/**/*.ts').filter((path) => {
    const code = readFileSync(join(ROOT, path), 'utf8');
    return DELETING.some((call) => call.test(code));
  });
  assert.ok(deleting.includes('src/log/segment-owner.ts'));
  const unnamed = deleting.filter((path) => !named.some((name) => path.startsWith(name)));
  assert.deepEqual(unnamed, [], 'add each to docs/internals/deletions.md, with the fact that permits the deletion');
});
