import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import {
  DEFAULT_LOG_SETTINGS,
  type LogManager,
  type LogManagerOptions,
  type LogSettings,
} from '../../src/log/index.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import { ManualClock } from './manual-clock.ts';
import { logId, openOn, readAll, Writer } from './opened.ts';
import { passTurns } from './snapshot-parts.ts';

const CHECK_MS = 1_000;
const SEGMENTS = { segmentBytesMax: 10_000, fileDeleteDelayMs: 5_000 };

function newDisk(): SimulatedDisk {
  return new SimulatedDisk({ random: new SeededRandom(3) });
}

function open(disk: SimulatedDisk, clock: ManualClock, options: Partial<LogManagerOptions> = {}): Promise<LogManager> {
  const limits = {
    tailBytesMax: 40_000,
    walBytesMax: 4 << 16,
    walSlotBytes: 1 << 16,
    maintenance: () => ({ retentionCheckMs: CHECK_MS }),
  };
  return openOn(disk.mount(), { clock, ...limits, ...options });
}

async function fill(manager: LogManager, writer: Writer, count: number, timestamp: number): Promise<void> {
  for (let at = 0; at < count; at++) {
    await manager.waitForRoom();
    await writer.append({ values: ['x'.repeat(900)], timestamps: [timestamp] });
  }
}

async function filled(
  disk: SimulatedDisk,
  clock: ManualClock,
  settings: Partial<LogSettings>,
): Promise<{ manager: LogManager; writer: Writer }> {
  const manager = await open(disk, clock);
  const writer = await Writer.open(manager, logId('t'), { ...SEGMENTS, ...settings });
  return { manager, writer };
}

test('retention removes expired segments, their files after a delay, and the log start is durable', async () => {
  const disk = newDisk();
  const clock = new ManualClock();
  const settings = { retentionMs: 60_000 };
  const { manager, writer } = await filled(disk, clock, settings);
  await fill(manager, writer, 50, clock.nowMs);
  clock.advance(50_000);
  await fill(manager, writer, 50, clock.nowMs);
  clock.advance(20_000);
  await passTurns(300);
  clock.advance(CHECK_MS);
  await passTurns(300);
  const start = writer.log.logStartOffset;
  assert.ok(start > 40 && start <= 50, `records 0 to ${start} are gone`);
  assert.throws(() => writer.log.read({ offset: start - 1, endOffset: 100, bytesMax: 1, atLeastOneBatch: true }), {
    reason: 'offset-out-of-range',
  });
  assert.ok(disk.paths().includes(`t-0/${'0'.repeat(20)}.log.deleted`));
  clock.advance(5_000);
  await passTurns(300);
  assert.deepEqual(
    disk.paths().filter((path) => path.endsWith('.deleted')),
    [],
  );
  disk.crash();
  const again = await open(disk, clock);
  const { log } = await Writer.open(again, logId('t'), { ...SEGMENTS, ...settings });
  assert.equal(log.logStartOffset, start);
  assert.equal((await readAll(log)).length, 100 - start);
  await again.close();
});

test('retention removes expired records of a log to which little is written', async () => {
  const clock = new ManualClock();
  const { manager, writer } = await filled(newDisk(), clock, { segmentMsMax: 10_000, retentionMs: 100_000 });
  for (let at = 0; at < 30; at++) {
    await writer.append({ timestamps: [clock.nowMs] });
    clock.advance(10_000);
    await manager.runPeriodicTasks();
    const ageMs = (at + 1 - writer.log.logStartOffset) * 10_000;
    assert.ok(ageMs <= 120_000, `a record is there after ${ageMs} ms`);
  }
  await manager.close();
});

test('a log whose records have all expired is empty, but keeps its end offset', async () => {
  const clock = new ManualClock();
  const { manager, writer } = await filled(newDisk(), clock, { retentionMs: 10_000 });
  await fill(manager, writer, 15, clock.nowMs);
  clock.advance(20_000);
  await passTurns(300);
  assert.equal(writer.log.logStartOffset, 15);
  assert.equal(writer.log.logEndOffset, 15);
  assert.equal(writer.log.sizeBytes, 0);
  await fill(manager, writer, 3, clock.nowMs);
  assert.equal((await readAll(writer.log)).length, 3);
  await manager.close();
});

