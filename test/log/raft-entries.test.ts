import assert from 'node:assert/strict';
import { test } from 'node:test';
import { copiedEntries } from '../../sim/group/storage/copied-entries.ts';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { SharedBuffer } from '../../src/base/index.ts';
import {
  DEFAULT_LOG_SETTINGS,
  encodeLogStart,
  LogError,
  type LogManager,
  memoryDisk,
  type PartitionLog,
} from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { type Entry, EntryKind } from '../../src/raft/index.ts';
import { batch, dataEntry, noOp } from './batches.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, logId, openOn, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { passTurns } from './snapshot-parts.ts';

function tick(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

function data(index: number, baseOffset: number, term = 1, sizeBytes = 10): Entry {
  return dataEntry(index, batch({ baseOffset, term, values: ['x'.repeat(sizeBytes)] }), term);
}

async function openLog(manager: LogManager): Promise<PartitionLog> {
  const log = await manager.open(ID, DEFAULT_LOG_SETTINGS);
  log.setProgressListener({ onWritten: () => undefined, onDurable: () => undefined, onFailed: () => undefined });
  return log;
}

/** A log with one entry in a shared buffer; `fill` evicts it. */
async function ownedEntry() {
  const manager = await openOn(memoryDisk(), { tailBytesMax: 20_000 });
  const writer = await Writer.open(manager);
  let released = 0;
  const entry = data(1, 0, 1, 5000);
  const memory = new SharedBuffer(entry.data, { release: () => released++ });
  writer.log.append([entry], undefined, { memory });
  memory.release();
  const fill = async (): Promise<void> => {
    for (let at = 0; at < 40; at++) {
      await manager.waitForRoom();
      await writer.append({ values: ['y'.repeat(2000)] });
    }
    await passTurns(300);
  };
  return { manager, writer, released: () => released, fill, entry };
}

test('an entry in a shared buffer is not copied, and the buffer is released after its last use', async () => {
  const { manager, writer, released, fill, entry } = await ownedEntry();
  await passTurns(300);
  const read = await writer.log.read({ offset: 0, endOffset: 1, bytesMax: 1 << 20, atLeastOneBatch: true });
  assert.deepEqual(
    [read.buffers[0]!.buffer === entry.data.buffer, read.buffers[0]!.byteOffset],
    [true, entry.data.byteOffset],
  );
  read.release();
  await fill();
  assert.equal(released(), 1);
  await manager.close();
});

test('memory of entries that were read for a peer is released after the last use', async () => {
  const { manager, writer, released, fill } = await ownedEntry();
  const { entries, release } = await writer.log.entries(1, 2, 1);
  assert.equal(entries.length, 1);
  await fill();
  assert.equal(writer.log.entriesInMemory(1, 2, 1), undefined, 'the entry has left memory');
  assert.equal(writer.log.endOffsetAt(0), undefined);
  assert.equal(writer.log.endOffsetAt(writer.log.lastIndex), writer.log.logEndOffset);
  assert.equal(released(), 0);
  release();
  assert.equal(released(), 1);
  await manager.close();
});

test('entries from segments are read into reusable memory', async () => {
  const disk = memoryDisk();
  const allocate = disk.allocate.bind(disk);
  let allocated = 0;
  disk.allocate = (sizeBytes) => {
    allocated++;
    return allocate(sizeBytes);
  };
  const manager = await openOn(disk, { tailBytesMax: 20_000 });
  const writer = await Writer.open(manager);
  for (let at = 0; at < 40; at++) {
    await manager.waitForRoom();
    await writer.append({ values: [`${at}`.padEnd(2000)] });
  }
  await passTurns(300);
  const { log } = writer;
  assert.ok(log.memoryFrom > 20, 'most of it has left memory');
  for (let round = 0, before = 0; round < 20; round++) {
    for (let index = log.firstIndex; index < log.memoryFrom;) {
      const { entries, release } = await log.entries(index, log.memoryFrom, 5000);
      assert.equal(entries[0]!.index, index);
      index += entries.length;
      release();
    }
    if (round === 0) before = allocated;
    else assert.equal(allocated, before);
  }
  await manager.close();
});

test('memory of entries is released after the last use by the log and by readers', async () => {
  for (const holds of [false, true]) {
    const { manager, writer, released, fill } = await ownedEntry();
    const entries = writer.log.entriesInMemory(1, 2, 1)!;
    const release = holds ? writer.log.hold(entries)! : undefined;
    await fill();
    assert.equal(released(), holds ? 0 : 1);
    release?.();
    assert.equal(released(), 1);
    await manager.close();
  }
});

test('appends are numbered and become durable in order; an empty one returns the previous number', async () => {
  const manager = await openOn(memoryDisk());
  const log = await openLog(manager);
  assert.equal(log.append([]), 0);
  const first = log.append([noOp(1, 1)], { term: 1, vote: 1, commit: 0 });
  const second = log.append([], { term: 2, vote: 1, commit: 0 });
  assert.equal(log.append([]), second);
  assert.ok(second > first);
  assert.equal(log.durableAppend, 0);
  await passTurns(300);
  assert.equal(log.durableAppend, second);
  // An append whose entry is truncated before it was written completes all the same.
  const third = log.append([data(2, 0, 2)]);
  const fourth = log.append([noOp(2, 3)]);
  await passTurns(300);
  assert.ok(log.durableAppend === fourth && fourth > third);
  assert.equal(log.durableIndex, 2);
  await manager.close();
});

test('entries of every kind are read from segments without gaps, and none below the first index', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(3) });
  const settings = { segmentBytesMax: 8000, retentionMs: -1, fileDeleteDelayMs: 0 };
  let manager = await openOn(disk.mount(), SMALL);
  let writer = await Writer.open(manager, ID, settings);
  for (let index = 1; index <= 60; index++) {
    if (index % 7 === 0) writer.log.append([noOp(index, 1)]);
    else if (index % 11 === 0)
      writer.log.append([{ index, term: 1, kind: EntryKind.ConfChange, data: Buffer.from(`change ${index}`) }]);
    else await writer.append({ values: ['x'.repeat(900)] });
  }
  await passTurns(300);
  await manager.close();
  manager = await openOn(disk.mount(), SMALL);
  writer = await Writer.open(manager, ID, settings);
  const { log } = writer;
  assert.equal(log.entriesInMemory(1, 2, 1), undefined);
  const readFrom = async (from: number): Promise<Entry[]> => {
    const entries: Entry[] = [];
    for (let index = from; index <= log.lastIndex; index += entries.length - (index - from)) {
      entries.push(...(await copiedEntries(log, index, log.lastIndex + 1, 3000)));
    }
    return entries;
  };
  const all = await readFrom(1);
  assert.deepEqual(
    all.map(({ index, kind }) => [index, kind]),
    Array.from({ length: 60 }, (_, at) => [at + 1, (at + 1) % 7 === 0 ? 1 : (at + 1) % 11 === 0 ? 2 : 0]),
  );
  assert.equal(all[10]!.data.toString(), 'change 11');

  await log.deleteRecordsBefore(25);
  await manager.runPeriodicTasks();
  assert.ok(log.firstIndex > 10 && log.firstIndex < 40, `${log.firstIndex}`);
  await assert.rejects(async () => await copiedEntries(log, log.firstIndex - 1, 60, 1000), {
    reason: 'offset-out-of-range',
  });
  assert.equal(log.termAt(log.firstIndex - 1), 1);
  assert.deepEqual(await readFrom(log.firstIndex), all.slice(log.firstIndex - 1));
  await manager.close();
});

