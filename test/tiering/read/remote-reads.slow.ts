import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SeededRandom } from '../../../sim/world/random.ts';
import { silentLogger } from '../../../src/base/index.ts';
import { type Disk, memoryDisk, type Offset, type RemoteSegments } from '../../../src/log/index.ts';
import { batchHeader, readRecords } from '../../../src/protocol/index.ts';
import { RemoteReads, type RemoteReadsOptions } from '../../../src/tiering/index.ts';
import { batch } from '../../log/batches.ts';
import { type Aborted, ID, StoredPartition } from './stored-partition.ts';
import { VirtualTime, virtualStore } from './virtual-store.ts';

const CHUNK_BYTES = 256 << 10;
const BATCH_BYTES = 60 << 10;
/** Beyond all records. */
const END = 10_000;

/** `count` batches of two records each, with ascending timestamps but for a late one in the tenth. */
function batches(count: number, bytes = BATCH_BYTES): Buffer[] {
  const value = 'x'.repeat(bytes / 2);
  return Array.from({ length: count }, (_, at) => {
    const timestampMs = at === 9 ? 1_000_000 : 1_000 + at * 10;
    const timestamps = [timestampMs, timestampMs + 5];
    return batch({ baseOffset: at * 2, term: at < 5 ? 1 : 3, values: [value, value], timestamps });
  });
}

async function stored(options: Partial<RemoteReadsOptions> & { all?: readonly Buffer[]; aborted?: Aborted[] } = {}) {
  const time = new VirtualTime();
  const virtual = virtualStore(time, new SeededRandom(1));
  const partition = new StoredPartition(virtual.store, options.all ?? batches(40), options.aborted);
  const open = (more: Partial<RemoteReadsOptions> = {}): { reads: RemoteReads; segments: RemoteSegments } => {
    const common = { store: virtual.store, clock: time.clock, logger: silentLogger, chunkBytes: CHUNK_BYTES };
    const reads = new RemoteReads({ ...common, ...options, ...more });
    return { reads, segments: reads.open(ID, () => partition.head) };
  };
  return { time, virtual, partition, open };
}

async function readOnce(segments: RemoteSegments, offset: Offset, bytesMax = 2): Promise<Offset> {
  const read = await segments.read({ offset, endOffset: END, bytesMax, atLeastOneBatch: true }, END);
  const { nextOffset, sizeBytes, buffers } = read;
  assert.equal(
    sizeBytes,
    buffers.reduce((sum, { length }) => sum + length, 0),
  );
  read.release();
  return nextOffset;
}

async function readUntil(segments: RemoteSegments, from: Offset, to: Offset, bytesMax = 100_000): Promise<void> {
  for (let offset = from; offset < to;) offset = await readOnce(segments, offset, bytesMax);
}

