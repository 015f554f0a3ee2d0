import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { DiskError } from '../../src/log/index.ts';
import { ID, openOn, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

const SETTINGS = { segmentBytesMax: 5_000, fileDeleteDelayMs: 0, retentionMs: -1, retentionBytes: 10_000 };

/** A log on a disk that has no room for a longer name while it is full. */
async function filled(t: TestContext) {
  const simulated = new SimulatedDisk({ random: new SeededRandom(1) });
  const mounted = simulated.mount();
  let isFull = false;
  const disk = overridden(mounted, {
    async rename(from, to) {
      if (isFull && from.startsWith('orders-0')) throw new DiskError('ENOSPC', 'no room');
      await mounted.rename(from, to);
    },
  });
  const manager = await openOn(disk, SMALL);
  t.after(() => manager.close());
  const writer = await Writer.open(manager, ID, SETTINGS);
  for (let at = 0; at < 60; at++) await writer.append({ values: ['x'.repeat(900)] });
  await writer.log.closeSegment();
  const whileFull = async (action: () => Promise<void>): Promise<void> => {
    isFull = true;
    await action().catch(() => undefined);
    isFull = false;
  };
  const segmentFiles = () => simulated.paths().filter((path) => /^orders-0\/\d+\.log$/.test(path));
  return { manager, log: writer.log, whileFull, segmentFiles };
}

test('retention removes the segments that a full disk has refused to rename', async (t) => {
  const { manager, log, whileFull, segmentFiles } = await filled(t);
  await whileFull(() => manager.runPeriodicTasks());
  await manager.runPeriodicTasks();
  assert.ok(log.localStartOffset > 0);
  assert.equal(segmentFiles().length, log.segmentCount);
});

test('a repeated deletion removes the folder that a full disk has refused to rename', async (t) => {
  const { manager, whileFull, segmentFiles } = await filled(t);
  await whileFull(() => manager.delete(ID));
  await manager.delete(ID);
  assert.deepEqual(segmentFiles(), []);
});
