import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { assertInstalled } from '../../../src/web/sql/installed.ts';

const { packages } = JSON.parse(readFileSync(new URL('../../../package-lock.json', import.meta.url), 'utf8'));
const advice = `run npm install @duckdb/node-api@${packages['node_modules/@duckdb/node-api'].version} where Chronik is installed`;
const missing = { statusCode: 503, message: `SQL needs the package @duckdb/node-api: ${advice}` };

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

test('an engine outside the peer range is refused with its version, until it is replaced', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'chronik-test-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const engine = join(folder, 'node_modules/@duckdb/node-api');
  mkdirSync(engine, { recursive: true });
  const check = (version: string): void => {
    writeFileSync(join(engine, 'package.json'), JSON.stringify({ version }));
    assertInstalled(pathToFileURL(join(folder, 'program.js')).href);
  };
  for (const version of ['1.5.6-r.1', '2.0.0-r.1', '2.1.0-r.1', '3.0.0']) {
    const message = `SQL needs @duckdb/node-api 2.0.1 or a later patch, but finds ${version}: ${advice}`;
    assert.throws(() => check(version), { statusCode: 503, message });
  }
  const declared = packages[''].peerDependencies['@duckdb/node-api'].match(/\d\S+/g);
  for (const version of [...declared, '2.0.10-r.1']) check(version);
});
