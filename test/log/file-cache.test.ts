import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DiskError, type DiskFile } from '../../src/log/disk/disk.ts';
import { FileCache } from '../../src/log/disk/file-cache.ts';
import { overridden } from './overridden.ts';

test('a failed open leaves a newer file of that path in the cache', async () => {
  const mounted = new SimulatedDisk({ random: new SeededRandom(1) }).mount();
  const slow = Promise.withResolvers<DiskFile>();
  const disk = overridden(mounted, { open: (path, use) => (use.create ? mounted.open(path, use) : slow.promise) });
  const files = new FileCache(disk, 8);
  const failing = files.use('file', {}, (file) => file.sizeBytes());
  await files.forget('file');
  await files.use('file', { create: true }, (file) => file.sizeBytes());
  slow.reject(new DiskError('ENOENT', 'no such file'));
  await assert.rejects(failing, { code: 'ENOENT' });
  assert.equal(files.openCount, 1);
  await files.close();
});
