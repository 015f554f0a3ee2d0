import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { DiskError } from '../../src/log/index.ts';
import { openOn, readAll, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

const LIMITS = { tailBytesMax: 64 << 20, walBytesMax: 16 << 16, walSlotBytes: 1 << 16, bypassPageCache: false };

// A file system that copies on write can find that it has no room only when it syncs.
test('a commit that failed, but is whole, does not count if the next file begins in its place', async () => {
  for (const later of [0, 1, 3]) {
    const disk = new SimulatedDisk({ random: new SeededRandom(1) });
    const mounted = disk.mount();
    let isFull = false;
    const full = overridden(mounted, {
      open: async (path, options) => {
        const file = await mounted.open(path, options);
        if (!path.endsWith('.wal')) return file;
        return overridden(file, {
          write: async (...all) => {
            await file.write(...all);
            if (isFull) throw new DiskError('ENOSPC', 'no space left');
          },
        });
      },
    });
    const writer = await Writer.open(await openOn(full, LIMITS));
    await writer.append({ values: ['.'.repeat(40_000)] });
    isFull = true;
    await assert.rejects(writer.append({ values: ['refused'] }), { reason: 'disk-full' });
    isFull = false;
    await writer.append({ values: ['.'.repeat(40_000)] });
    for (let at = 0; at < later; at++) await writer.append({ values: ['later'] });
    const sizes = (await readAll(writer.log)).map(({ length }) => length);
    disk.kill();
    const manager = await openOn(disk.mount(), LIMITS);
    const found = await readAll((await Writer.open(manager)).log);
    assert.deepEqual(
      found.map(({ length }) => length),
      sizes,
    );
    await manager.close();
  }
});
