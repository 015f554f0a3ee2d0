import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import type { LogManager } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { logId, openOn, Writer } from './opened.ts';
import { settle } from './snapshot-parts.ts';

const LIMITS = { tailBytesMax: 64_000, walBytesMax: 4 << 16, walSlotBytes: 1 << 16 };

test('a flush that misses the file of the open segment takes only its partition offline, also after a restart', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const fatal: string[] = [];
  const open = (): Promise<LogManager> =>
    openOn(disk.mount(), { ...LIMITS, clock: new ManualClock(), onFatal: ({ message }) => void fatal.push(message) });
  const first = await open();
  await (await Writer.open(first, logId('bad'))).append();
  await first.close();
  disk.removeFile(disk.paths().find((path) => path.endsWith('.log'))!);

  const reasons: (string | undefined)[] = [];
  for (let start = 0; start < 2; start++) {
    const manager = await open();
    const bad = await Writer.open(manager, logId('bad'));
    // Enough for a flush, which the next start repeats.
    if (start === 0) await bad.append({ values: ['x'.repeat(10_000)] });
    await settle();
    reasons.push(bad.log.failure?.reason);
    await (await Writer.open(manager, logId('good'))).append();
    disk.kill();
  }
  assert.deepEqual(fatal, []);
  assert.deepEqual(reasons, ['damaged', 'damaged']);
});
