import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { DiskError } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

const SETTINGS = { segmentBytesMax: 5_000, fileDeleteDelayMs: 0, retentionMs: -1, retentionBytes: 10_000 };
const DAMAGED = `orders-0/${'0'.repeat(20)}.index`;

test('retention goes on although one file of an expired segment cannot be removed', async (t) => {
  const simulated = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => simulated.kill());
  const mounted = simulated.mount();
  const disk = overridden(mounted, {
    async remove(path) {
      if (path === DAMAGED) throw new DiskError('EIO', 'structure needs cleaning');
      await mounted.remove(path);
    },
  });
  const manager = await openOn(disk, { ...SMALL, clock: new ManualClock() });
  const writer = await Writer.open(manager, ID, SETTINGS);
  const { log } = writer;
  for (let round = 0; round < 3; round++) {
    const before = log.logEndOffset;
    for (let at = 0; at < 30; at++) await writer.append({ values: ['x'.repeat(900)] });
    await log.closeSegment();
    await manager.runPeriodicTasks();
    assert.ok(log.localStartOffset > before, `round ${round} leaves the start at ${log.localStartOffset}`);
  }
  assert.equal(simulated.paths().filter((path) => /^orders-0\/\d+\.log$/.test(path)).length, log.segmentCount);
});
