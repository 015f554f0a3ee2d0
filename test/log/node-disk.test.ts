import assert from 'node:assert/strict';
import fs from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { nodeDisk } from '../../src/log/index.ts';

test('without file handles the disk reports ENOSPC, so that the log tries again', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'chronik-test-'));
  const disk = await nodeDisk(folder);
  const open = t.mock.method(fs, 'open', (...args: unknown[]) => {
    const done = args.at(-1) as (error: Error) => void;
    done(Object.assign(new Error('too many open files'), { code: 'EMFILE' }));
  });
  syncBuiltinESMExports();
  try {
    await assert.rejects(disk.open('file', { create: true, write: true }), { code: 'ENOSPC' });
  } finally {
    open.mock.restore();
    syncBuiltinESMExports();
    await rm(folder, { recursive: true });
  }
});

test('the sync of a folder waits for a file handle, and says so once', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'chronik-test-'));
  const warnings: string[] = [];
  const disk = await nodeDisk(folder, (message) => warnings.push(message));
  const open = t.mock.method(fs.promises, 'open');
  for (const [call, code] of ['EMFILE', 'ENFILE', undefined, 'EIO'].entries()) {
    if (code !== undefined)
      open.mock.mockImplementationOnce(() => Promise.reject(Object.assign(new Error(code), { code })), call);
  }
  try {
    await disk.syncFolder('');
    // Windows does not sync folders.
    if (process.platform === 'win32') return;
    assert.equal(open.mock.callCount(), 3);
    assert.equal(warnings.filter((message) => message.includes('too many open files')).length, 1);
    await assert.rejects(disk.syncFolder(''), { code: 'ESYNC' });
  } finally {
    open.mock.restore();
    await rm(folder, { recursive: true });
  }
});
