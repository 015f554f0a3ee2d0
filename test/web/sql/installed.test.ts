import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { assertInstalled } from '../../../src/web/sql/installed.ts';

const missing = {
  statusCode: 503,
  message: 'SQL needs the package @duckdb/node-api: run npm install @duckdb/node-api where Chronik is installed',
};

test('without the engine, one line says how to install it', () => {
  assertInstalled();
  assert.throws(() => assertInstalled('file:///nonexistent/program.js'), missing);
});

test('an engine that is installed while the server runs is found', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'chronik-test-'));
  t.after(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'node_modules'));
  const program = pathToFileURL(join(folder, 'program.js')).href;
  assert.throws(() => assertInstalled(program), missing);
  const name = 'node_modules/@duckdb/node-api';
  cpSync(fileURLToPath(new URL(`../../../${name}`, import.meta.url)), join(folder, name), { recursive: true });
  assertInstalled(program);
});
