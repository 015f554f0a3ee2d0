import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { constants } from 'node:os';
import { test } from 'node:test';
import { volumeSize } from '../../src/base/index.ts';
import { toDiskError } from '../../src/log/disk/node-file.ts';
import { nodeDisk } from '../../src/log/index.ts';
import { folderError } from '../../src/object-store/folder-errors.ts';
import { ExitCode, exitCodeOfStart } from '../../src/server/process/exit-code.ts';
import { DiskBudget } from '../../src/web/store/index.ts';
import { withFolder } from '../log/opened.ts';

test('an exhausted quota is a full disk, although Node has no name for it', { skip: !constants.errno.EDQUOT }, () => {
  const errno = -constants.errno.EDQUOT;
  const error = Object.assign(new Error('write failed'), { errno, code: `Unknown system error ${errno}` });
  const onDisk = toDiskError(error, 'write', 'file');
  assert.equal(onDisk.code, 'ENOSPC');
  assert.match(onDisk.message, /quota/);
  assert.equal(exitCodeOfStart(onDisk), ExitCode.StartAgain);
  assert.match(folderError(error, 'write', 'store').message, /quota/);
});

test('sizes of a disk count in fragments, or in blocks if their size is unknown', async (t) => {
  const counts = { blocks: 2 ** 20, bavail: 2 ** 14, bsize: 2 ** 20 };
  assert.deepEqual(volumeSize(counts), { totalBytes: 2 ** 40, freeBytes: 2 ** 34 });
  t.mock.method(fs.promises, 'statfs', async () => ({ ...counts, frsize: 2 ** 12 }));
  t.mock.method(fs, 'statfsSync', () => ({ ...counts, frsize: 2 ** 12 }));
  syncBuiltinESMExports();
  t.after(() => {
    t.mock.restoreAll();
    syncBuiltinESMExports();
  });
  await withFolder(async (folder) => {
    assert.deepEqual(await (await nodeDisk(folder)).space!(), { totalBytes: 2 ** 32, freeBytes: 2 ** 26 });
    assert.equal(new DiskBudget().room(folder), 'short');
  });
});
