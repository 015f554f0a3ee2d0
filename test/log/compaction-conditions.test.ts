import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { ManualClock } from './manual-clock.ts';
import { logId, openOn, readAll, Writer } from './opened.ts';

test('a full segment is compacted although the batch that closes it is not flushed yet', async () => {
  const clock = new ManualClock();
  const manager = await openOn(new SimulatedDisk({ random: new SeededRandom(1) }).mount(), { clock });
  const settings = { segmentBytesMax: 10_000, cleanupCompact: true, minCleanableDirtyRatio: 0.01 };
  const writer = await Writer.open(manager, logId('t'), settings);
  for (let count = 1; count <= 5; count++) {
    await writer.append({ keys: ['key'], values: ['x'.repeat(6_000)], timestamps: [clock.nowMs] });
    await manager.runPeriodicTasks();
    // One record in the open segment, and one before it.
    assert.ok(writer.log.sizeBytes < 13_000, `${writer.log.sizeBytes} bytes after ${count} records`);
  }
  await manager.close();
});

test('a pass is discarded when compaction is turned off, also if the log may begin in an object store', async () => {
  const manager = await openOn(new SimulatedDisk({ random: new SeededRandom(1) }).mount());
  const writer = await Writer.open(manager, logId('t'), { cleanupCompact: true, cleanupDelete: false });
  const { log } = writer;
  for (let count = 0; count < 5; count++) await writer.append({ keys: ['key'] });
  Object.defineProperties(log, {
    startMayFall: { value: true },
    isBeingCompacted: { set: () => log.updateSettings({ ...log.settings, cleanupCompact: false }) },
  });
  await manager.cleanUp();
  assert.equal(log.settings.cleanupCompact, false);
  assert.equal((await readAll(log)).length, 5);
  await manager.close();
});
