import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryDisk } from '../../src/log/index.ts';
import { buildBatch, Compression } from '../../src/protocol/index.ts';
import { marker } from './batches.ts';
import { ID, openOn, Writer } from './opened.ts';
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
