import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, readdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Chronik } from '../../src/server/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';

test('other accounts can read nothing in a new data folder', { skip: process.platform === 'win32' }, async () => {
  await withFolder(async (parent) => {
    const folder = join(parent, 'data');
    await (await Chronik.start({ storage: { folder }, topics: ['orders'] })).stop();
    const open: string[] = [];
    // The lock is empty.
    for (const name of ['.', ...(await readdir(folder, { recursive: true }))].filter((each) => each !== 'lock'))
      if (((await stat(join(folder, name))).mode & 0o077) !== 0) open.push(name);
    assert.deepEqual(open, []);
  });
});

test('a node without the web process deletes its index, and the vectors of deleted topics', async () => {
  await withFolder(async (folder) => {
    await (await Chronik.start({ storage: { folder } })).stop();
    const unused = [join(folder, 'search', 'id-0'), join(folder, 'vectors', 'id-model')];
    for (const each of unused) {
      await mkdir(each, { recursive: true });
      await writeFile(join(each, 'values'), 'ada@example.com');
    }
    await using _ = await Chronik.start({ storage: { folder } });
    await eventually(() => !unused.some(existsSync), 'the folders are gone');
  });
});
