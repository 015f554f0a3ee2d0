import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { DEFAULT_LOG_SETTINGS } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';

for (const [name, limit, round] of [
  ['retention.bytes', { retentionMs: -1, retentionBytes: 3_500 }, 1],
  ['compaction', { cleanupDelete: false, cleanupCompact: true, minCleanableDirtyRatio: 0 }, 2],
] as const) {
  test(`${name} takes no account of records that arrive after the settings were asked for`, async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(1) });
    const manager = await openOn(disk.mount(), { ...SMALL, clock: new ManualClock() });
    const settings = { ...DEFAULT_LOG_SETTINGS, ...limit };
    const writer = await Writer.open(manager, ID, settings);
    const fill = async (): Promise<void> => {
      for (const key of ['a', 'b', 'c']) {
        await writer.append({ keys: [key], values: ['.'.repeat(1_000)] });
        await writer.log.closeSegment();
      }
    };
    await fill();
    let asked = 0;
    manager.setCurrentSettings(async () => {
      if (++asked === round) await fill();
      return () => settings;
    });
    await manager.runPeriodicTasks();
    assert.equal((await readAll(writer.log)).length, 6);
    await manager.runPeriodicTasks();
    assert.ok((await readAll(writer.log)).length < 6);
  });
}
