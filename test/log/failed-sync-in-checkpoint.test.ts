import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { DiskError } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { settle } from './snapshot-parts.ts';

for (const code of ['ENOSPC', 'EIO'] as const)
  test(`a failed sync stops the node, also if the same checkpoint cannot open another file (${code})`, async (t) => {
    const simulated = new SimulatedDisk({ random: new SeededRandom(1) });
    t.after(() => simulated.kill());
    const mounted = simulated.mount();
    let isFailing = false;
    let failedSyncs = 0;
    const sync = async (): Promise<void> => {
      await nextTurn();
      failedSyncs++;
      throw new DiskError('ESYNC', 'cannot sync');
    };
    const disk = overridden(mounted, {
      async open(path, options) {
        if (isFailing && path.startsWith('orders-1/')) throw new DiskError(code, 'cannot open');
        const file = await mounted.open(path, options);
        return isFailing && path.startsWith('orders-2/') ? overridden(file, { sync }) : file;
      },
    });
    const fatal: string[] = [];
    const manager = await openOn(disk, {
      ...SMALL,
      openFilesMax: 0,
      clock: new ManualClock(),
      onFatal: ({ message }) => void fatal.push(message),
    });
    for (const partition of [1, 2]) {
      const writer = await Writer.open(manager, { ...ID, partition });
      await writer.append();
      (await writer.log.copySegments(0, true)).release();
    }
    isFailing = true;
    await assert.rejects(manager.checkpoint());
    await settle();
    assert.equal(failedSyncs, 1);
    assert.match(fatal.join(), /cannot sync/);
  });
