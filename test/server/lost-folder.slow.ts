import assert from 'node:assert/strict';
import { once } from 'node:events';
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { within } from '../support/patience.ts';
import { startProcess, withFolder } from '../support/process.ts';

test('a server whose data folder was moved exits with the reason, and with the code that asks for an operator', async (t) => {
  await withFolder(async (outer) => {
    const folder = join(outer, 'data');
    const { child, log } = await startProcess(t, folder);
    const ended = once(child, 'close');
    await rename(folder, join(outer, 'elsewhere'));
    assert.deepEqual(await within(ended, 'the server ends'), [1, null]);
    assert.match(
      log(),
      /the server stops at once: .*data was deleted, renamed or unmounted while the server was using it/,
    );
  });
});

test('a server that is stopped after its data folder was moved reports a failure', async (t) => {
  await withFolder(async (outer) => {
    const folder = join(outer, 'data');
    const server = await startProcess(t, folder);
    await rename(folder, join(outer, 'elsewhere'));
    assert.notEqual(await server.end('SIGTERM'), 0);
    assert.match(server.log(), /while the server was using it/);
  });
});
