import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';

const root = join(import.meta.dirname, '../..');
const { postprepare } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).scripts;
/** Scripts that imitate the Node of a checkout, and whether it is to be kept. */
const NODES = [
  ['has no loader, as with musl', '#!/no/such/loader\n', false],
  ['lacks symbols, as with gcompat', '#!/bin/sh\nexit 127\n', false],
  ['runs', `#!/bin/sh\nexec '${process.execPath}' "$@"\n`, true],
] as const;

for (const [name, script, isKept] of NODES) {
  test(`the commands work after npm ci if the Node of the checkout ${name}`, {
    skip: process.platform === 'win32',
  }, (t) => {
    const cwd = mkdtempSync(join(tmpdir(), 'chronik-checkout-'));
    t.after(() => rmSync(cwd, { recursive: true }));
    for (const path of ['bin/chronik', 'tools/drop-own-node.sh', 'tools/try-own-node.mjs'])
      cpSync(join(root, path), join(cwd, path));
    for (const path of ['tools/build.mjs', 'tools/warm-compile-cache.mjs', 'bin/launch.mjs'])
      writeFileSync(join(cwd, path), "console.log('ran')");
    const [own, commands] = [join(cwd, 'node_modules/node/bin/node'), join(cwd, 'node_modules/.bin')];
    for (const folder of [dirname(own), commands]) mkdirSync(folder, { recursive: true });
    writeFileSync(own, script, { mode: 0o755 });
    symlinkSync(own, join(commands, 'node'));
    const env = { PATH: [commands, dirname(process.execPath), '/usr/bin', '/bin'].join(':') };
    const output = execFileSync('sh', ['-c', `${postprepare} && bin/chronik`], { cwd, env, stdio: 'pipe' });
    assert.deepEqual([String(output), existsSync(own)], ['ran\n'.repeat(3), isKept]);
  });
}
