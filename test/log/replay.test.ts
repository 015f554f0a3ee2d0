// Replay begins at the start of a WAL file, so it also finds frames that the checkpoint has left behind.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as tick } from 'node:timers/promises';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DEFAULT_LOG_SETTINGS, encodeRemoteHead, type LogManager, type PartitionLog } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { type Entry, EntryKind } from '../../src/raft/index.ts';
import { batch, dataEntry, marker, noOp } from './batches.ts';
import { ManualClock } from './manual-clock.ts';
import { firstValues, ID, logId, openOn, readAll, SMALL, Writer } from './opened.ts';
import { allEntries, contentsOf, fillWithEverything, receive, send, settle } from './snapshot-parts.ts';

function newDisk(): SimulatedDisk {
  return new SimulatedDisk({ random: new SeededRandom(1) });
}

function records(index: number, term: number, baseOffset: number, count = 1): Entry {
  return dataEntry(index, batch({ baseOffset, term, values: Array.from({ length: count }, () => 'v') }), term);
}

async function append(log: PartitionLog, ...entries: Entry[]): Promise<void> {
  log.append(entries);
  await log.resume();
}

/** Stops in order, and returns the log as the next start finds it. */
async function restart(manager: LogManager, disk: SimulatedDisk): Promise<PartitionLog> {
  await manager.close();
  const again = await openOn(disk.mount(), SMALL);
  const log = await again.open(ID, DEFAULT_LOG_SETTINGS);
  assert.equal(log.failure, undefined);
  return log;
}

// A leader can replace entries by those of an older term, as in figure 8 of the Raft paper.
const REPLACED: Record<string, Entry[]> = {
  'have a higher term and lower offsets': [noOp(2, 3), records(3, 3, 1), records(4, 3, 2)],
  'have a lower term, and then a higher one': [records(2, 1, 1), records(3, 1, 2), noOp(4, 3)],
};

for (const [what, replaced] of Object.entries(REPLACED)) {
  test(`a log opens if replaced entries behind the flushed ones ${what}`, async () => {
    const disk = newDisk();
    const manager = await openOn(disk.mount(), SMALL);
    const log = await manager.open(ID, DEFAULT_LOG_SETTINGS);
    const kept = [records(1, 1, 0), records(2, 2, 1, 10)];
    await append(log, kept[0]!, ...replaced);
    await append(log, kept[1]!);
    log.commitTo(2);
    assert.deepEqual(await allEntries(await restart(manager, disk)), kept);
  });
}

// The checkpoint has the transactions as of the commit index, and replay applies the replaced entries behind that.
for (const firstOffset of [3, 10]) {
  test(`a log opens if a replaced transaction began at 3, and an open one at ${firstOffset}`, async () => {
    const disk = newDisk();
    const manager = await openOn(disk.mount(), SMALL);
    const log = await manager.open(ID, DEFAULT_LOG_SETTINGS);
    const begin = (index: number, term: number, baseOffset: number, producerId: number): Entry =>
      dataEntry(
        index,
        batch({ baseOffset, term, producerId, producerEpoch: 0, baseSequence: 0, attributes: 16 }),
        term,
      );
    const abort = (index: number, baseOffset: number, producerId: number): Entry =>
      dataEntry(index, marker({ baseOffset, producerId, producerEpoch: 0 }, false));
    await append(log, records(1, 1, 0, 2), records(2, 1, 2), begin(3, 1, 3, 7), abort(4, 4, 7), abort(5, 5, 8));
    await append(log, records(1, 2, 0, firstOffset), begin(2, 2, firstOffset, 8));
    log.commitTo(2);
    await manager.checkpoint();
    const expected = await contentsOf(log);
    disk.kill();
    const found = await (await openOn(disk.mount(), SMALL)).open(ID, DEFAULT_LOG_SETTINGS);
    found.commitTo(2);
    assert.deepEqual(await contentsOf(found), expected);
  });
}

test('a log opens if entries that a snapshot has replaced have a higher term and lower offsets', async () => {
  const leader = await Writer.open(await openOn(newDisk().mount(), SMALL));
  await leader.append({ values: ['a', 'b', 'c'] });
  const disk = newDisk();
  const manager = await openOn(disk.mount(), SMALL);
  const log = await manager.open(ID, DEFAULT_LOG_SETTINGS);
  await append(log, noOp(1, 2), records(2, 2, 0));
  await receive(log, await send(await leader.log.exportSnapshot()));
  assert.deepEqual(await readAll(await restart(manager, disk)), await readAll(leader.log));
});

test('a snapshot that is needed whole stays whole, although the replica had left its start to the store', async () => {
  const leader = await Writer.open(await openOn(newDisk().mount(), SMALL), ID, { segmentBytesMax: 5_000 });
  await fillWithEverything(leader, 40);
  const data = encodeRemoteHead({ startOffset: 0, endOffset: 60, sizeBytes: 1, manifest: 'm', epochs: [] });
  await append(leader.log, {
    index: leader.log.lastIndex + 1,
    term: leader.log.lastTerm,
    kind: EntryKind.Remote,
    data,
  });
  await leader.log.closeSegment();
  const disk = newDisk();
  const manager = await openOn(disk.mount(), SMALL);
  const log = (await manager.open(ID, DEFAULT_LOG_SETTINGS)) as UnifiedLog;
  await receive(log, await send(await leader.log.exportSnapshot()));
  await log.expireBefore(60);
  assert.equal(log.localStartOffset, 60);
  await leader.append();
  await leader.log.closeSegment();
  // As after a compaction.
  (leader.log as UnifiedLog).segments.cleanOffset = 2;
  await receive(log, await send(await leader.log.exportSnapshot()));
  assert.equal(log.localStartOffset, 0);
  const found = await restart(manager, disk);
  assert.equal(found.localStartOffset, 0);
  assert.deepEqual(await contentsOf(found), await contentsOf(leader.log));
});

