import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { batch, noOp } from './batches.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';
import { settle } from './snapshot-parts.ts';

test('retention leaves an empty segment before a jump of the offsets, which a replay expects', async (t) => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const start = async () => {
    const manager = await openOn(disk.mount(), { ...SMALL, clock: new ManualClock() });
    return { manager, writer: await Writer.open(manager, ID, { retentionMs: -1 }) };
  };
  const first = await start();
  first.writer.log.append([noOp(1)], { term: 1, vote: 1, commit: 0 });
  await settle();
  await first.manager.close();
  const second = await start();
  await second.writer.appendBatch(batch({ baseOffset: 3e9 }));
  await second.writer.log.closeSegment();
  await second.manager.runPeriodicTasks();
  disk.kill();
  const { log } = (await start()).writer;
  await log.closeSegment();
  assert.equal((await readAll(log)).length, 1);
});