test('a copy holds back only the segments that it may read', async () => {
  const clock = new ManualClock();
  const { manager, writer } = await filled(newDisk(), clock, { retentionMs: 10_000 });
  const { log } = writer;
  await fill(manager, writer, 50, clock.nowMs);
  const count = log.segmentCount;
  const copies = await log.copySegments(25);
  const first = copies.segments[0]!;
  clock.advance(20_000);
  await manager.runPeriodicTasks();
  assert.ok(log.segmentCount < count && log.segmentCount >= copies.segments.length);
  const chunk = await first.read(0);
  assert.equal(batchHeader.baseOffset(chunk.bytes, 0), first.baseOffset);
  chunk.release();
  copies.release();
  await manager.runPeriodicTasks();
  assert.equal(log.sizeBytes, 0);
  await manager.close();
});

test('retention removes the oldest segments of a log above retention.bytes', async () => {
  const clock = new ManualClock();
  const { manager, writer } = await filled(newDisk(), clock, { retentionBytes: 30_000, retentionMs: -1 });
  await fill(manager, writer, 100, clock.nowMs);
  clock.advance(CHECK_MS);
  await passTurns(300);
  assert.ok(writer.log.sizeBytes >= 30_000 && writer.log.sizeBytes < 45_000, `${writer.log.sizeBytes} bytes are left`);
  assert.equal((await readAll(writer.log)).length, 100 - writer.log.logStartOffset);
  await manager.close();
});

test('deleted records stay deleted after a crash, and segments without others are removed', async () => {
  const disk = newDisk();
  const clock = new ManualClock();
  const { manager, writer } = await filled(disk, clock, { retentionMs: -1 });
  await fill(manager, writer, 100, clock.nowMs);
  await writer.log.deleteRecordsBefore(77);
  await assert.rejects(writer.log.deleteRecordsBefore(101), { reason: 'offset-out-of-range' });
  clock.advance(CHECK_MS);
  await passTurns(300);
  assert.equal(writer.log.logStartOffset, 77);
  assert.ok(writer.log.sizeBytes < 40_000);
  disk.crash();
  const again = await open(disk, clock);
  const { log } = await Writer.open(again, logId('t'), SEGMENTS);
  assert.equal(log.logStartOffset, 77);
  assert.equal((await readAll(log)).length, 23);
  await again.close();
});

test('the last stable offset is not below the start when the first records of an open transaction are deleted', async () => {
  const { manager, writer } = await filled(newDisk(), new ManualClock(), {});
  await writer.append({ attributes: 0x10, producerId: 7, producerEpoch: 0, baseSequence: 0 });
  await writer.append();
  await writer.log.deleteRecordsBefore(2);
  await writer.append();
  assert.equal(writer.log.lastStableOffset, 2);
  await manager.close();
});

test('retention removes files that belong to no segment after a crash', async () => {
  const disk = newDisk();
  const clock = new ManualClock();
  const { manager, writer } = await filled(disk, clock, { retentionBytes: 30_000, retentionMs: -1 });
  await fill(manager, writer, 100, clock.nowMs);
  clock.advance(CHECK_MS);
  await passTurns(300);
  const strays = disk.paths().filter((path) => path.endsWith('.deleted'));
  assert.ok(strays.length > 0);
  disk.kill();
  const again = await open(disk, clock);
  await Writer.open(again, logId('t'), SEGMENTS);
  clock.advance(CHECK_MS);
  await passTurns(300);
  assert.deepEqual(
    strays.filter((path) => disk.paths().includes(path)),
    [],
  );
  await again.close();
});

test('on a full disk, retention runs immediately and frees space', async () => {
  const disk = newDisk();
  const clock = new ManualClock();
  const { manager, writer } = await filled(disk, clock, { retentionBytes: 30_000, retentionMs: -1 });
  await fill(manager, writer, 100, clock.nowMs);
  await passTurns(300);
  disk.capacityBytes = disk.usedBytes;
  let refused = 0;
  for (let at = 0; at < 200; at++) {
    await manager.waitForRoom();
    await writer.append({ values: ['y'.repeat(900)], timestamps: [clock.nowMs] }).catch(() => refused++);
    await passTurns(300);
    clock.advance(1_000);
    await passTurns(300);
  }
  assert.ok(refused < 100, `${refused} of 200 were refused`);
  assert.equal(writer.log.logEndOffset, 300 - refused);
  await manager.close();
});

test('a deleted log stays deleted after a crash, and its name can be used immediately', async () => {
  const disk = newDisk();
  const clock = new ManualClock();
  const { manager, writer } = await filled(disk, clock, {});
  await fill(manager, writer, 60, clock.nowMs);
  await passTurns(300);
  await manager.delete(writer.log.id);
  const namesake = await Writer.open(manager, { ...logId('t'), topicId: 'BBBBBBBBBBBBBBBBBBBBBQ' }, SEGMENTS);
  await fill(manager, namesake, 60, clock.nowMs);
  await passTurns(300);
  disk.crash();
  const again = await open(disk, clock);
  assert.deepEqual(again.found, [namesake.log.id]);
  assert.equal((await readAll((await Writer.open(again, namesake.log.id, SEGMENTS)).log)).length, 60);
  await again.close();
});

