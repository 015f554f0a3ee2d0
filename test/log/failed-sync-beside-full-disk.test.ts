import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { DiskError } from '../../src/log/disk/disk.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { settle } from './snapshot-parts.ts';

const CACHING = { writeCaching: { flushMs: 60_000, flushBytes: 1 << 20, flushRecords: 1_000 } };

test('a failed sync stops the node, also if another flush finds the disk full at the same time', async (t) => {
  const simulated = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => simulated.kill());
  const mounted = simulated.mount();
  let failedSyncs = 0;
  const disk = overridden(mounted, {
    async makeFolder(path) {
      if (path === 'orders-2') throw new DiskError('ENOSPC', 'no room');
      await mounted.makeFolder(path);
    },
    async syncFolder(path) {
      if (path !== 'orders-3') return await mounted.syncFolder(path);
      failedSyncs++;
      throw new DiskError('ESYNC', 'cannot sync');
    },
  });
  const fatal: string[] = [];
  const manager = await openOn(disk, {
    ...SMALL,
    clock: new ManualClock(),
    onFatal: ({ message }) => void fatal.push(message),
  });
  const writers: Writer[] = [];
  for (const partition of [1, 2, 3]) writers.push(await Writer.open(manager, { ...ID, partition }, CACHING));
  // The other two are flushed together after the first.
  await Promise.all(writers.map((writer) => writer.append({ values: ['x'.repeat(20_000)] })));
  await settle();
  assert.equal(failedSyncs, 1);
  assert.match(fatal.join(), /cannot sync/);
});