test('a hard state never survives a crash without the entries that truncated the log', async () => {
  let cutOff = 0;
  for (let operations = 1; operations <= 6; operations++) {
    const disk = new SimulatedDisk({ random: new SeededRandom(operations) });
    const slots = { walSlotBytes: 8 << 20, walBytesMax: 16 << 20 };
    const manager = await openOn(disk.mount(), slots);
    const log = await openLog(manager);
    const other = await manager.open(logId('other'), DEFAULT_LOG_SETTINGS);
    // Does not fit into the first file of a new write-ahead log, so everything that follows is in the second.
    other.append([data(1, 0, 1, 1_048_000)]);
    const old = [1, 2, 3, 4, 5].map((index) => data(index, index - 1, 1));
    const appended = log.append(old, { term: 1, vote: 0, commit: 0 });
    while (log.durableAppend < appended) await tick();
    // The other log fills one write, up to the hard state.
    other.append([2, 3, 4, 5].map((index) => data(index, index - 1, 1, 1_048_000)));
    log.append([data(1, 0, 2, 3000)], { term: 2, vote: 0, commit: 5 });
    let hasCrashed = false;
    disk.crashAfter(operations, () => {
      hasCrashed = true;
    });
    while (!hasCrashed && log.lastTerm !== log.termAt(log.durableIndex)) await tick();
    disk.kill();
    const again = await openOn(disk.mount(), slots);
    const found = await again.open(ID, DEFAULT_LOG_SETTINGS);
    if (found.hardState.commit > 0) assert.equal(found.lastTerm, 2, 'the old entries were never committed');
    if (found.lastTerm === 2) cutOff++;
    await again.close();
  }
  assert.ok(cutOff > 0, 'the new entry was kept at least once');
});

