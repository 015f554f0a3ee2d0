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
import { encodeRemoteHead } from '../../src/log/remote-head.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { EntryKind } from '../../src/raft/index.ts';
import { batch, dataEntry, noOp } from './batches.ts';
import { ID, openOn, readAll, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

const LIMITS = { tailBytesMax: 1 << 20, walBytesMax: 16 << 16, walSlotBytes: 1 << 16 };
/** Large enough that no test reaches the first checkpoint by itself. */
const WIDE = { tailBytesMax: 1 << 20, walBytesMax: 64 << 20, walSlotBytes: 1 << 18 };
const BATCH_BYTES = 20_000;
const SEGMENT = 'orders-0/00000000000000000000.log';

function newDisk(seed = 11): SimulatedDisk {
  return new SimulatedDisk({ random: new SeededRandom(seed), delay: turn });
}

async function open(
  disk: SimulatedDisk,
  options: Partial<LogManagerOptions> = {},
  settings: Partial<LogSettings> = {},
): Promise<{ manager: LogManager; writer: Writer }> {
  const defaultSettings = { ...DEFAULT_LOG_SETTINGS, ...settings };
  const manager = await openOn(disk.mount(), { ...LIMITS, defaultSettings, ...options });
  return { manager, writer: await Writer.open(manager, ID, settings) };
}

function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

async function fill(manager: LogManager, writer: Writer, count: number): Promise<void> {
  for (let at = 0; at < count; at++) {
    await manager.waitForRoom();
    await writer.append({ values: [`${writer.log.logEndOffset}`, 'x'.repeat(BATCH_BYTES)] });
  }
}

test('large batches of a growing log are written once, directly to the segment', async () => {
  const disk = newDisk();
  const { manager, writer } = await open(disk);
  // The first batches show that the log grows fast.
  await fill(manager, writer, 20);
  const { walBytes, directSegmentBytes } = manager.metrics;
  await fill(manager, writer, 100);
  assert.ok(manager.metrics.directSegmentBytes - directSegmentBytes > 95 * BATCH_BYTES, 'they went to the segment');
  assert.ok(
    manager.metrics.walBytes - walBytes < 30 * BATCH_BYTES,
    'the write-ahead log has little more than their ends',
  );
  const expected = Buffer.concat(await readAll(writer.log));
  await manager.close();
  assert.ok(disk.contents(SEGMENT).equals(expected));
});

test('cached batches are written once from a quarter of the size that synced ones need', async () => {
  // The limit for synced batches is 32 KiB.
  const limits = { ...WIDE, tailBytesMax: 16 << 20 };
  const writeCaching = { flushMs: 60_000, flushBytes: 1 << 20, flushRecords: 1_000 };
  for (const mayWait of [true, false]) {
    const { manager } = await open(newDisk(), limits);
    const writers = await Promise.all(
      [1, 2, 3, 4].map((partition) => Writer.open(manager, { ...ID, partition }, { writeCaching })),
    );
    const commit = async (): Promise<void> => {
      for (const { log } of writers) {
        const data = batch({ baseOffset: log.logEndOffset, values: ['x'.repeat(BATCH_BYTES)] });
        log.append([dataEntry(log.lastIndex + 1, data)], undefined, { mayWait });
        log.flushCached();
      }
      for (let turns = 0; turns < 100; turns++) await turn();
    };
    for (let at = 0; at < 6; at++) await commit();
    const { directSegmentBytes } = manager.metrics;
    for (let at = 0; at < 10; at++) await commit();
    const share = (manager.metrics.directSegmentBytes - directSegmentBytes) / (40 * BATCH_BYTES);
    assert.equal(Math.round(10 * share), mayWait ? 10 : 0);
    await manager.close();
  }
});

test('large batches are written once, also after the end of one was flushed to free memory', async () => {
  const disk = newDisk();
  const { manager, writer } = await open(disk);
  await fill(manager, writer, 20);
  // Entries without a majority take most of the memory, so from now on even small amounts are flushed.
  const waiting = await manager.open({ ...ID, partition: 1 }, DEFAULT_LOG_SETTINGS);
  for (let index = 1; index <= 30; index++)
    waiting.append([dataEntry(index, batch({ baseOffset: index - 1, values: ['x'.repeat(BATCH_BYTES)] }))]);
  const { directSegmentBytes } = manager.metrics;
  for (let at = 0; at < 40; at++) {
    await writer.append({ values: ['x'.repeat(BATCH_BYTES / 4)] });
    for (let turns = 0; turns < 20; turns++) await turn();
  }
  assert.ok(
    manager.metrics.directSegmentBytes - directSegmentBytes > 5 * BATCH_BYTES,
    'most whole blocks went to the segment',
  );
  const expected = Buffer.concat(await readAll(writer.log));
  await manager.close();
  assert.ok(disk.contents(SEGMENT).equals(expected));
});

test('batches written directly to segments survive repeated crashes, also during their recovery', async () => {
  for (let seed = 1; seed <= 8; seed++) {
    const disk = newDisk(seed);
    const settings = { segmentBytesMax: 15 * BATCH_BYTES };
    let { manager, writer } = await open(disk, WIDE, settings);
    await fill(manager, writer, 40);
    assert.equal(manager.metrics.checkpointCount, 0);
    const expected = await readAll(writer.log);
    disk.crash();
    for (let crash = 0; crash < 30; crash++) {
      // The crash comes during recovery or during the flush after it: either the power fails, or only the process dies.
      const { operationCount } = disk;
      const end = operationCount + 20 + crash * 4 + (seed % 4);
      if (crash % 2 === 0) disk.crashAfter(end - operationCount, () => undefined);
      void open(disk, { ...WIDE, tailBytesMax: 1 << 16 }, settings).catch(() => undefined);
      for (let turns = 0; turns < 400 && disk.operationCount < end; turns++) await turn();
      if (crash % 2 === 1) disk.kill();
    }
    ({ manager, writer } = await open(disk, WIDE, settings));
    assert.equal(writer.log.failure, undefined);
    assert.deepEqual(await readAll(writer.log), expected);
    await fill(manager, writer, 20);
    await manager.close();
    ({ manager, writer } = await open(disk, WIDE, settings));
    assert.equal((await readAll(writer.log)).length, 60);
    await manager.close();
  }
});

test('a topic that was created again keeps its records after a crash', async () => {
  const disk = newDisk();
  let { manager, writer } = await open(disk, WIDE);
  await fill(manager, writer, 20);
  // The checkpoint contains the files of the first log.
  await manager.close();
  ({ manager, writer } = await open(disk, WIDE));
  await manager.delete(ID);
  const again = { ...ID, topicId: 'BBBBBBBBBBBBBBBBBBBBBQ' };
  writer = await Writer.open(manager, again);
  await fill(manager, writer, 20);
  assert.equal(manager.metrics.checkpointCount, 0);
  const expected = await readAll(writer.log);
  for (let crash = 0; crash < 2; crash++) {
    disk.crash();
    manager = await openOn(disk.mount(), WIDE);
  }
  writer = await Writer.open(manager, again);
  assert.equal(writer.log.failure, undefined);
  assert.deepEqual(await readAll(writer.log), expected);
  await manager.close();
});

test('damage in a segment that the write-ahead log refers to takes its partition offline, and names file and position', async () => {
  const disk = newDisk();
  let { manager, writer } = await open(disk);
  await fill(manager, writer, 30);
  disk.kill();
  disk.rot(SEGMENT, disk.contents(SEGMENT).length - 6000);
  ({ manager, writer } = await open(disk));
  assert.match(writer.log.failure?.message ?? '', /00000000000000000000\.log at position \d+ is not there/);
  await manager.close();
});

test('a segment that the write-ahead log refers to is removed only after a checkpoint', async () => {
  for (const restarts of [false, true]) {
    const disk = newDisk();
    const settings = { segmentBytesMax: 10 * BATCH_BYTES, fileDeleteDelayMs: 0 };
    let { manager, writer } = await open(disk, WIDE, settings);
    await fill(manager, writer, 60);
    assert.ok(manager.metrics.directSegmentBytes > 0);
    if (restarts) {
      disk.kill();
      ({ manager, writer } = await open(disk, WIDE, settings));
      await fill(manager, writer, 60);
    }
    await writer.log.deleteRecordsBefore(writer.log.logEndOffset - 4);
    await manager.runPeriodicTasks();
    const expected = await readAll(writer.log);
    disk.crash();
    ({ manager, writer } = await open(disk, WIDE, settings));
    assert.equal(writer.log.failure, undefined);
    assert.deepEqual(await readAll(writer.log), expected);
    await manager.close();
  }
});

test('the amount that recovery reads does not grow with repeated crashes', async () => {
  const disk = newDisk();
  const limits = { ...WIDE, walBytesMax: 64 * BATCH_BYTES, walSlotBytes: 1 << 16 };
  const { manager, writer } = await open(disk, limits);
  await fill(manager, writer, 8);
  assert.equal(manager.metrics.checkpointCount, 0);
  let checkpoints = 0;
  for (let crash = 0; crash < 4; crash++) {
    disk.kill();
    const life = await open(disk, limits);
    await fill(life.manager, life.writer, 4);
    for (let turns = 0; turns < 100; turns++) await turn();
    checkpoints += life.manager.metrics.checkpointCount;
  }
  assert.ok(checkpoints > 0, 'what several lives have written is in a checkpoint, although none has written much');
});

test('without direct segment writes, the write-ahead log has only commits of version 1', async () => {
  const versions = async (writesDirectly: boolean): Promise<Set<number>> => {
    const disk = newDisk();
    const { manager, writer } = await open(disk, { directSegmentWrites: () => writesDirectly });
    await fill(manager, writer, 40);
    disk.kill();
    const found = new Set<number>();
    for (const path of disk.paths().filter((each) => each.endsWith('.wal'))) {
      const contents = disk.contents(path);
      for (let at = contents.indexOf('CWAL'); at !== -1; at = contents.indexOf('CWAL', at + 1))
        found.add(contents.readUInt32LE(at + 8));
    }
    return found;
  };
  assert.deepEqual(await versions(false), new Set([1]));
  assert.deepEqual(await versions(true), new Set([1, 2]));
});

test('with sync off, large batches are written once too, and a power loss removes only the newest', async () => {
  for (let seed = 1; seed <= 8; seed++) {
    const disk = newDisk(seed);
    const { manager, writer } = await open(disk, { sync: false });
    await fill(manager, writer, 40 + 7 * seed);
    assert.ok(manager.metrics.directSegmentBytes > 20 * BATCH_BYTES, 'they went to the segment');
    const written = await readAll(writer.log);
    disk.crash();
    const again = await open(disk, { sync: false });
    assert.equal(again.writer.log.failure, undefined);
    const found = await readAll(again.writer.log);
    assert.deepEqual(found, written.slice(0, found.length));
    await again.manager.close();
  }
});

test('with sync off, a power loss brings back no reference to truncated batches that were overwritten', async () => {
  for (let seed = 1; seed <= 24; seed++) {
    const disk = newDisk(seed);
    const { manager, writer } = await open(disk, { ...WIDE, sync: false });
    await fill(manager, writer, 20);
    const { log } = writer;
    const { lastIndex, logEndOffset } = log;
    const write = async (term: number, at: number): Promise<void> => {
      const data = batch({ term, baseOffset: logEndOffset + at, values: [`${term}`.repeat(BATCH_BYTES)] });
      const { promise, resolve, reject } = Promise.withResolvers<void>();
      log.setProgressListener({ onWritten: () => {}, onDurable: () => resolve(), onFailed: reject });
      log.append([dataEntry(lastIndex + 1 + at, data, term)]);
      await promise;
    };
    await write(1, 0);
    // A sync of the write-ahead log, as before a checkpoint.
    const mounted = disk.mount();
    for (const name of await mounted.list('wal')) await (await mounted.open(`wal/${name}`, { write: true })).sync();
    for (const at of [0, 1]) await write(2, at);
    disk.crash();
    const again = await open(disk, { ...WIDE, sync: false });
    assert.equal(again.writer.log.failure, undefined, `seed ${seed}`);
    await again.manager.close();
  }
});

test('a new log does not write to the files that replay has read for one that was given up', async () => {
  const disk = newDisk();
  const mounted = disk.mount();
  const renaming = Promise.withResolvers<void>();
  const rename = (from: string, to: string): Promise<void> => {
    if (!to.endsWith('.kept')) return mounted.rename(from, to);
    renaming.resolve();
    return new Promise(() => {});
  };
  const first = await openOn(overridden(mounted, { rename }), WIDE);
  await fill(first, await Writer.open(first), 30);
  void first.giveUp(ID, 'it is outdated');
  await renaming.promise;
  disk.kill();
  const { manager, writer } = await open(disk, WIDE);
  await writer.append();
  const batches = await readAll(writer.log);
  await manager.close();
  assert.deepEqual(await readAll((await open(disk, WIDE)).writer.log), batches);
  assert.ok(disk.contents(disk.paths().find((path) => /\.kept\/0+\.log$/.test(path))!).length > 20 * BATCH_BYTES);
});

test('a restored log whose first batch follows a gap is flushed after a crash', async () => {
  const disk = newDisk();
  const { manager, writer } = await open(disk, WIDE);
  const head = { startOffset: 100, endOffset: 100, sizeBytes: 0, manifest: '', epochs: [], beginAt: 100 };
  writer.log.append([noOp(1), { index: 2, term: 1, kind: EntryKind.Remote, data: encodeRemoteHead(head) }]);
  await writer.appendBatch(batch({ baseOffset: 105 }));
  await fill(manager, writer, 30);
  assert.ok(manager.metrics.directSegmentBytes > 0);
  const expected = await readAll(writer.log);
  disk.crash();
  await (await open(disk, WIDE)).manager.close();
  const again = await open(disk, WIDE);
  assert.deepEqual(await readAll(again.writer.log), expected);
  await again.manager.close();
});

for (const withSweep of [false, true])
  test(`${withSweep ? 'the search for strays' : 'a new segment'} keeps truncated batches until their replacements are durable`, async () => {
    const disk = newDisk();
    const writeCaching = { flushMs: 60_000, flushBytes: 1 << 20, flushRecords: 1_000 };
    const settings = { ...DEFAULT_LOG_SETTINGS, writeCaching };
    const append = async (manager: LogManager, index: number, term: number, sweeps = false): Promise<void> => {
      const log = await manager.open(ID, settings);
      const data = batch({ term, baseOffset: index - 2, values: [`${term}`.repeat(BATCH_BYTES)] });
      log.append([dataEntry(index, data, term)]);
      if (sweeps) manager.cleanUp().catch(() => {});
      else log.commitTo(1);
      for (let turns = 0; turns < 500; turns++) await turn();
    };
    const first = await openOn(disk.mount(), WIDE);
    (await first.open(ID, settings)).append([noOp(1)]);
    for (const index of [2, 3]) await append(first, index, 1);
    assert.ok(first.metrics.directSegmentBytes > 0);
    disk.crash();

    const mounted = disk.mount();
    let isWalStuck = false;
    const openFile: typeof mounted.open = async (path, options) => {
      const file = await mounted.open(path, options);
      const write: typeof file.write = (...args) => (isWalStuck ? new Promise(() => {}) : file.write(...args));
      return path.startsWith('wal/') ? overridden(file, { write }) : file;
    };
    const second = await openOn(overridden(mounted, { open: openFile }), WIDE);
    isWalStuck = true;
    await append(second, 2, 2, withSweep);
    disk.kill();

    const { manager, writer } = await open(disk, WIDE);
    assert.equal(writer.log.failure, undefined);
    assert.equal((await readAll(writer.log)).length, 2);
    await manager.close();
  });

test('a full disk gets the space of files that nothing refers to after an append has failed', async () => {
  const disk = newDisk();
  const limits = { ...WIDE, tailBytesMax: 16 << 20, walSlotBytes: 1 << 16 };
  const first = await open(disk, limits);
  for (const count of [1, 20]) {
    await fill(first.manager, first.writer, count);
    await first.writer.log.closeSegment();
  }
  disk.kill();

  const { manager, writer } = await open(disk, limits);
  disk.capacityBytes = disk.usedBytes;
  await assert.rejects(writer.append({ values: ['x'.repeat(70_000)] }), { reason: 'disk-full' });
  await manager.cleanUp();
  await writer.log.closeSegment();
  assert.equal(writer.log.flushedOffset, first.writer.log.logEndOffset);
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  await manager.close();
});

test('a log with an election after a jump of its offsets is flushed after a crash', async () => {
  const disk = newDisk();
  const { manager, writer } = await open(disk, WIDE);
  const head = { startOffset: 100, endOffset: 100, sizeBytes: 0, manifest: '', epochs: [], beginAt: 100 };
  await writer.append();
  writer.log.append([{ index: 2, term: 1, kind: EntryKind.Remote, data: encodeRemoteHead(head) }]);
  while (writer.log.commitIndex < 2) await turn();
  await writer.log.closeDueSegments();
  assert.equal(writer.log.flushedOffset, 100);
  writer.log.append([noOp(3)]);
  await fill(manager, writer, 30);
  assert.ok(manager.metrics.directSegmentBytes > 0);
  const expected = await readAll(writer.log);
  disk.crash();
  await (await open(disk, WIDE)).manager.close();
  const again = await open(disk, WIDE);
  assert.deepEqual(await readAll(again.writer.log), expected);
  await again.manager.close();
});

test('a remnant of truncated entries does not need its batch, whose segment was deleted', async () => {
  const disk = newDisk();
  const limits = { ...WIDE, walSlotBytes: 1 << 16 };
  const { manager, writer } = await open(disk, limits);
  await fill(manager, writer, 20);
  const { log } = writer;
  const { lastIndex, logEndOffset } = log;
  const write = (at: number, term: number, bytes: number): Promise<unknown> =>
    new Promise((onDurable, onFailed) => {
      const data = batch({ term, baseOffset: logEndOffset + at, values: ['x'.repeat(bytes)] });
      log.setProgressListener({ onWritten: () => {}, onDurable, onFailed });
      log.append([dataEntry(lastIndex + 1 + at, data, term)]);
    });
  await log.closeDueSegments();
  await write(0, 1, BATCH_BYTES);
  // Replay will begin with the WAL file of this uncommitted entry, between the two batches.
  const other = await manager.open({ ...ID, partition: 1 }, DEFAULT_LOG_SETTINGS);
  other.append([dataEntry(1, batch({ baseOffset: 0, values: ['x'.repeat(70_000)] }))]);
  await write(1, 1, BATCH_BYTES);
  await log.deleteRecordsBefore(logEndOffset);
  disk.capacityBytes = disk.usedBytes + 100_000;
  await assert.rejects(write(0, 2, 400_000), { reason: 'disk-full' });
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  await manager.checkpoint();
  disk.kill();
  await (await open(disk, limits)).manager.cleanUp();
  assert.ok(!disk.paths().includes(SEGMENT));
  disk.kill();

  const again = await open(disk, limits);
  assert.equal(again.writer.log.failure, undefined);
  assert.equal(again.writer.log.lastIndex, lastIndex);
  await again.manager.close();
});

for (const state of ['full', 'below the log start']) {
  test(`a carried entry before a remnant of truncated entries stays in its segment, which is ${state}`, async () => {
    const disk = newDisk();
    const limits = { ...WIDE, walSlotBytes: 1 << 16 };
    const { manager, writer } = await open(disk, limits);
    await fill(manager, writer, 20);
    const log = writer.log as UnifiedLog;
    const { lastIndex, logEndOffset } = log;
    const write = (at: number, term: number, bytes: number): Promise<unknown> =>
      new Promise((onDurable, onFailed) => {
        const data = batch({ term, baseOffset: logEndOffset + at, values: ['x'.repeat(bytes)] });
        log.setProgressListener({ onWritten: () => {}, onDurable, onFailed });
        log.append([dataEntry(lastIndex + 1 + at, data, term)]);
      });
    await log.closeDueSegments();
    await write(0, 1, BATCH_BYTES);
    // Replay will begin with the WAL file of this uncommitted entry, between the two batches.
    const other = await manager.open({ ...ID, partition: 1 }, DEFAULT_LOG_SETTINGS);
    other.append([dataEntry(1, batch({ baseOffset: 0, values: ['x'.repeat(70_000)] }))]);
    await write(1, 1, BATCH_BYTES);
    if (state !== 'full') await log.deleteRecordsBefore(logEndOffset);
    disk.capacityBytes = disk.usedBytes + 100_000;
    await assert.rejects(write(1, 2, 400_000), { reason: 'disk-full' });
    disk.capacityBytes = Number.POSITIVE_INFINITY;
    log.entryLog.carryForward();
    await log.resume();
    await manager.checkpoint();
    disk.kill();

    const second = await open(disk, limits, state === 'full' ? { segmentBytesMax: 100_000 } : {});
    await second.manager.cleanUp();
    await second.writer.log.closeSegment();
    await second.manager.checkpoint();
    const expected = await readAll(second.writer.log);
    disk.kill();

    const third = await open(disk, limits);
    assert.equal(third.writer.log.failure, undefined);
    await third.writer.log.closeSegment();
    assert.deepEqual((await readAll(third.writer.log)).slice(0, expected.length), expected);
    await third.manager.close();
  });
}

test('a carried entry stays in the segment that it was written to, which is below the log start', async () => {
  const disk = newDisk();
  const limits = { ...WIDE, walSlotBytes: 1 << 16 };
  const { manager, writer } = await open(disk, limits);
  await fill(manager, writer, 20);
  const log = writer.log as UnifiedLog;
  const { lastIndex, logEndOffset } = log;
  const batches = [0, 1].map((at) => batch({ baseOffset: logEndOffset + at, values: ['x'.repeat(BATCH_BYTES)] }));
  await log.closeDueSegments();
  log.setProgressListener({ onWritten: () => {}, onDurable: () => {}, onFailed: assert.ifError });
  log.append([dataEntry(lastIndex + 1, batches[0]!)]);
  await log.resume();
  // Replay will begin with the WAL file of this uncommitted entry, between the two batches.
  const other = await manager.open({ ...ID, partition: 1 }, DEFAULT_LOG_SETTINGS);
  other.append([dataEntry(1, batch({ baseOffset: 0, values: ['x'.repeat(70_000)] }))]);
  log.append([dataEntry(lastIndex + 2, batches[1]!)]);
  await log.deleteRecordsBefore(logEndOffset);
  log.entryLog.carryForward();
  await log.resume();
  await manager.checkpoint();
  disk.kill();

  const second = await openOn(disk.mount(), limits);
  const restored = await second.open(ID, DEFAULT_LOG_SETTINGS);
  restored.commitTo(lastIndex + 1);
  await restored.closeDueSegments();
  await second.checkpoint();
  disk.kill();

  const third = await open(disk, limits);
  await third.writer.log.closeSegment();
  assert.ok(Buffer.concat(await readAll(third.writer.log)).equals(Buffer.concat(batches)));
  await third.manager.close();
});
