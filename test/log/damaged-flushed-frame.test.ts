import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { ManualClock } from './manual-clock.ts';
import { firstValues, openOn, readAll, SMALL, Writer } from './opened.ts';

const WAL_FILE = 'wal/0001.wal';

test('damage in the write-ahead log does no harm if the checkpoint has that entry in a segment', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const open = () => openOn(disk.mount(), { ...SMALL, clock: new ManualClock() });
  const first = await open();
  await (await Writer.open(first)).append({ values: ['needle'] });
  await first.close();
  await (await Writer.open(await open())).append({ values: ['later'] });
  disk.kill();
  disk.rot(WAL_FILE, disk.contents(WAL_FILE).indexOf('needle'));

  const { log } = await Writer.open(await open());
  assert.equal(log.failure?.message, undefined);
  assert.deepEqual(firstValues(await readAll(log)), ['needle', 'later']);
  disk.kill();
});
