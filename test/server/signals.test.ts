import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

const STOPPED = 42;

test('a SIGTERM that arrives while the program is loading stops the server', () => {
  const program = `
    import { stopOnSignals } from '${new URL('../../src/server/process/signals.ts', import.meta.url)}';
    process.on('SIGTERM', () => process.exit(1));
    process.kill(process.pid, 'SIGTERM');
    stopOnSignals({ server: () => undefined, logger: { info() {} }, exit: () => process.exit(${STOPPED}) });
    setTimeout(() => {}, 5_000);`;
  assert.equal(spawnSync(process.execPath, ['--input-type=module', '--eval', program]).status, STOPPED);
});