describe('reads from an object store', () => {
  it('load little more than the batch for a read of one byte, unless its chunk is in memory', async () => {
    const { time, virtual, partition, open } = await stored();
    await partition.add(40);
    const { segments } = open();
    const get = virtual.store.get.bind(virtual.store);
    const sizes: number[] = [];
    await time.run(readOnce(segments, 70));
    virtual.store.get = (key, range, signal) => {
      sizes.push(range!.to - range!.from);
      return get(key, range, signal);
    };
    const ends = [];
    for (const offset of [31, 6, 70]) ends.push(await time.run(readOnce(segments, offset, 1)));
    assert.deepEqual(ends, [32, 8, 72]);
    assert.ok(sizes.length === 2 && sizes.every((size) => size < 2.1 * BATCH_BYTES), `${sizes}`);
  });

  it('load each part of a segment once, however many read it', async () => {
    const { time, virtual, partition, open } = await stored();
    await partition.add(40);
    const { segments } = open();
    await time.run(Promise.all(Array.from({ length: 20 }, () => readUntil(segments, 0, 80))));
    const sizeBytes = partition.segments[0]!.recordsBytes;
    assert.equal(new Set(virtual.keys).size, virtual.keys.length, 'no request is repeated');
    assert.ok(virtual.bytes < sizeBytes * 1.01, 'only the manifest and the index are added');
  });

  it('use the memory of large chunks again, but not while a response refers to it', async () => {
    const { time, partition, open } = await stored({ all: batches(24, 1_000_000), chunkBytes: 4 << 20 });
    await partition.add(24);
    const { segments } = open({ settings: () => ({ memoryBytesMax: 9 << 20, waitMsMax: 10_000 }) });
    const readAt = (offset: Offset) =>
      time.run(Promise.resolve(segments.read({ offset, endOffset: END, bytesMax: 2, atLeastOneBatch: true }, END)));
    const held = await readAt(0);
    const before = Buffer.from(held.buffers[0]!);
    const memories = new Set<ArrayBufferLike>();
    for (const offset of [8, 16, 24, 32]) {
      const read = await readAt(offset);
      assert.equal(batchHeader.baseOffset(read.buffers[0]!, 0), offset);
      memories.add(read.buffers[0]!.buffer);
      read.release();
    }
    assert.equal(memories.size, 1);
    assert.ok(held.buffers[0]!.equals(before));
    held.release();
  });

  it('need one request for a small segment with its index', async () => {
    const { time, virtual, partition, open } = await stored();
    await partition.add(3);
    const { segments } = open();
    await time.run(readUntil(segments, 0, 6));
    assert.equal(virtual.requests, 2, 'manifest and segment');
  });

  it('load several partitions at the same time', async () => {
    const { time, virtual, partition, open } = await stored();
    await partition.add(40);
    const { reads } = open();
    const logs = Array.from({ length: 5 }, (_, at) =>
      reads.open({ ...ID, partition: at }, () => partition.head).prepare(at * 10, 2),
    );
    assert.ok(logs.every((loading) => loading instanceof Promise));
    await time.run(Promise.all(logs));
    assert.ok(virtual.runningMax >= 3, `${virtual.runningMax} requests at the same time`);
  });

  it('read ahead for who continues, more and more, and never beyond the local start', async () => {
    const { time, virtual, partition, open } = await stored({ all: batches(200) });
    await partition.add(200);
    const { segments, reads } = open();
    const before = virtual.requests;
    await time.run(readOnce(segments, 0));
    await time.pass(1_000);
    assert.equal(virtual.requests - before, 3, 'a single read loads manifest, index and one chunk');
    for (let offset = 2; offset < 100;) {
      const read = await time.run(
        Promise.resolve(segments.read({ offset, endOffset: 400, bytesMax: 1, atLeastOneBatch: true }, 200)),
      );
      offset = read.nextOffset;
      read.release();
      await time.pass(50);
    }
    assert.ok(virtual.runningMax > 3, 'several chunks are loaded at the same time');
    const last = Math.max(...virtual.keys.map((key) => Number(key.split(' ')[1]) || 0).filter((at) => at < 12e6));
    assert.ok(last < 101 * (BATCH_BYTES + 100), 'nothing is loaded that the log has itself');
    assert.equal(reads.metrics.wastedBytes, 0);
  });

  it('are nearly as fast as a plain parallel reader', async () => {
    const { time, virtual, partition, open } = await stored({ all: batches(1_600, 8_000), chunkBytes: 64 << 10 });
    await partition.add(1_600);
    const { segments } = open({ settings: () => ({ memoryBytesMax: 4 << 20 }) });
    const startedMs = time.clock.monotonicMs();
    await time.run(readUntil(segments, 0, 3_200, 1 << 20));
    const tookMs = time.clock.monotonicMs() - startedMs;
    const requests = [...virtual.keys];
    const parallel = async (): Promise<void> => {
      for (let key = requests.pop(); key !== undefined; key = requests.pop()) {
        await virtual.store.get(key.split(' ')[0]!, { from: 0, to: 1 });
      }
    };
    const plainMs = time.clock.monotonicMs();
    await time.run(Promise.all(Array.from({ length: 10 }, parallel)));
    const ratio = (time.clock.monotonicMs() - plainMs) / tookMs;
    assert.ok(ratio > 0.7, `${Math.round(ratio * 100)} % of its speed`);
  });

  it('return nothing while the store is slow, and go on loading', async () => {
    const { time, virtual, partition, open } = await stored();
    await partition.add(40);
    const { segments } = open({ settings: () => ({ waitMsMax: 500 }) });
    await time.run(readOnce(segments, 0));
    virtual.latencyMs = 1_200;
    const before = virtual.requests;
    const startedMs = time.clock.monotonicMs();
    assert.equal(await time.run(readOnce(segments, 40)), 40);
    assert.equal(Math.round(time.clock.monotonicMs() - startedMs), 500);
    assert.equal(await time.run(readOnce(segments, 40)), 40);
    assert.equal(await time.run(readOnce(segments, 40)), 42);
    assert.equal(virtual.requests - before, 1);
  });

  it('fail with the name of an object that is damaged, and try again later', async () => {
    const { time, virtual, partition, open } = await stored();
    await partition.add(40);
    const { segments } = open();
    const { key } = partition.segments[0]!;
    const intact = await time.run(virtual.store.get(key));
    const damaged = Buffer.from(intact);
    damaged[BATCH_BYTES]! ^= 1;
    await virtual.store.put(key, damaged);
    const fails = (): Promise<void> =>
      time.run(
        assert.rejects(readOnce(segments, 0), (error: Error & { reason: string }) => {
          assert.equal(error.reason, 'damaged');
          assert.match(error.message, new RegExp(key));
          return true;
        }),
      );
    await fails();
    const before = virtual.requests;
    await fails();
    assert.equal(virtual.requests, before, 'clients that try again at once cost no requests');
    assert.equal(await time.run(readOnce(segments, 20)), 22, 'other records can be read');
    await virtual.store.put(key, intact);
    await time.pass(1_100);
    assert.equal(await time.run(readOnce(segments, 0)), 2);
  });

  it('fail when the newest manifest is missing', async () => {
    const { time, virtual, partition, open } = await stored();
    await partition.add(40);
    await virtual.store.remove([partition.head.manifest]);
    const { segments } = open({ settings: () => ({ waitMsMax: 10_000 }) });
    await time.run(assert.rejects(readOnce(segments, 0), /There is no .*manifests/));
    assert.equal(virtual.requests, 1);
  });

  it('continue with the newest manifest when objects were replaced', async () => {
    const { time, virtual, partition, open } = await stored();
    await partition.add(20);
    await partition.add(20);
    const { segments } = open();
    await time.run(readOnce(segments, 0));
    await partition.replace();
    assert.equal(await time.run(readOnce(segments, 40)), 42);
    await virtual.store.remove(partition.segments.map(({ key }) => key));
    const error = await time.run(
      readUntil(segments, 60, 70).then(
        () => undefined,
        (thrown: Error) => thrown,
      ),
    );
    assert.match(error?.message ?? '', new RegExp(partition.segments[1]!.key));
  });

  it('find timestamps with few requests', async () => {
    const { time, virtual, partition, open } = await stored();
    for (const count of [15, 15, 10]) await partition.add(count);
    const records = partition.batches.flatMap((each) =>
      readRecords(each, 0, { uncompressedBytesMax: 1e9 }).map(({ offset, timestamp }) => {
        return { offset, timestamp, leaderEpoch: batchHeader.partitionLeaderEpoch(each, 0) };
      }),
    );
    const random = new SeededRandom(5);
    for (let times = 0; times < 100; times++) {
      const { segments } = open();
      const [from, to] = [random.below(40), 40 + random.below(41)];
      const inside = records.filter(({ offset }) => offset >= from && offset < to);
      const timestamp = random.below(10) === 0 ? 500_000 : 990 + random.below(420);
      const before = virtual.requests;
      const expected = inside.find((record) => record.timestamp >= timestamp);
      assert.deepEqual(await time.run(segments.offsetForTimestamp(timestamp, from, to)), expected);
      assert.ok(virtual.requests - before <= 6, 'an index and one or two chunks for each segment that may have it');
      const latest = Math.max(...inside.map((record) => record.timestamp));
      const newest = inside.find((record) => record.timestamp === latest);
      assert.deepEqual(await time.run(segments.maxTimestamp(from, to, 0)), newest);
    }
  });

  it('return each aborted transaction once, and only those that reach into the range', async () => {
    const aborted = [
      { producerId: 1, firstOffset: 2, lastOffset: 9 },
      { producerId: 2, firstOffset: 12, lastOffset: 55 },
      { producerId: 3, firstOffset: 60, lastOffset: 62 },
    ];
    const { time, partition, open } = await stored({ aborted });
    for (let added = 0; added < 4; added++) await partition.add(10);
    const { segments } = open();
    const found = async (from: Offset, to: Offset) =>
      (await time.run(segments.abortedTransactions(from, to))).map(({ producerId }) => producerId);
    assert.deepEqual(await found(0, 80), [1, 2, 3]);
    assert.deepEqual(await found(10, 60), [2]);
    assert.deepEqual(await found(56, 60), []);
    assert.deepEqual(await found(62, 63), [3]);
  });

  it('keep the aborted transactions of their records when a newer manifest has dropped both', async () => {
    const { time, partition, open } = await stored({ aborted: [{ producerId: 1, firstOffset: 2, lastOffset: 9 }] });
    await partition.add(10);
    const { segments } = open();
    const request = { offset: 2, endOffset: END, bytesMax: 1, atLeastOneBatch: true };
    const read = await time.run(Promise.resolve(segments.read(request, END)));
    await time.run(partition.replace([]));
    await time.run(partition.add(10));
    await time.run(readOnce(segments, 20));
    assert.deepEqual(await time.run(segments.abortedTransactions(2, 4)), []);
    assert.deepEqual(read.abortedTransactions?.(), [{ producerId: 1, firstOffset: 2 }]);
    read.release();
  });
});