test('entries that others committed while the disk was full are written before the log is durable again', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(7) });
  const clock = new ManualClock();
  const manager = await openOn(disk.mount(), {
    ...SMALL,
    tailBytesMax: 64_000,
    walBytesMax: 2 << 16,
    walSlotBytes: 1 << 16,
    clock,
  });
  const log = await manager.open(ID, DEFAULT_LOG_SETTINGS);
  let failure: LogError | undefined;
  log.setProgressListener({
    onWritten: () => undefined,
    onDurable: () => undefined,
    onFailed: (error) => {
      failure = error;
    },
  });
  disk.capacityBytes = disk.usedBytes + 1000;
  let index = 0;
  while (failure === undefined) {
    index++;
    log.append([data(index, index - 1, 1, 2000)]);
    // As on a follower, whose leader commits an entry before the follower's own disk has it.
    log.commitTo(index);
    await passTurns(300);
  }
  assert.equal(failure.reason, 'disk-full');
  assert.ok(log.durableIndex < log.commitIndex);
  await assert.rejects(log.resume(), (error) => error instanceof LogError && error.reason === 'disk-full');
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  clock.advance(1000);
  await passTurns(300);
  await log.resume();
  assert.equal(log.durableIndex, log.lastIndex);
  assert.equal(log.lastIndex, log.commitIndex);
  await manager.close();
});

test('after a restart, the high watermark is not below the log start', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(7) });
  let manager = await openOn(disk.mount(), SMALL);
  let log = await openLog(manager);
  // The hard state is older than the commit.
  log.append([data(1, 0), data(2, 1), noOp(3, 1), data(4, 2), data(5, 3)], { term: 1, vote: 0, commit: 0 });
  await passTurns(300);
  log.commitTo(5);
  // Release 0.4 stores no commit index with the start.
  await (log as UnifiedLog).owner.raiseStart(3, true, 0);
  disk.crash();
  manager = await openOn(disk.mount(), SMALL);
  log = await openLog(manager);
  assert.equal(log.logStartOffset, 3);
  assert.equal(log.highWatermark, 3);
  assert.equal(log.commitIndex, 4);
  assert.equal(log.hardState.commit, 4);
  await manager.close();
});

test('a read below a log start that moved meanwhile is out of range', async () => {
  const gates: Promise<void>[] = [];
  const disk = new SimulatedDisk({ random: new SeededRandom(7), delay: () => gates.shift() ?? Promise.resolve() });
  const settings = { segmentBytesMax: 4000, retentionMs: -1, fileDeleteDelayMs: 0 };
  let manager = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(manager, ID, settings);
  for (let at = 0; at < 40; at++) await writer.append({ values: ['x'.repeat(900)] });
  await manager.close();
  manager = await openOn(disk.mount(), SMALL);
  const { log } = await Writer.open(manager, ID, settings);
  await passTurns(300);
  let openGate = (): void => undefined;
  gates.push(
    new Promise((resolve) => {
      openGate = resolve;
    }),
  );
  const request = { offset: 1, endOffset: log.logEndOffset, bytesMax: 100, atLeastOneBatch: true };
  const read = Promise.resolve(log.read(request));
  await log.deleteRecordsBefore(30);
  await manager.runPeriodicTasks();
  openGate();
  await assert.rejects(read, { reason: 'offset-out-of-range' });
  await manager.close();
});

test('a new log start does not commit entries that a crash has brought back', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const mounted = disk.mount();
  let isStuck = false;
  const slow = overridden(mounted, {
    open: async (path, options) => {
      const file = await mounted.open(path, options);
      if (!path.endsWith('.wal')) return file;
      return overridden(file, { write: (...all) => (isStuck ? new Promise(() => {}) : file.write(...all)) });
    },
  });
  let manager = await openOn(slow, SMALL);
  let log = await manager.open(ID, DEFAULT_LOG_SETTINGS);
  log.append(
    [0, 1, 2].map((baseOffset) => dataEntry(baseOffset + 1, batch({ baseOffset }))),
    { term: 1, vote: 0, commit: 2 },
  );
  await log.resume();
  log.commitTo(2);
  // The next leader replaces the last entry, and commits that before this disk has it.
  isStuck = true;
  log.append([{ index: 3, term: 2, kind: EntryKind.Remote, data: encodeLogStart(1) }]);
  log.commitTo(3);
  await manager.checkpoint();
  for (const isFirst of [true, false]) {
    disk.crash();
    manager = await openOn(disk.mount(), SMALL);
    log = await manager.open(ID, DEFAULT_LOG_SETTINGS);
    assert.deepEqual([log.termAt(3), log.commitIndex], [1, 2]);
    if (isFirst) await log.deleteRecordsBefore(1);
  }
  await manager.close();
});
