import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import type { Disk, LogId, LogManager } from '../../src/log/index.ts';
import { logId, openOn, readAll, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

const SEGMENTS = { segmentBytesMax: 1_000, fileDeleteDelayMs: 0 };

/** Makes folders the same whose names differ only in case, as on macOS and Windows. Keeps the case of the first. */
function ignoringCase(disk: Disk): Disk {
  const real = async (path: string): Promise<string> => {
    const [folder = '', ...rest] = path.split('/');
    const names = await disk.list('');
    const found = names.find((name) => name.toLowerCase() === folder.toLowerCase()) ?? folder;
    return [found, ...rest].join('/');
  };
  return overridden(disk, {
    ignoresCase: true,
    open: async (path, options) => disk.open(await real(path), options),
    list: async (folder) => disk.list(folder === '' ? '' : await real(folder)),
    makeFolder: async (path) => disk.makeFolder(await real(path)),
    rename: async (from, to) => disk.rename(await real(from), await real(to)),
    remove: async (path) => disk.remove(await real(path)),
    removeFolder: async (path) => disk.removeFolder(await real(path)),
    syncFolder: async (path) => disk.syncFolder(path === '' ? '' : await real(path)),
  });
}

describe('topics whose names differ only in case, on a file system that ignores it,', () => {
  const LOWER = logId('orders');
  const UPPER: LogId = { ...logId('2'), topic: 'Orders' };

  async function write(manager: LogManager, id: LogId, count: number): Promise<void> {
    const writer = await Writer.open(manager, id, SEGMENTS);
    for (let at = 0; at < count; at++) await writer.append({ values: [id.topic, 'x'.repeat(400)] });
  }

  /** Checks that a log has the records of its own topic, `count` in all. */
  async function check(manager: LogManager, id: LogId, count: number): Promise<void> {
    const { log } = await Writer.open(manager, id, SEGMENTS);
    assert.equal(log.failure, undefined);
    const batches = await readAll(log);
    assert.equal(batches.length, count);
    for (const batch of batches) assert.ok(batch.includes(id.topic));
  }

  it('have folders of their own, also after restarts and crashes', async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(3) });
    let manager = await openOn(ignoringCase(disk.mount()));
    for (const id of [LOWER, UPPER]) await write(manager, id, 10);
    for (const end of ['close', 'crash', 'close', 'close']) {
      if (end === 'crash') disk.crash();
      else await manager.close();
      manager = await openOn(ignoringCase(disk.mount()));
      await check(manager, LOWER, 10);
      await check(manager, UPPER, 10);
    }
    await manager.delete(LOWER);
    await manager.close();
    manager = await openOn(ignoringCase(disk.mount()));
    await check(manager, UPPER, 10);
    await write(manager, { ...LOWER, topicId: 'BBBBBBBBBBBBBBBBBBBBBQ' }, 5);
    await manager.close();
    manager = await openOn(ignoringCase(disk.mount()));
    await check(manager, UPPER, 10);
    await check(manager, { ...LOWER, topicId: 'BBBBBBBBBBBBBBBBBBBBBQ' }, 5);
    await manager.close();
  });

  it('leave nothing behind when they are deleted', async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(3) });
    let manager = await openOn(ignoringCase(disk.mount()));
    for (const id of [LOWER, UPPER]) await write(manager, id, 10);
    await manager.close();
    manager = await openOn(ignoringCase(disk.mount()));
    for (const id of [UPPER, LOWER]) await manager.delete(id);
    await manager.close();
    await (await openOn(ignoringCase(disk.mount()))).close();
    assert.deepEqual(
      disk.paths().filter((path) => /orders/i.test(path)),
      [],
    );
  });
});
