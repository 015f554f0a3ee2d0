import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { memoryDisk } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { openOn, readAll, SMALL, Writer } from './opened.ts';

/** The last byte of the leader epoch of a batch. */
const EPOCH_AT = 15;

test('a damaged leader epoch is found in a segment that came with a snapshot', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const managers = [await openOn(memoryDisk(), SMALL), await openOn(disk.mount(), SMALL)] as const;
  try {
    const leader = await Writer.open(managers[0]);
    const { log } = await Writer.open(managers[1]);
    await leader.append();
    await leader.log.closeSegment();
    const snapshot = await leader.log.exportSnapshot();
    const install = await log.installSnapshot(snapshot.manifest);
    await install.write(0, 0, await snapshot.read(0, 0, snapshot.segments[0]!.sizeBytes));
    await install.finish();
    snapshot.release();
    await (log as UnifiedLog).owner.settled();
    disk.rot('orders-0/00000000000000000000.log', EPOCH_AT);
    await assert.rejects(readAll(log), { reason: 'damaged' });
  } finally {
    for (const manager of managers) await manager.close();
  }
});
