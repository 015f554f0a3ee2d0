import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DEFAULT_LOG_SETTINGS } from '../../src/log/index.ts';
import { WalSlots } from '../../src/log/wal/wal-slots.ts';
import { batch, dataEntry, noOp } from './batches.ts';
import { FILE_BYTES, Machine } from './machine.ts';
import { ManualClock } from './manual-clock.ts';
import { logId, openOn, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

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
  for (let before = -1; before !== disk.operationCount;) {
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

// 16 files, as with the default settings.
const LIMITS = { walBytesMax: 16 * FILE_BYTES, walSlotBytes: FILE_BYTES, directSegmentWrites: () => false };

test('one uncommitted entry does not let the write-ahead log grow once that has reached its limit', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const manager = await openOn(disk.mount(), LIMITS);
  // A partition without a majority, or one that is offline.
  const waiting = await manager.open(logId('waiting'), DEFAULT_LOG_SETTINGS);
  waiting.append([noOp(1)]);
  await waiting.resume();
  const busy = await Writer.open(manager, logId('busy'));
  for (let at = 0; at < 120; at++) {
    await manager.waitForRoom();
    // One for each WAL file.
    await busy.append({ values: ['x'.repeat(40_000)] });
    // As compaction and retention do, and only at first.
    if (at < 20 && at % 2 === 0) await manager.checkpoint();
  }
  const fileCount = disk.paths().filter((path) => path.startsWith('wal/')).length;
  await manager.close();
  assert.ok(fileCount <= 20, `the write-ahead log has ${fileCount} files, with a limit of 16`);
});

test('the write-ahead log reuses its files if a quota refuses another one', async () => {
  const machine = new Machine();
  machine.disk('/a').capacityBytes = 6 * FILE_BYTES;
  // The free space of a file system does not show the quota of a user.
  const walDisk = overridden(machine.mount('/a'), { space: async () => ({ totalBytes: 1 << 30, freeBytes: 1 << 30 }) });
  const manager = await machine.open('/a', '/data', { walDisk, walBytesMax: 16 * FILE_BYTES });
  const writer = await Writer.open(manager);
  let refused = 0;
  for (let count = 0; count < 50; count++) {
    await writer.append({ values: ['x'.repeat(20_000)] }).catch(() => refused++);
    await machine.nextSecond();
  }
  machine.end('kill');
  assert.ok(refused < 10, `${refused} of 50 appends were refused`);
});

const BATCH_BYTES = 1_000_000;
const BATCHES = 20;

function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

test('the write-ahead log comes to rest, although uncommitted entries fill it', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1), delay: turn });
  // Each file takes one full commit.
  const limits = { walSlotBytes: 5 << 20, walBytesMax: 20 << 20, directSegmentWrites: () => false };
  const manager = await openOn(disk.mount(), { ...limits, clock: new ManualClock() });
  // A partition without a majority.
  const waiting = await manager.open(logId('waiting'), DEFAULT_LOG_SETTINGS);
  const values = ['x'.repeat(BATCH_BYTES)];
  waiting.append(Array.from({ length: BATCHES }, (_, at) => dataEntry(at + 1, batch({ baseOffset: at, values }))));
  const { metrics } = manager;
  const bytesMax = 6 * BATCHES * BATCH_BYTES;
  for (let seen = -1; seen !== disk.operationCount && metrics.walBytes < bytesMax;) {
    seen = disk.operationCount;
    for (let turns = 0; turns < 50; turns++) await turn();
  }
  disk.kill();
  assert.equal(waiting.durableIndex, BATCHES);
  assert.ok(metrics.walBytes < bytesMax, `${metrics.walBytes} bytes were written for ${BATCHES} MB of entries`);
});

test('with large commits in every turn of the event loop, the next file is ready before it is needed', async () => {
  const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
  const disk = new SimulatedDisk({ random: new SeededRandom(1), delay: turn });
  const mounted = disk.mount();
  await mounted.makeFolder('wal');
  const slotBytes = 16 << 20;
  const slots = new WalSlots({ disk: mounted, slotBytes, totalBytesMax: 64 << 20, sync: true, hasRoomFor: () => true });
  const slot = (await slots.take(KIB, 1, 1, false))!;
  slots.prepare();
  for (let position = 0; position < slotBytes; position += 384 * KIB) {
    slots.noteUsed(slot, position);
    await turn();
  }
  const before = disk.operationCount;
  const next = (await slots.take(KIB, 2, 2, false))!;
  assert.equal(disk.operationCount - before, 0, 'commits waited for operations on the disk');
  assert.deepEqual([next.sizeBytes, await next.file.sizeBytes()], [slotBytes, slotBytes]);
  await slots.close();
});
