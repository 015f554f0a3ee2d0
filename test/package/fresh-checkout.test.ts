import assert from 'node:assert/strict';
import { cp, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { withFolder } from '../support/process.ts';
import { runProgram } from '../support/system/tools.ts';

test('npm pack refuses a checkout without the build tools, and says what to do', async () => {
  await withFolder(async (folder) => {
    for (const name of ['package.json', 'tools/check-build-tools.mjs'])
      await cp(new URL(`../../${name}`, import.meta.url), join(folder, name));
    const { code, output } = await runProgram('npm', ['pack', '--offline', '--pack-destination', folder, folder]);
    assert.notEqual(code, 0);
    assert.match(output, /Run npm ci first/);
    assert.deepEqual((await readdir(folder)).sort(), ['package.json', 'tools']);
  });
});
