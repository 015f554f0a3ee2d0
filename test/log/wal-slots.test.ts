import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { WalSlots } from '../../src/log/wal/wal-slots.ts';

const KIB = 1 << 10;
const FULL_SIZE = Array.from({ length: 7 }, () => '1024');

/**
 * Takes slots one after the other; each is filled and then covered by a checkpoint. Returns their sizes in KiB, with a
 * mark where the next one was created only when it was taken.
 */
async function rotated(slotBytes: number, totalBytesMax: number, commitBytes: number): Promise<readonly string[]> {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const mounted = disk.mount();
  await mounted.makeFolder('wal');
  const slots = new WalSlots({ disk: mounted, slotBytes, totalBytesMax, sync: true, hasRoomFor: () => true });
  slots.prepareFirst();
  await idle(disk);
  const taken: string[] = [];
  for (let generation = 1; generation <= 8; generation++) {
    const before = await mounted.list('wal');
    const slot = await slots.take(commitBytes, generation, generation, false);
    assert.ok(slot !== undefined);
    const isNew = (await mounted.list('wal')).length > before.length;
    taken.push(`${slot.sizeBytes / KIB}${isNew ? ' created late' : ''}`);
    slots.prepare();
    slots.noteUsed(slot, slot.sizeBytes);
    await idle(disk);
    await slots.recycleBelow(generation);
  }
  await slots.close();
  return taken;
}

/** Resolves when nothing uses the disk any more. */
async function idle(disk: SimulatedDisk): Promise<void> {
  for (let before = -1; before !== disk.operationCount; ) {
    before = disk.operationCount;
    for (let turns = 0; turns < 5; turns++) await new Promise((resolve) => setImmediate(resolve));
  }
}

test('files of the write-ahead log are created before they are needed, and only the first is small', async () => {
  assert.deepEqual(await rotated(1024 * KIB, 16_384 * KIB, 10 * KIB), ['64', ...FULL_SIZE]);
});

test('a first commit that does not fit into the small WAL file gets one of full size', async () => {
  assert.deepEqual(await rotated(1024 * KIB, 16_384 * KIB, 100 * KIB), ['1024 created late', ...FULL_SIZE]);
});

test('WAL files are created in time if the limit allows only two', async () => {
  assert.deepEqual(await rotated(1024 * KIB, 2048 * KIB, 10 * KIB), ['64', ...FULL_SIZE]);
});

test('WAL files are created in time if their size has to be rounded', async () => {
  assert.deepEqual(await rotated(1_000_000, 16_000_000, 10 * KIB), ['64', ...FULL_SIZE]);
});
