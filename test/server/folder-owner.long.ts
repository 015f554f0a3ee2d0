import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { withFolder } from '../support/process.ts';

const NOBODY = 65_534;
/** Root may write everywhere. The modules are loaded first, because another user may not be able to read them. */
const START = `
  const { Chronik } = await import(${JSON.stringify(import.meta.resolve('../../src/server/index.ts'))});
  await (await Chronik.start()).stop();
  if (process.getuid() === 0) process.setuid(${NOBODY});
  for (const folder of process.argv.slice(1))
    await Chronik.start({ storage: { folder } }).then((server) => server.stop(), ({ message }) => console.log(message));`;

test('a start that may not write names the folder, its owner, the user and the remedy', {
  skip: process.platform === 'win32',
}, async () => {
  await withFolder(async (top) => {
    const [closed, used] = [join(top, 'closed'), join(top, 'used')];
    mkdirSync(closed, 0o555);
    mkdirSync(used);
    writeFileSync(join(used, 'format'), '', { mode: 0o000 });
    for (const folder of [top, used]) chmodSync(folder, 0o777);
    const args = ['--input-type=module', '-e', START, closed, join(closed, 'below/data'), used];
    const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 60_000 });
    const owner = process.getuid!();
    const rest = owner === 0 ? `${NOBODY}. Run the server as its owner` : `${owner}. Let its owner`;
    const lines = stdout.split('\n');
    for (const [at, [path, mode]] of [
      [closed, 555],
      [closed, 555],
      [join(used, 'format'), 0],
    ].entries()) {
      const advice = `${path} belongs to user ${owner} (mode ${mode}), and the server runs as user ${rest}`;
      assert.ok(lines[at]?.includes(advice), stdout + stderr);
    }
  });
});
