import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import {
  DamagedRecordsError,
  encodeRemoteHead,
  memoryDisk,
  type PartitionLog,
  type RemoteSegments,
} from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { buildBatch, Compression } from '../../src/protocol/index.ts';
import { EntryKind } from '../../src/raft/index.ts';
import { batch, marker, noOp } from './batches.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

/** A log of `batches`, each a list of timestamps, in small segments, with the last batches still in memory. */
async function logOf(
  batches: readonly (readonly number[])[],
  compression: Compression,
  disk = memoryDisk(),
): Promise<Writer> {
  const manager = await openOn(disk, { tailBytesMax: 8_000 });
  const writer = await Writer.open(manager, ID, { segmentBytesMax: 2_000, indexIntervalBytes: 200 });
  for (const timestamps of batches) {
    await manager.waitForRoom();
    await append(writer, timestamps, compression);
  }
  return writer;
}

function append(
  writer: Writer,
  timestamps: readonly number[],
  compression: Compression = Compression.None,
): Promise<void> {
  const records = timestamps.map((timestamp) => ({ timestamp, value: Buffer.alloc(30, 'v') }));
  const baseOffset = writer.log.logEndOffset;
  return writer.appendBatch(buildBatch(records, { baseOffset, partitionLeaderEpoch: 1, compression }));
}

for (const [name, compression] of Object.entries(Compression)) {
  test(`the first record at or after a time is found within batches compressed with ${name}`, async () => {
    const batches = Array.from({ length: 120 }, (_, at) => [at * 100, at * 100 + 70, at * 100 + 30]);
    const { log } = await logOf(batches, compression);
    assert.ok(log.segmentCount > 3);
    const all = batches.flat();
    for (let time = 0; time < 12_000; time += 93) {
      const offset = all.findIndex((timestamp) => timestamp >= time);
      const found = await log.offsetForTimestamp(time, log.highWatermark);
      const expected = offset === -1 ? undefined : { offset, timestamp: all[offset], leaderEpoch: 1 };
      assert.deepEqual(found, expected, `time ${time}`);
    }
    assert.equal(await log.offsetForTimestamp(5_000, 100), undefined, 'nothing at or past the end asked for');
    assert.deepEqual(await log.maxTimestamp(log.highWatermark), { offset: 358, timestamp: 11_970, leaderEpoch: 1 });
  });
}

for (const place of ['memory', 'a segment']) {
  test(`a search in a batch that expands to megabytes lets the event loop run, in ${place}`, async (t) => {
    let turns = 0;
    const ticking = setInterval(() => turns++, 0);
    t.after(() => clearInterval(ticking));
    const manager = await openOn(memoryDisk(), { tailBytesMax: place === 'memory' ? 8 << 20 : 8_000 });
    const writer = await Writer.open(manager, ID);
    const timestamps = Array.from({ length: 50_000 }, (_, at) => (at === 49_000 ? 9 : 5));
    await append(writer, timestamps, Compression.Zstd);
    await manager.waitForRoom();
    const { log } = writer;
    assert.equal((log as UnifiedLog).entryLog.flushedOffset > 0, place === 'a segment');
    for (const search of [() => log.offsetForTimestamp(6, 50_000), () => log.maxTimestamp(50_000)]) {
      turns = 0;
      assert.deepEqual(await search(), { offset: 49_000, timestamp: 9, leaderEpoch: 1 });
      assert.ok(turns >= 5, `${turns} turns`);
    }
  });
}

test('a timestamp search works with unordered timestamps, and does not find deleted records', async () => {
  const batches = Array.from({ length: 100 }, (_, at) => [at === 10 ? 50_000 : at * 10]);
  const { log } = await logOf(batches, Compression.None);
  assert.deepEqual(await log.offsetForTimestamp(500, log.highWatermark), {
    offset: 10,
    timestamp: 50_000,
    leaderEpoch: 1,
  });
  assert.deepEqual(await log.maxTimestamp(log.highWatermark), { offset: 10, timestamp: 50_000, leaderEpoch: 1 });
  await log.deleteRecordsBefore(20);
  assert.deepEqual(await log.offsetForTimestamp(500, log.highWatermark), {
    offset: 50,
    timestamp: 500,
    leaderEpoch: 1,
  });
  assert.deepEqual(await log.maxTimestamp(log.highWatermark), { offset: 99, timestamp: 990, leaderEpoch: 1 });
});

