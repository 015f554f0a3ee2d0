import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import type { Disk } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { buildBatch, readRecords } from '../../src/protocol/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, readAll, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

const FIRST = 'orders-0/00000000000000000000';
const SETTINGS = { cleanupCompact: true, cleanupDelete: false, minCleanableDirtyRatio: 0.01, fileDeleteDelayMs: 0 };

async function until(condition: () => boolean): Promise<void> {
  for (let hops = 0; !condition() && hops < 5_000; hops++) await new Promise((resolve) => setImmediate(resolve));
}

test('a compaction that begins while strays are removed keeps its file, although a stray had the name', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const options = { walBytesMax: 4 << 16, walSlotBytes: 1 << 16 };
  const before = disk.mount();
  const first = await openOn(before, { ...options, clock: new ManualClock() });
  const writer = await Writer.open(first, ID, SETTINGS);
  for (const [baseOffset, key] of ['a', 'b', 'c'].entries()) {
    const record = { key: Buffer.from(key), value: Buffer.from(key), timestamp: 1 };
    await writer.appendBatch(buildBatch([record], { baseOffset, partitionLeaderEpoch: 1 }));
    await writer.log.closeSegment();
  }
  // What a kill in the first compaction leaves.
  for (const suffix of ['.index', '.log'])
    await (await before.open(`${FIRST}${suffix}.1.cleaned`, { create: true, write: true })).close();
  await first.close();

  const mounted = disk.mount();
  const [mayRead, mayRemove] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let [isArmed, isMapping, isRemoving] = [false, false, false];
  const open: Disk['open'] = async (path, how) => {
    if (isArmed && !isMapping && path === `${FIRST}.log`) {
      isMapping = true;
      await mayRead.promise;
    }
    return await mounted.open(path, how);
  };
  // The removal of the first stray is slow.
  const remove: Disk['remove'] = async (path) => {
    await mounted.remove(path);
    if (!isMapping || isRemoving || path !== `${FIRST}.index.1.cleaned`) return;
    isRemoving = true;
    await mayRemove.promise;
  };
  const clock = new ManualClock();
  const manager = await openOn(overridden(mounted, { open, remove }), { ...options, clock });
  const log = (await Writer.open(manager, ID, SETTINGS)).log as UnifiedLog;
  isArmed = true;
  clock.advance(15_000);
  await until(() => isMapping);
  assert.ok(isMapping, 'compaction reads the keys');
  const round = manager.runPeriodicTasks();
  await until(() => isRemoving);
  assert.ok(isRemoving, 'retention removes strays');
  mayRead.resolve();
  await until(() => log.segments.cleanCount > 0);
  mayRemove.resolve();
  await round;

  const records = (await readAll(log)).flatMap((bytes) => readRecords(bytes, 0, { uncompressedBytesMax: 1 << 20 }));
  assert.deepEqual(
    records.map(({ key }) => `${key}`),
    ['a', 'b', 'c'],
  );
});
