import assert from 'node:assert/strict';
import fs from 'node:fs';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { type Disk, DiskError, type LogManagerOptions, nodeDisk } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, SMALL, Writer, withFolder } from './opened.ts';
import { overridden } from './overridden.ts';
import { settle } from './snapshot-parts.ts';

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

const CACHING = { writeCaching: { flushMs: 60_000, flushBytes: 1 << 20, flushRecords: 1_000 } };

function mountedDisk(t: TestContext): Disk {
  const simulated = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => simulated.kill());
  return simulated.mount();
}

/** Opens a node whose clock stands still. `fatal` collects the messages of the errors that stop it. */
async function openWatched(disk: Disk, options: Partial<LogManagerOptions> = {}) {
  const fatal: string[] = [];
  const manager = await openOn(disk, {
    ...SMALL,
    ...options,
    clock: new ManualClock(),
    onFatal: ({ message }) => void fatal.push(message),
  });
  return { manager, fatal };
}

test('a failed sync stops the node, also if another flush finds the disk full at the same time', async (t) => {
  const mounted = mountedDisk(t);
  let failedSyncs = 0;
  const disk = overridden(mounted, {
    async makeFolder(path) {
      if (path === 'orders-2') throw new DiskError('ENOSPC', 'no room');
      await mounted.makeFolder(path);
    },
    async syncFolder(path) {
      if (path !== 'orders-3') return await mounted.syncFolder(path);
      failedSyncs++;
      throw new DiskError('ESYNC', 'cannot sync');
    },
  });
  const { manager, fatal } = await openWatched(disk);
  const writers: Writer[] = [];
  for (const partition of [1, 2, 3]) writers.push(await Writer.open(manager, { ...ID, partition }, CACHING));
  // The other two are flushed together after the first.
  await Promise.all(writers.map((writer) => writer.append({ values: ['x'.repeat(20_000)] })));
  await settle();
  assert.equal(failedSyncs, 1);
  assert.match(fatal.join(), /cannot sync/);
});

for (const code of ['ENOSPC', 'EIO'] as const)
  test(`a failed sync stops the node, also if the same checkpoint cannot open another file (${code})`, async (t) => {
    const mounted = mountedDisk(t);
    let isFailing = false;
    let failedSyncs = 0;
    const sync = async (): Promise<void> => {
      await nextTurn();
      failedSyncs++;
      throw new DiskError('ESYNC', 'cannot sync');
    };
    const disk = overridden(mounted, {
      async open(path, options) {
        if (isFailing && path.startsWith('orders-1/')) throw new DiskError(code, 'cannot open');
        const file = await mounted.open(path, options);
        return isFailing && path.startsWith('orders-2/') ? overridden(file, { sync }) : file;
      },
    });
    const { manager, fatal } = await openWatched(disk, { openFilesMax: 0 });
    for (const partition of [1, 2]) {
      const writer = await Writer.open(manager, { ...ID, partition });
      await writer.append();
      (await writer.log.copySegments(0, true)).release();
    }
    isFailing = true;
    await assert.rejects(manager.checkpoint());
    await settle();
    assert.equal(failedSyncs, 1);
    assert.match(fatal.join(), /cannot sync/);
  });