test('a timestamp search finds a record that is flushed while older segments are searched', async () => {
  const disk = memoryDisk();
  const { promise: isReadable, resolve: letRead } = Promise.withResolvers<void>();
  const slow = overridden(disk, {
    open: async (path, options) => {
      const file = await disk.open(path, options);
      if (!path.endsWith('.log')) return file;
      return overridden(file, { read: (...place) => isReadable.then(() => file.read(...place)) });
    },
  });
  // The record because of which the search reads the first segment is deleted.
  const writer = await logOf([[5_000], ...Array.from({ length: 60 }, () => [10])], Compression.None, slow);
  const { log } = writer;
  await log.deleteRecordsBefore(1);
  await append(writer, [6_000]);
  const finding = log.offsetForTimestamp(5_000, log.highWatermark);
  for (let at = 0; at < 60; at++) await append(writer, [10]);
  letRead();
  assert.deepEqual(await finding, { offset: 61, timestamp: 6_000, leaderEpoch: 1 });
});

test('the largest timestamp ignores deleted records of a batch at the log start', async () => {
  const short = await logOf([[10, 50, 20], [30, 40], [5]], Compression.None);
  const all = Array.from({ length: 100 }, (_, at) => (at === 0 ? [10, 5_000, 2_000] : [at * 10]));
  const long = await logOf(all, Compression.None);
  for (const { log } of [short, long]) await log.deleteRecordsBefore(2);
  const latest = ({ log }: Writer) => log.maxTimestamp(log.highWatermark);
  assert.deepEqual(await latest(short), { offset: 4, timestamp: 40, leaderEpoch: 1 }, 'in memory, in a later batch');
  assert.deepEqual(await latest(long), { offset: 2, timestamp: 2_000, leaderEpoch: 1 }, 'on disk, in the same batch');
  await short.log.deleteRecordsBefore(5);
  await long.log.deleteRecordsBefore(3);
  assert.deepEqual(await latest(short), { offset: 5, timestamp: 5, leaderEpoch: 1 });
  assert.deepEqual(await latest(long), { offset: 101, timestamp: 990, leaderEpoch: 1 });
});

test("a transaction's marker counts as a record, as it does for Kafka", async () => {
  const writer = await logOf([[10]], Compression.None);
  const { log } = writer;
  await writer.appendBatch(marker({ baseOffset: 1, timestamps: [20], producerId: 7, producerEpoch: 0 }, true));
  const found = { offset: 1, timestamp: 20, leaderEpoch: 1 };
  assert.deepEqual(await log.maxTimestamp(2), found);
  assert.deepEqual(await log.offsetForTimestamp(15, 2), found);
});

test('a log without timestamps or without records has no largest timestamp', async () => {
  assert.equal(await (await logOf([], Compression.None)).log.maxTimestamp(0), undefined);
  const { log } = await logOf([[-1]], Compression.None);
  assert.equal(await log.maxTimestamp(1), undefined);
});

const TIERED = { retentionMs: -1, remoteEnabled: true, localRetentionMs: -1, localRetentionBytes: -1 };
const TIMES = [1_000, 2_000, 3_000];

test('a timestamp search finds a record that leaves the node while the object store is searched', async (t) => {
  const store: RemoteSegments = {
    prepare: () => undefined,
    read: () => assert.fail('no records are read'),
    maxTimestamp: async () => undefined,
    abortedTransactions: async () => [],
    async offsetForTimestamp(timestamp, from, to) {
      await log.expireBefore(2);
      const offset = TIMES.findIndex((time, at) => at >= from && at < to && time >= timestamp);
      return offset === -1 ? undefined : { offset, timestamp: TIMES[offset]!, leaderEpoch: 1 };
    },
  };
  const manager = await openOn(memoryDisk(), { ...SMALL, openRemote: () => store });
  t.after(() => manager.close());
  const writer = await Writer.open(manager, ID, TIERED);
  const log = writer.log as UnifiedLog;
  for (const time of TIMES) {
    await writer.append({ timestamps: [time] });
    await log.closeSegment();
  }
  const data = encodeRemoteHead({ startOffset: 0, endOffset: 2, sizeBytes: 1, manifest: 'm', epochs: [[1, 0]] });
  log.append([{ index: log.lastIndex + 1, term: 1, kind: EntryKind.Remote, data }]);
  await log.resume();
  await log.expireBefore(1);
  assert.equal(log.logStartOffset, 0);

  assert.equal((await log.offsetForTimestamp(2_000, 3))?.offset, 1);
});