test('a log opens if a replacement found no room, and the entries before it were carried forward', async () => {
  const disk = newDisk();
  const options = { ...SMALL, walSlotBytes: 1 << 16 };
  const manager = await openOn(disk.mount(), options);
  const log = await manager.open(ID, DEFAULT_LOG_SETTINGS);
  const kept = [records(1, 1, 0)];
  await append(log, ...kept);
  const other = await Writer.open(manager, logId('other'));
  for (let count = 0; count < 2; count++) await other.append({ values: ['x'.repeat(40_000)] });
  await append(log, records(2, 1, 1));
  disk.refusesWrites = true;
  await assert.rejects(append(log, records(2, 2, 1)), { reason: 'disk-full' });
  disk.refusesWrites = false;
  // The stop carries entry 1 behind entry 2, whose file stays in use.
  await manager.close();
  const again = await openOn(disk.mount(), options);
  assert.deepEqual(await allEntries(await again.open(ID, DEFAULT_LOG_SETTINGS)), kept);
  assert.deepEqual(await allEntries(await restart(again, disk)), kept);
});

test('entries that a snapshot replaces are not carried behind it', async () => {
  const leader = await Writer.open(await openOn(newDisk().mount(), SMALL));
  await leader.append({ values: ['a', 'b', 'c'] });
  const sent = await send(await leader.log.exportSnapshot());
  const disk = new SimulatedDisk({ random: new SeededRandom(1), delay: tick });
  const log = (await (await openOn(disk.mount(), SMALL)).open(ID, DEFAULT_LOG_SETTINGS)) as UnifiedLog;
  await append(log, noOp(1, 2), records(2, 2, 0));
  const received = receive(log, sent);
  // As a checkpoint does at any time, such as when the frame of the snapshot begins a new WAL file.
  while (log.commitIndex === 0) {
    log.entryLog.carryForward();
    await tick();
  }
  await received;
  await log.resume();
  disk.kill();
  const found = await (await openOn(disk.mount(), SMALL)).open(ID, DEFAULT_LOG_SETTINGS);
  assert.deepEqual(await allEntries(found), await allEntries(leader.log));
});

test('a carried entry whose records are deleted does not truncate those for which there was no room', async () => {
  const disk = newDisk();
  const manager = await openOn(disk.mount(), { walSlotBytes: 8 << 20, walBytesMax: 64 << 20 });
  const log = (await manager.open(ID, DEFAULT_LOG_SETTINGS)) as UnifiedLog;
  const large = (index: number): Entry =>
    dataEntry(index, batch({ baseOffset: index - 1, term: index, values: ['x'.repeat(2_200_000)] }), index);
  const last = records(3, 2, 2);
  await append(log, large(1), large(2), last);
  // The copies take two commits, and the second needs a new file.
  disk.capacityBytes = disk.usedBytes;
  log.entryLog.carryForward();
  await assert.rejects(log.resume(), { reason: 'disk-full' });
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  log.commitTo(2);
  await log.closeSegment();
  await log.deleteRecordsBefore(2);
  await log.owner.dropDead();
  await manager.checkpoint();
  disk.kill();
  const found = await (await openOn(disk.mount(), SMALL)).open(ID, DEFAULT_LOG_SETTINGS);
  assert.deepEqual(await allEntries(found), [last]);
});

test('a committed replacement that found no room is written before it is carried', async () => {
  const disk = newDisk();
  const manager = await openOn(disk.mount(), SMALL);
  const log = (await manager.open(ID, DEFAULT_LOG_SETTINGS)) as UnifiedLog;
  const other = await Writer.open(manager, logId('other'));
  const kept = [records(1, 1, 0), records(2, 2, 1, 10)];
  // Never committed, so that replay begins in this file.
  await append(await manager.open(logId('idle'), DEFAULT_LOG_SETTINGS), noOp(1));
  await append(log, kept[0]!, noOp(2, 3), records(3, 3, 1));
  disk.refusesWrites = true;
  const failed = append(log, kept[1]!);
  log.commitTo(2);
  await assert.rejects(failed, { reason: 'disk-full' });
  disk.refusesWrites = false;
  log.entryLog.carryForward();
  await other.append();
  disk.kill();
  const again = await openOn(disk.mount(), SMALL);
  (await again.open(ID, DEFAULT_LOG_SETTINGS)).commitTo(2);
  assert.deepEqual(await allEntries(await restart(again, disk)), kept);
});

const WAL_FILE = 'wal/0001.wal';

test('damage in the write-ahead log does no harm if the checkpoint has that entry in a segment', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const open = () => openOn(disk.mount(), { ...SMALL, clock: new ManualClock() });
  const first = await open();
  await (await Writer.open(first)).append({ values: ['needle'] });
  await first.close();
  await (await Writer.open(await open())).append({ values: ['later'] });
  disk.kill();
  disk.rot(WAL_FILE, disk.contents(WAL_FILE).indexOf('needle'));

  const { log } = await Writer.open(await open());
  assert.equal(log.failure?.message, undefined);
  assert.deepEqual(firstValues(await readAll(log)), ['needle', 'later']);
  disk.kill();
});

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
