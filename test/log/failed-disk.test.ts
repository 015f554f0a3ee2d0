import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { type Disk, DiskError, nodeDisk } from '../../src/log/index.ts';
import { openOn, Writer, withFolder } from './opened.ts';
import { overridden } from './overridden.ts';

test('a node that failed to sync a segment rejects appends, and can be closed', { timeout: 30_000 }, async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(7) });
  const fatal: Error[] = [];
  const mounted = disk.mount();
  const open: Disk['open'] = async (path, options) => {
    const file = await mounted.open(path, options);
    const sync = async (): Promise<void> => {
      throw new DiskError('ESYNC', `cannot sync ${path}`);
    };
    return path.startsWith('orders-0/') ? overridden(file, { sync }) : file;
  };
  const manager = await openOn(overridden(mounted, { open }), {
    tailBytesMax: 1 << 20,
    walBytesMax: 4 << 16,
    walSlotBytes: 1 << 16,
    onFatal: (error) => fatal.push(error),
  });
  const writer = await Writer.open(manager);
  await writer.append();
  for (let at = 0; at < 400 && writer.error === undefined; at++) {
    void writer.append({ values: ['x'.repeat(2000)] }).catch(() => undefined);
    for (let turns = 0; turns < 5; turns++) await new Promise((resolve) => setImmediate(resolve));
  }
  assert.equal(writer.error?.reason, 'io-error', 'appends fail, and do not wait for ever');
  await manager.close();
  assert.equal(fatal.length, 1);
});

test('a failed sync of a folder is reported like that of a file, because names may be lost', async (context) => {
  await withFolder(async (folder) => {
    const disk = await nodeDisk(folder);
    context.mock.method(fs, 'fsync', (_: number, done: fs.NoParamCallback) => done(new Error('input/output error')));
    await assert.rejects(disk.syncFolder(''), { code: 'ESYNC' });
  });
});