const KEPT = { retentionMs: -1 };
const PATH = `orders-0/${'0'.repeat(20)}.log`;
const BATCH_BYTES = batch({ baseOffset: 0 }).length;

for (const [field, byte] of Object.entries({ 'largest timestamp': 41, 'base timestamp': 33, 'record length': 61 })) {
  test(`a timestamp search reports a batch with a damaged ${field}`, async (t) => {
    const disk = new SimulatedDisk({ random: new SeededRandom(1) });
    t.after(() => disk.kill());
    const first = await openOn(disk.mount(), SMALL);
    const writer = await Writer.open(first, ID, KEPT);
    for (let at = 0; at < 10; at++) await writer.append({ timestamps: [at * 1_000] });
    await writer.log.closeSegment();
    await first.close();
    disk.rot(PATH, 4 * BATCH_BYTES + byte, field === 'record length' ? 1 : 8);

    const { log } = await Writer.open(await openOn(disk.mount(), SMALL), ID, KEPT);
    await assert.rejects(log.offsetForTimestamp(4_000, 10), DamagedRecordsError);
  });
}

test('the largest timestamp is found although a segment has a larger one behind the end', async () => {
  const writer = await Writer.open(await openOn(memoryDisk()), ID, KEPT);
  for (const timestamps of [[500], [100, 900]]) {
    for (const timestamp of timestamps) await writer.append({ timestamps: [timestamp] });
    await writer.log.closeSegment();
  }
  const found = { offset: 0, timestamp: 500, leaderEpoch: 1 };
  assert.deepEqual(await writer.log.maxTimestamp(2), found, 'the end is within the segment');
  assert.deepEqual(await writer.log.maxTimestamp(1), found, 'the end is before the segment');
});

test('a search for a time before 1970 passes Raft-only entries', async () => {
  const writer = await Writer.open(await openOn(memoryDisk()), ID, KEPT);
  writer.log.append([noOp(1)]);
  await writer.append({ timestamps: [500] });
  assert.deepEqual(await writer.log.offsetForTimestamp(-1_000, 1), { offset: 0, timestamp: 500, leaderEpoch: 1 });
});

const KEPT_AND_TIERED = { ...KEPT, remoteEnabled: true, localRetentionMs: -1, localRetentionBytes: -1 };
const UNORDERED_TIMES = [9_000, 1_000, 2_000, 3_000];

/** A log with one segment, whose first two records have expired in the object store. */
async function expiredInStore(t: TestContext): Promise<PartitionLog> {
  const manager = await openOn(memoryDisk(), SMALL);
  t.after(() => manager.close());
  const writer = await Writer.open(manager, ID, KEPT_AND_TIERED);
  const { log } = writer;
  for (const time of UNORDERED_TIMES) await writer.append({ timestamps: [time] });
  await log.closeSegment();
  const data = encodeRemoteHead({ startOffset: 2, endOffset: 4, sizeBytes: 1, manifest: 'm', epochs: [[1, 0]] });
  log.append([{ index: log.lastIndex + 1, term: 1, kind: EntryKind.Remote, data }]);
  await log.resume();
  await manager.runPeriodicTasks();
  assert.equal(log.logStartOffset, 2);
  return log;
}

test('a timestamp search passes local records that have expired in the object store', async (t) => {
  const log = await expiredInStore(t);
  assert.equal((await log.offsetForTimestamp(0, 4))?.offset, 2);
});

test('the largest timestamp is not that of a record that has expired in the object store', async (t) => {
  const log = await expiredInStore(t);
  assert.equal((await log.maxTimestamp(4))?.offset, 3);
});

test('a timestamp search is not stopped by damage in deleted records', async (t) => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const first = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(first, ID, KEPT);
  for (let at = 0; at < 10; at++) await writer.append({ timestamps: [at * 1_000] });
  await writer.log.closeSegment();
  await first.close();
  disk.rot(PATH, 5 * BATCH_BYTES - 2);

  const { log } = await Writer.open(await openOn(disk.mount(), SMALL), ID, KEPT);
  await log.deleteRecordsBefore(5);
  assert.equal((await readAll(log)).length, 5);
  assert.equal((await log.offsetForTimestamp(0, 10))?.offset, 5);
  assert.equal((await log.maxTimestamp(10))?.offset, 9);
});
