import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { test } from 'node:test';
import { runInProcess } from '../support/run-command.ts';

/** Packages that only the client library for records uses. */
function recordPackages(): string[] {
  return Object.keys(createRequire(import.meta.url).cache).filter((path) =>
    /node_modules\/(ajv|mnemonist)\//.test(path),
  );
}

test('a command that handles no records starts without the client library for records', async () => {
  await runInProcess(['topic', '--help']);
  assert.deepEqual(recordPackages(), []);
  await runInProcess(['produce', '--help']);
  assert.notDeepEqual(recordPackages(), [], 'these packages belong to the library');
});
