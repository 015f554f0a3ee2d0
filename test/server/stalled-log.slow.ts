import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, openSync, readSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { freePort } from '../support/free-port.ts';
import { eventually, within } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';

const SERVER = new URL('../../bin/chronik-server', import.meta.url).pathname;

/** Repeats a call on a descriptor until it would block. */
function untilItWaits(call: () => void): void {
  try {
    for (;;) call();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
  }
}

test('a server whose log output is not read starts, serves and stops, and keeps its lines for a later reader', {
  skip: process.platform !== 'linux' && 'elsewhere a pipe cannot be opened anew',
}, async (t) => {
  await withFolder(async (folder) => {
    const pipe = join(folder, 'log');
    execFileSync('mkfifo', [pipe]);
    const reader = openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK);
    const writer = openSync(pipe, constants.O_WRONLY);
    const fill = (): void => untilItWaits(() => writeSync(reader, ' '));

    fill();
    const httpPort = await freePort();
    const ports = ['--kafka-port', '0', '--metrics-port', String(httpPort)];
    const child = spawn(SERVER, [...ports, '--data-dir', join(folder, 'data'), 'standalone'], {
      stdio: ['ignore', 'ignore', writer],
    });
    t.after(() => child.kill('SIGKILL'));
    const closed = once(child, 'close');
    const isReady = (): Promise<boolean> => fetch(`http://127.0.0.1:${httpPort}/health`).then(({ ok }) => ok);
    await eventually(() => {
      assert.equal(child.exitCode, null);
      return isReady().catch(() => false);
    }, 'the server is ready');

    let log = '';
    const buffer = Buffer.alloc(1 << 16);
    await eventually(() => {
      untilItWaits(() => {
        log += buffer.toString('utf8', 0, readSync(reader, buffer));
      });
      return log.includes('"started"');
    }, 'the log has the line of the start');

    fill();
    child.kill('SIGTERM');
    assert.deepEqual(await within(closed, 'the server ends'), [0, null]);
    closeSync(reader);
    closeSync(writer);
  });
});
