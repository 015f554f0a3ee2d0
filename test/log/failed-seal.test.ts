import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { DEFAULT_LOG_SETTINGS } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { openOn, readAll, SMALL, Writer } from './opened.ts';
import { settle } from './snapshot-parts.ts';

test('a segment that found no room for its indexes, and then stays open, gets all of its next batch', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const open = () => openOn(disk.mount(), { ...SMALL, clock: new ManualClock(), directSegmentWrites: () => false });
  const manager = await open();
  const writer = await Writer.open(manager);
  const { log } = writer;
  // A flush writes whole blocks, which end within the last batch.
  for (let count = 0; count < 4; count++) await writer.append({ values: ['x'.repeat(20_000)] });
  await settle();
  const expected = await readAll(log);

  disk.refusesWrites = true;
  log.updateSettings({ ...DEFAULT_LOG_SETTINGS, segmentBytesMax: 30_000 });
  await assert.rejects(log.closeSegment(), { reason: 'disk-full' });
  log.updateSettings(DEFAULT_LOG_SETTINGS);
  disk.refusesWrites = false;
  await manager.close();

  assert.deepEqual(await readAll((await Writer.open(await open())).log), expected);
  disk.kill();
});