test('a log without a cleanup policy keeps its records when its uploads are switched off', async () => {
  const clock = new ManualClock();
  const settings = { retentionMs: 1_000, cleanupDelete: false, remoteEnabled: true, remoteCopyDisabled: true };
  const { manager, writer } = await filled(newDisk(), clock, settings);
  await fill(manager, writer, 50, clock.nowMs);
  clock.advance(60_000);
  await manager.runPeriodicTasks();
  assert.equal(writer.log.logStartOffset, 0);
  await manager.close();
});

test('a slow round removes only what had expired when it asked for the settings', async () => {
  const clock = new ManualClock();
  const settings = { retentionMs: 10_000 };
  const { manager, writer } = await filled(newDisk(), clock, settings);
  await fill(manager, writer, 50, clock.wallMs());
  const confirmation = Promise.withResolvers<undefined>();
  manager.setCurrentSettings(async () => {
    await confirmation.promise;
    return () => ({ ...DEFAULT_LOG_SETTINGS, ...SEGMENTS, ...settings });
  });
  const round = manager.runPeriodicTasks();
  await passTurns(300);
  // The retention may be raised meanwhile. No timer runs, so that no further round begins.
  clock.wallMs = (
    (nowMs) => () =>
      nowMs
  )(clock.wallMs() + 20_000);
  confirmation.resolve(undefined);
  await round;
  assert.equal(writer.log.logStartOffset, 0);
  await manager.runPeriodicTasks();
  assert.equal(writer.log.logStartOffset, 50);
  await manager.close();
});

for (const between of ['nothing', 'a restart', 'a compaction'] as const) {
  test(`records without timestamps expire by the last write to their segment, with ${between} in between`, async () => {
    const [disk, clock] = [newDisk(), new ManualClock()];
    const settings = { retentionMs: 60_000, cleanupCompact: between === 'a compaction' };
    let { manager, writer } = await filled(disk, clock, settings);
    await writer.append({ keys: ['old'], timestamps: [-1] });
    if (between === 'a compaction') await writer.log.closeSegment();
    else (await writer.log.copySegments(0, true)).release();
    clock.nowMs += 50_000;
    await writer.append({ keys: ['new'], timestamps: [-1] });
    await writer.log.closeSegment();
    // With this retention, segments so far apart would not be merged.
    const withRetention = writer.log.settings;
    manager.setCurrentSettings(async () => () => ({ ...withRetention, retentionMs: -1 }));
    await manager.runPeriodicTasks();
    manager.setCurrentSettings(async () => () => withRetention);
    if (between === 'a restart') {
      await manager.close();
      ({ manager, writer } = await filled(disk, clock, settings));
    }
    clock.nowMs += 20_000;
    await manager.runPeriodicTasks();
    assert.equal(writer.log.logStartOffset, 0);
    clock.nowMs += 41_000;
    await manager.runPeriodicTasks();
    assert.equal(writer.log.logStartOffset, 2);
  });
}

test('nothing expires before the owner of the logs provides current settings', async () => {
  const clock = new ManualClock();
  const manager = await open(newDisk(), clock, { trustsOwnSettings: false });
  const writer = await Writer.open(manager, logId('t'), { ...SEGMENTS, retentionMs: 10_000 });
  await fill(manager, writer, 50, clock.nowMs);
  clock.nowMs += 60_000;
  await manager.runPeriodicTasks();
  assert.equal(writer.log.logStartOffset, 0);
  manager.setCurrentSettings(async () => () => writer.log.settings);
  await manager.runPeriodicTasks();
  assert.equal(writer.log.logStartOffset, 50);
  await manager.close();
});

for (const [retentionBytes, kept] of [
  [1_200, 2],
  [0, 0],
] as const) {
  test(`retention.bytes=${retentionBytes} keeps ${kept} records of a log that is too quiet for a flush`, async () => {
    const clock = new ManualClock();
    const settings = { retentionBytes, segmentMsMax: 10, segmentBytesMax: 1 << 20 };
    const manager = await open(newDisk(), clock, { tailBytesMax: 4 << 20 });
    const writer = await Writer.open(manager, logId('t'), settings);
    for (let at = 0; at < 4; at++) await fill(manager, writer, 1, clock.nowMs + 20 * at);
    await manager.runPeriodicTasks();
    assert.equal(writer.log.logStartOffset, 4 - kept);
  });
}