describe('the cache for records of an object store', () => {
  const cacheOn = (disk: Disk, usedShare = 0.5) => {
    return { cache: { folder: { disk, usedShare: async () => usedShare }, bytesMax: () => 64 << 20 } };
  };

  it('keeps what was read over a restart, and checks it', async () => {
    const { time, virtual, partition, open } = await stored();
    await partition.add(40);
    const disk = memoryDisk();
    const first = open(cacheOn(disk));
    await time.run(first.reads.start());
    for (let times = 0; times < 4; times++) {
      await time.run(readUntil(first.segments, 0, 80));
      // Written slowly, and only what is in memory.
      await time.pass(120_000);
    }
    await time.run(first.reads.close());
    const names = await disk.list('');
    assert.ok(names.length > 8, `${names.length} files`);

    const file = await disk.open(names[0]!, { write: true });
    await file.write(Buffer.from('damage'), 0, 6, 1_000);
    const before = virtual.requests;
    const second = open(cacheOn(disk));
    await time.run(second.reads.start());
    await time.run(readUntil(second.segments, 0, 80));
    assert.ok(virtual.requests - before <= 3, 'only the manifest, and what was damaged or not written');
  });

  it('is emptied when the disk is nearly full', async () => {
    const { time, partition, open } = await stored();
    await partition.add(40);
    const disk = memoryDisk();
    let usedShare = 0.5;
    const folder = { disk, usedShare: async () => usedShare };
    const { segments, reads } = open({ cache: { folder, bytesMax: () => 64 << 20 } });
    await time.run(reads.start());
    await time.run(readUntil(segments, 0, 80));
    await time.pass(1_000);
    assert.notDeepEqual(await disk.list(''), []);
    usedShare = 0.95;
    await time.pass(20_000);
    assert.deepEqual(await disk.list(''), []);
    await time.run(reads.close());
  });

  it('is not emptied by a scan through everything', async () => {
    const { time, virtual, partition, open } = await stored({ all: batches(400) });
    await partition.add(400);
    const { segments } = open({ settings: () => ({ memoryBytesMax: 4 << 20 }) });
    await time.run(readUntil(segments, 0, 20));
    await time.run(readUntil(segments, 0, 20));
    await time.run(readUntil(segments, 100, 800));
    const before = virtual.requests;
    await time.run(readUntil(segments, 0, 16));
    assert.equal(virtual.requests, before, 'what was read twice is still there');
  });

  it('never takes more memory than it may, and none for long', async () => {
    const { time, partition, open } = await stored({ all: batches(400) });
    await partition.add(400);
    const { segments, reads } = open({ settings: () => ({ memoryBytesMax: 2 << 20 }) });
    const sizeBytes = (): number => {
      const family = reads.families().find(({ name }) => name === 'chronik_remote_cache_bytes')!;
      return [...family.collect()].find(({ labels }) => labels['cache'] === 'memory')!.value;
    };
    let largest = 0;
    const readers = Array.from({ length: 30 }, async (_, at) => {
      for (let offset = at * 20; offset < at * 20 + 100;) {
        offset = await readOnce(segments, offset, 50_000);
        largest = Math.max(largest, sizeBytes());
      }
    });
    await time.run(Promise.all(readers));
    assert.ok(largest <= 2 << 20, `${largest} bytes`);
    const loads = reads.metrics.misses.memory;
    assert.ok(loads < 500, `${loads} loads: readers take chunks from each other`);
    await time.pass(120_000);
    assert.equal(sizeBytes(), 0);
  });

  it('limits the bytes of a second', async () => {
    const { time, partition, open } = await stored();
    await partition.add(40);
    const { segments } = open({ settings: () => ({ bytesPerSecondMax: 500_000 }) });
    await time.run(readUntil(segments, 0, 80));
    const seconds = time.clock.monotonicMs() / 1_000;
    assert.ok(seconds > 4 && seconds < 7, `2.4 MB took ${seconds} s`);
  });
});
