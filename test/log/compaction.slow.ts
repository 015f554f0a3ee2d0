import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { silentLogger } from '../../src/base/index.ts';
import { Codecs } from '../../src/codecs/index.ts';
import { BatchCompactor } from '../../src/log/compaction/batch-compactor.ts';
import { OffsetMap } from '../../src/log/compaction/offset-map.ts';
import type { Disk, LogManager, LogManagerOptions, LogSettings, PartitionLog } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { batchHeader, buildBatch, Compression, type KafkaRecord, readRecords } from '../../src/protocol/index.ts';
import { HeldThreads } from '../codecs/held-threads.ts';
import { WorkPerTurn } from '../support/work-per-turn.ts';
import { batch, marker, noOp } from './batches.ts';
import { ManualClock } from './manual-clock.ts';
import { logId, openOn, readAll, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { MEMBERS, receive, type SentSnapshot, send, settle } from './snapshot-parts.ts';

/** Positions in the header of a batch. */
const [CRC_AT, LAST_OFFSET_DELTA_AT] = [17, 23];
const DAY_MS = 86_400_000;
const COMPACTED: Partial<LogSettings> = {
  cleanupCompact: true,
  cleanupDelete: false,
  segmentBytesMax: 4_000,
  indexIntervalBytes: 300,
  minCleanableDirtyRatio: 0.01,
};

class Fixture {
  readonly disk: SimulatedDisk;
  readonly clock = new ManualClock();
  manager!: LogManager;
  writer!: Writer;
  readonly settings: Partial<LogSettings>;

  constructor(settings: Partial<LogSettings> = {}, seed = 5) {
    this.settings = { ...COMPACTED, ...settings };
    this.disk = new SimulatedDisk({ random: new SeededRandom(seed) });
  }

  async open(disk: Disk = this.disk.mount(), options: Partial<LogManagerOptions> = {}): Promise<this> {
    this.manager = await openOn(disk, {
      clock: this.clock,
      tailBytesMax: 20_000,
      walBytesMax: 4 << 16,
      walSlotBytes: 1 << 16,
      ...options,
    });
    this.writer = await Writer.open(this.manager, logId('t'), this.settings);
    return this;
  }

  get log(): PartitionLog {
    return this.writer.log;
  }

  async put(key: string, value: string | null, compression: Compression = Compression.None): Promise<void> {
    await this.putAll([[key, value]], compression);
  }

  async putAll(
    pairs: readonly (readonly [string, string | null])[],
    compression: Compression = Compression.None,
  ): Promise<void> {
    await this.manager.waitForRoom();
    const records = pairs.map(([key, value]) => ({
      key: Buffer.from(key),
      value: value === null ? null : Buffer.from(value),
      timestamp: this.clock.nowMs,
    }));
    const options = { baseOffset: this.log.logEndOffset, partitionLeaderEpoch: 1, compression };
    await this.writer.appendBatch(buildBatch(records, options));
  }

  turn(): Promise<void> {
    return this.manager.runPeriodicTasks();
  }

  async records(): Promise<KafkaRecord[]> {
    const batches = await readAll(this.log);
    const data = batches.filter((bytes) => !batchHeader.isControl(bytes, 0));
    return data.flatMap((bytes) => readRecords(bytes, 0, { uncompressedBytesMax: 1 << 20 }));
  }
}

async function until(condition: () => boolean): Promise<void> {
  for (let hops = 0; !condition() && hops < 100_000; hops++) await new Promise((resolve) => setImmediate(resolve));
}

function describe(records: readonly KafkaRecord[]): string[] {
  return records.map(({ offset, key, value }) => `${offset} ${key} ${value}`);
}

function lastOf(records: readonly KafkaRecord[]): Map<string, string | null> {
  return new Map(records.map(({ key, value }) => [key!.toString(), value === null ? null : value.toString()]));
}

test('other threads do the codec work for a large batch, unless its records are too large to hold', async () => {
  for (const [valueBytes, jobs] of [
    [100_000, ['decompress', 'compress']],
    [1_000_000, ['decompress']],
  ] as const) {
    const threads = new HeldThreads();
    threads.isHolding = false;
    const records = Array.from({ length: 20 }, (_, at) => ({ key: Buffer.of(1), value: Buffer.alloc(valueBytes, at) }));
    const compactor = new BatchCompactor({
      latestOffsetOf: () => 19,
      endOffset: 20,
      isAborted: () => false,
      beginsInStore: false,
      nowMs: 0,
      confirmedMs: 0,
      deleteRetentionMs: 0,
      pace: { isDue: () => false, turn: async () => {} },
      codecs: new Codecs(threads),
    });
    const { bytes } = (await compactor.compact(buildBatch(records, { compression: Compression.Zstd })))!;
    const kept = readRecords(bytes, 0, { uncompressedBytesMax: 1 << 20 });
    assert.deepEqual(
      kept.map(({ offset, value }) => [offset, value!.equals(records[19]!.value)]),
      [[19, true]],
    );
    assert.deepEqual(threads.names, jobs);
  }
});

for (const [name, compression] of Object.entries(Compression)) {
  test(`compaction keeps the last value of each key at its offset, compressed with ${name}`, async () => {
    const fixture = await new Fixture().open();
    const random = new SeededRandom(9);
    const offsets = new Map<string, number>();
    for (let at = 0; at < 100; at++) {
      const pairs = Array.from({ length: 5 }, (_, step) => {
        const key = `key ${random.below(20)}`;
        offsets.set(key, at * 5 + step);
        return [key, `value ${at} ${step} ${random.bytes(40).toString('hex')}`] as const;
      });
      await fixture.putAll(pairs, compression);
    }
    const before = await fixture.records();
    const sizeBefore = fixture.log.sizeBytes;
    assert.equal(fixture.log.lastCompactionMs, -1);
    await fixture.turn();
    assert.ok(fixture.log.lastCompactionMs >= 0, 'its time is taken');
    const after = await fixture.records();
    assert.ok(fixture.log.sizeBytes < sizeBefore / 2, `${sizeBefore} bytes became ${fixture.log.sizeBytes}`);
    assert.deepEqual(lastOf(after), lastOf(before));
    const kept = new Set(after.map(({ offset }) => offset));
    for (const offset of offsets.values()) assert.ok(kept.has(offset), `offset ${offset} is kept`);
    for (const record of after) assert.deepEqual(record, before[record.offset], 'what is kept is as it was');
    assert.equal(fixture.log.logEndOffset, 500);
    for (let offset = 0; offset < 500; offset += 11) {
      const request = { offset, endOffset: 500, bytesMax: 1, atLeastOneBatch: true };
      const read = await fixture.log.read(request);
      const next = after.find((record) => record.offset >= offset)!.offset;
      assert.ok(batchHeader.lastOffset(read.buffers[0]!, 0) >= offset);
      assert.ok(batchHeader.baseOffset(read.buffers[0]!, 0) <= next, `nothing kept is skipped at ${offset}`);
    }
    fixture.disk.crash();
    await fixture.open();
    assert.deepEqual(describe(await fixture.records()), describe(after), 'the same after a crash');
    await fixture.manager.close();
  });
}

test('with the largest delete.retention.ms, compaction keeps tombstones and their timestamps', async () => {
  for (const deleteRetentionMs of [2 ** 63, Number.MAX_SAFE_INTEGER]) {
    const fixture = await new Fixture({ deleteRetentionMs }).open();
    for (let at = 0; at < 4; at++) {
      fixture.clock.advance(1);
      await fixture.put(`key ${at}`, null);
    }
    const tombstones = await fixture.records();
    for (let round = 0; round < 2; round++) {
      for (let at = 0; at < 40; at++) await fixture.put('other', 'x'.repeat(400));
      await fixture.turn();
    }
    const records = await fixture.records();
    assert.deepEqual(records.slice(0, 4), tombstones);
    assert.ok(records.length < 20, `${records.length} records are left`);
    await fixture.manager.close();
  }
});

test('a record with the largest timestamp is flushed, compacted, and there after a crash', async () => {
  const fixture = await new Fixture().open();
  const records = ['other', 'kept'].map((key) => ({
    key: Buffer.from(key),
    value: Buffer.from('v'),
    timestamp: 2 ** 63,
  }));
  await fixture.writer.appendBatch(buildBatch(records, { baseOffset: 0, partitionLeaderEpoch: 1 }));
  for (let at = 0; at < 40; at++) await fixture.put('other', 'x'.repeat(400));
  await fixture.turn();
  fixture.disk.crash();
  await fixture.open();
  const [first] = await fixture.records();
  assert.deepEqual([first!.offset, first!.timestamp], [1, 2 ** 63]);
  assert.equal((await fixture.log.offsetForTimestamp(2 ** 62, fixture.log.logEndOffset))?.offset, 1);
  await fixture.manager.close();
});

test('a tombstone removes its key at once and itself after delete.retention.ms', async () => {
  const fixture = await new Fixture({ deleteRetentionMs: 10_000 }).open();
  for (let at = 0; at < 40; at++) await fixture.put(`key ${at % 4}`, 'x'.repeat(400));
  await fixture.put('key 1', null);
  for (let at = 0; at < 40; at++) await fixture.put('other', 'x'.repeat(400));
  await fixture.turn();
  const records = await fixture.records();
  assert.deepEqual(
    records.filter((record) => record.key!.toString() === 'key 1').map((record) => [record.offset, record.value]),
    [[40, null]],
  );
  fixture.clock.advance(15_000);
  for (let at = 0; at < 20; at++) await fixture.put('other', 'y'.repeat(400));
  for (let turns = 0; turns < 2; turns++) await fixture.turn();
  assert.equal(lastOf(await fixture.records()).has('key 1'), false);
  assert.equal(lastOf(await fixture.records()).get('key 2'), 'x'.repeat(400));
  await fixture.manager.close();
});

test('compaction leaves the open segment and records younger than min.compaction.lag.ms unchanged', async () => {
  const fixture = await new Fixture({ minCompactionLagMs: DAY_MS }).open();
  for (let at = 0; at < 60; at++) await fixture.put('key', `${at}`.padEnd(300));
  await fixture.turn();
  assert.equal((await fixture.records()).length, 60);
  fixture.clock.advance(DAY_MS);
  for (let hops = 0; hops < 3; hops++) await fixture.turn();
  const left = (await fixture.records()).length;
  assert.ok(left > 1 && left < 20, `${left} records are left`);
  await fixture.manager.close();
});

test('records with future timestamps are compacted if no minimum lag is set', async () => {
  const fixture = await new Fixture().open();
  fixture.clock.nowMs += DAY_MS;
  for (let at = 0; at < 60; at++) await fixture.put('key', `${at}`.padEnd(300));
  fixture.clock.nowMs -= DAY_MS;
  await fixture.turn();
  assert.ok((await fixture.records()).length < 20);
  await fixture.manager.close();
});

test('compaction keeps the last batch, so that readers reach the end of the log', async () => {
  const fixture = await new Fixture({ segmentMsMax: 30_000 }).open();
  // Written before compaction was switched on, when records needed no keys.
  for (let at = 0; at < 10; at++) await fixture.writer.append({ timestamps: [fixture.clock.nowMs] });
  fixture.clock.advance(31_000);
  await fixture.turn();
  assert.deepEqual(
    (await readAll(fixture.log)).map((bytes) => batchHeader.baseOffset(bytes, 0)),
    [9],
  );
  await fixture.manager.close();
});

test('a log below the dirty ratio is compacted once a record has waited for max.compaction.lag.ms', async () => {
  const fixture = await new Fixture({ minCleanableDirtyRatio: 0.99, maxCompactionLagMs: 50_000 }).open();
  for (let at = 0; at < 5; at++) await fixture.put('key', `${at}`);
  await fixture.turn();
  assert.equal((await fixture.records()).length, 5);
  fixture.clock.advance(60_000);
  for (let turns = 0; turns < 3; turns++) await fixture.turn();
  assert.equal((await fixture.records()).length, 1);
  assert.equal((await fixture.records())[0]!.offset, 4);
  await fixture.manager.close();
});

test('a small log is compacted once its records have waited for segment.ms', async () => {
  const fixture = await new Fixture({ segmentMsMax: 30_000 }).open();
  for (let at = 0; at < 5; at++) await fixture.put('key', `${at}`);
  for (let turns = 0; turns < 2; turns++) await fixture.turn();
  assert.equal((await fixture.records()).length, 5);
  fixture.clock.advance(31_000);
  for (let turns = 0; turns < 2; turns++) await fixture.turn();
  assert.deepEqual(
    (await fixture.records()).map(({ offset }) => offset),
    [4],
  );
  await fixture.manager.close();
});

test('compaction removes aborted records, keeps committed ones, and stops at open transactions', async () => {
  const fixture = await new Fixture().open();
  const { writer, log } = fixture;
  const transactional = { attributes: 0x10, producerId: 7, producerEpoch: 0, timestamps: [1_000] };
  const filler = async (): Promise<void> => {
    for (let at = 0; at < 20; at++) await fixture.put('filler', 'z'.repeat(400));
  };
  await writer.appendBatch(
    batch({ ...transactional, baseOffset: 0, baseSequence: 0, keys: ['a'], values: ['aborted'] }),
  );
  await writer.appendBatch(marker({ ...transactional, baseOffset: 1 }, false));
  await writer.appendBatch(batch({ ...transactional, baseOffset: 2, baseSequence: 1, keys: ['b'], values: ['kept'] }));
  await writer.appendBatch(marker({ ...transactional, baseOffset: 3 }, true));
  await filler();
  const openAt = log.logEndOffset;
  assert.deepEqual(await log.abortedTransactions(0, 10), [{ producerId: 7, firstOffset: 0 }]);
  await writer.appendBatch(
    batch({ ...transactional, baseOffset: openAt, baseSequence: 2, keys: ['c'], values: ['open'] }),
  );
  assert.equal(log.lastStableOffset, openAt);
  await filler();
  await fixture.turn();
  const records = lastOf(await fixture.records());
  assert.equal(records.has('a'), false);
  assert.equal(records.get('b'), 'kept');
  assert.equal(records.get('c'), 'open');
  assert.ok(
    (await fixture.records()).filter(({ offset }) => offset > openAt).length >= 20,
    'nothing behind an open transaction is touched',
  );
  await writer.appendBatch(marker({ ...transactional, baseOffset: log.logEndOffset }, true));
  assert.equal(log.lastStableOffset, log.highWatermark);
  await fixture.manager.close();
});

/** The values that a consumer with read_committed returns, by the rules of Kafka's clients. */
async function committedValues(log: PartitionLog): Promise<string[]> {
  const aborted = [...(await log.abortedTransactions(0, log.lastStableOffset))];
  const values: string[] = [];
  const skipped = new Set<number>();
  for (const bytes of await readAll(log)) {
    const producerId = batchHeader.producerId(bytes, 0);
    while (aborted.length > 0 && aborted[0]!.firstOffset <= batchHeader.lastOffset(bytes, 0)) {
      skipped.add(aborted.shift()!.producerId);
    }
    if (batchHeader.isControl(bytes, 0)) skipped.delete(producerId);
    else if (!skipped.has(producerId)) {
      for (const { value } of readRecords(bytes, 0, { uncompressedBytesMax: 1 << 20 })) values.push(`${value}`);
    }
  }
  return values;
}

/** A log that begins with an aborted transaction and a committed one of the same producer. */
async function withTransactions(): Promise<Fixture> {
  const fixture = await new Fixture({ segmentMsMax: 1_000, deleteRetentionMs: 5_000 }).open();
  const { writer, clock } = fixture;
  const producer = { attributes: 0x10, producerId: 7, producerEpoch: 0, timestamps: [clock.nowMs] };
  await writer.appendBatch(batch({ ...producer, baseOffset: 0, baseSequence: 0, keys: ['a'], values: ['aborted'] }));
  await writer.appendBatch(marker({ ...producer, baseOffset: 1 }, false));
  await writer.appendBatch(batch({ ...producer, baseOffset: 2, baseSequence: 1, keys: ['b'], values: ['committed'] }));
  await writer.appendBatch(marker({ ...producer, baseOffset: 3 }, true));
  return fixture;
}

async function hasAbortMarker(log: PartitionLog): Promise<boolean> {
  return (await readAll(log)).some((bytes) => batchHeader.baseOffset(bytes, 0) === 1);
}

test('a consumer reads committed records after an aborted transaction that compaction has removed', async () => {
  const fixture = await withTransactions();
  for (const value of ['1', '2', '3']) {
    await fixture.put('other', value);
    fixture.clock.advance(10_000);
    await fixture.turn();
    assert.deepEqual(await committedValues(fixture.log), ['committed', value]);
  }
  assert.equal(await hasAbortMarker(fixture.log), false);
  await fixture.manager.close();
});

test('a restart does not restore an aborted transaction that compaction has removed', async () => {
  const fixture = await withTransactions();
  const { clock, manager } = fixture;
  await fixture.put('other', '1');
  clock.nowMs += 10_000;
  await fixture.turn();
  for (const value of ['2', '3']) {
    clock.nowMs += 10_000;
    await fixture.put('other', value);
  }
  // Enough for a checkpoint that covers the first log, before that is compacted again.
  const busy = await Writer.open(manager, logId('busy'));
  for (let at = 0; at < 100; at++) {
    await manager.waitForRoom();
    await busy.append({ values: ['x'.repeat(8_000)] });
  }
  await fixture.turn();
  assert.equal(await hasAbortMarker(fixture.log), false);
  fixture.disk.crash();
  await fixture.open();
  assert.deepEqual(await committedValues(fixture.log), ['committed', '2', '3']);
  await fixture.manager.close();
});

test('compaction keeps the marker of an aborted transaction as long as readers need it', async () => {
  let isTold = true;
  const pace = { isDue: () => false, turn: async () => undefined };
  const rules = {
    latestOffsetOf: () => -1,
    endOffset: 10,
    isAborted: () => isTold,
    beginsInStore: false,
    deleteRetentionMs: 10,
    pace,
    codecs: new Codecs(),
  };
  const abort = marker({ baseOffset: 5, producerId: 7, producerEpoch: 0 }, false);
  const { bytes } = (await new BatchCompactor({ ...rules, nowMs: 2_000, confirmedMs: 2_000 }).compact(abort))!;
  const later = new BatchCompactor({ ...rules, nowMs: 3_000, confirmedMs: 3_000 });
  assert.equal((await later.compact(bytes))?.bytes, bytes);
  isTold = false;
  const withWrongClock = new BatchCompactor({ ...rules, nowMs: 3_000, confirmedMs: 1_999 });
  assert.equal((await withWrongClock.compact(bytes))?.bytes, bytes);
  assert.equal(await later.compact(bytes), undefined);
});

test('with both cleanup policies, retention applies to a compacted log', async () => {
  const fixture = await new Fixture({ cleanupDelete: true, retentionMs: 100_000 }).open();
  for (let at = 0; at < 60; at++) await fixture.put(`key ${at}`, 'x'.repeat(300));
  await fixture.turn();
  fixture.clock.advance(99_000);
  for (let at = 0; at < 30; at++) await fixture.put('young', 'x'.repeat(300));
  fixture.clock.advance(2_000);
  for (let turns = 0; turns < 2; turns++) await fixture.turn();
  const keys = new Set((await fixture.records()).map(({ key }) => key!.toString()));
  assert.ok(keys.has('young'));
  assert.ok(keys.size < 30, `${keys.size} keys are left`);
  assert.ok(fixture.log.logStartOffset > 30);
  await fixture.manager.close();
});

test('a crash after retention ran while the frame of a swap was written loses no record', async () => {
  const fixture = new Fixture({ cleanupDelete: true, retentionMs: -1 });
  const mounted = fixture.disk.mount();
  const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const open: Disk['open'] = async (path, options) => {
    const file = await mounted.open(path, options);
    const write: typeof file.write = async (...args) => {
      if (options.dataSync === true && (fixture.writer?.log as UnifiedLog)?.segments.isSwapping) {
        reached.resolve();
        await released.promise;
      }
      return file.write(...args);
    };
    return overridden(file, { write });
  };
  const maintenance = () => ({ cleanerBackoffMs: 1_000, retentionCheckMs: 1_001 });
  await fixture.open(overridden(mounted, { open }), { maintenance });
  await fillClosed(fixture, 1);
  await fillClosed(fixture, 3);
  await fixture.log.deleteRecordsBefore(1);
  fixture.clock.advance(1_000);
  await reached.promise;
  fixture.clock.advance(1);
  await settle();
  released.resolve();
  await settle();
  fixture.disk.kill();
  await fixture.open();
  assert.equal((await fixture.records()).length, 3);
});

test('a crash during any operation of compaction leaves the old records or the new ones', async () => {
  for (let seed = 1; seed <= 40; seed++) {
    const fixture = await new Fixture({}, seed).open();
    for (let at = 0; at < 60; at++) await fixture.put(`key ${at % 7}`, `${at}`.padEnd(300));
    const expected = lastOf(await fixture.records());
    let crashed = false;
    fixture.disk.crashAfter(1 + ((seed * 7) % 120), () => {
      crashed = true;
    });
    const turn = fixture.turn();
    await Promise.race([turn, until(() => crashed)]);
    if (!crashed) fixture.disk.crash();
    for (let lives = 0; lives < 2; lives++) {
      await fixture.open();
      assert.deepEqual(lastOf(await fixture.records()), expected, `seed ${seed}`);
      assert.equal(fixture.log.failure, undefined);
      await fixture.turn();
      assert.deepEqual(lastOf(await fixture.records()), expected, `seed ${seed}, compacted`);
      fixture.disk.crash();
    }
  }
});

test('a restart does not repeat compactions that the checkpoint contains', async () => {
  const fixture = await new Fixture({ segmentMsMax: 1_000 }).open();
  for (const value of ['first', 'second', 'third']) {
    for (const key of ['a', 'b', 'c']) await fixture.put(key, value);
    fixture.clock.advance(5_000);
    await fixture.turn();
  }
  const before = describe(await fixture.records());
  await fixture.manager.close();
  await fixture.open();
  assert.deepEqual(describe(await fixture.records()), before);
  for (const key of ['a', 'b', 'c']) await fixture.put(key, 'fourth');
  fixture.clock.advance(5_000);
  await fixture.turn();
  assert.equal(fixture.log.failure, undefined);
  assert.deepEqual(
    (await fixture.records()).map(({ value }) => value?.toString()),
    ['fourth', 'fourth', 'fourth'],
  );
  await fixture.manager.close();
});

test('a segment that is begun during a compaction is left out of it', async () => {
  const fixture = new Fixture({ segmentMsMax: 1_000, segmentBytesMax: 1 << 20 });
  const mounted = fixture.disk.mount();
  const reached = Promise.withResolvers<void>();
  const released = Promise.withResolvers<void>();
  const disk = overridden(mounted, {
    open: async (path, options) => {
      const file = await mounted.open(path, options);
      if (!path.endsWith('.log')) return file;
      const read: typeof file.read = async (...args) => {
        if ((fixture.log as UnifiedLog).isBeingCompacted) {
          reached.resolve();
          await released.promise;
        }
        return file.read(...args);
      };
      return overridden(file, { read });
    },
  });
  await fixture.open(disk);
  for (let at = 0; at < 10; at++) await fixture.put('old', `${at}`.padEnd(300));
  fixture.clock.advance(5_000);
  const turn = fixture.turn();
  await reached.promise;
  const { segments } = fixture.log as UnifiedLog;
  for (let at = 0; !segments.open?.sizeBytes; at++) await fixture.put(`new ${at}`, `${at}`.padEnd(300));
  released.resolve();
  await turn;
  const expected = describe(await fixture.records());
  fixture.disk.crash();
  await fixture.open();
  assert.deepEqual(describe(await fixture.records()), expected);
  assert.equal((fixture.log as UnifiedLog).segments.cleanOffset, 10);
});

/** Writes `count` records with different keys, and closes the segment. */
async function fillClosed(fixture: Fixture, count: number): Promise<void> {
  for (let at = 0; at < count; at++) await fixture.put(`key ${at}`, 'v'.repeat(300));
  await fixture.log.closeSegment();
}

async function snapshotOf(count: number, settings: Partial<LogSettings> = {}): Promise<SentSnapshot> {
  const leader = await new Fixture(settings).open();
  await fillClosed(leader, count);
  leader.log.setMembership(1, MEMBERS);
  return send(await leader.log.exportSnapshot());
}

for (const [step, suffix] of [
  ['collects keys', '.log'],
  ['writes its segment', '.cleaned'],
] as const) {
  test(`a snapshot that is installed while compaction ${step} keeps its records`, async () => {
    const sent = await snapshotOf(8);
    const fixture = new Fixture();
    const mounted = fixture.disk.mount();
    let installed: Promise<void> | undefined;
    const install = async (): Promise<void> => {
      if (installed !== undefined || !(fixture.log as UnifiedLog).isBeingCompacted) return;
      installed = receive(fixture.log, sent).then(settle);
      await installed;
    };
    const open: Disk['open'] = async (path, options) => {
      const file = await mounted.open(path, options);
      if (!path.endsWith(suffix)) return file;
      return overridden(file, {
        read: (...args) => file.read(...args).finally(install),
        write: (...args) => file.write(...args).finally(install),
      });
    };
    await fixture.open(overridden(mounted, { open }));
    await fillClosed(fixture, 4);
    await fixture.turn();
    assert.ok(installed !== undefined);
    fixture.disk.crash();
    await fixture.open();
    assert.equal((await fixture.records()).length, 8);
  });
}

test('removing the files of compacted segments spares those of a snapshot that arrives meanwhile', async () => {
  const small = { segmentBytesMax: 1_000 };
  const sent = await snapshotOf(8, small);
  const fixture = new Fixture(small);
  const mounted = fixture.disk.mount();
  let installed: Promise<void> | undefined;
  const rename: Disk['rename'] = async (from, to) => {
    if (from.endsWith('.cleaned')) installed ??= receive(fixture.log, sent);
    await settle();
    await mounted.rename(from, to);
  };
  await fixture.open(overridden(mounted, { rename }));
  await fillClosed(fixture, 4);
  fixture.log.updateSettings({ ...(fixture.log as UnifiedLog).segments.settings, segmentBytesMax: 4_000 });
  await fixture.turn();
  await installed!.then(settle);
  fixture.disk.kill();
  await fixture.open();
  assert.equal((await fixture.records()).length, 8);
});

test('a topic that is created again while its old log is compacted keeps all its records', async () => {
  for (const held of ['.log.1.cleaned', '.log.2.cleaned']) {
    const fixture = new Fixture();
    const mounted = fixture.disk.mount();
    const reached = Promise.withResolvers<void>();
    const released = Promise.withResolvers<void>();
    const disk = overridden(mounted, {
      open: async (path, options) => {
        const file = await mounted.open(path, options);
        if (!path.endsWith(held)) return file;
        const sync = async (): Promise<void> => {
          reached.resolve();
          await released.promise;
          await file.sync();
        };
        return overridden(file, { sync });
      },
    });
    await fixture.open(disk);
    const fill = async (): Promise<void> => {
      for (let at = 0; at < 60; at++) await fixture.put(`key ${at % 35}`, `${at}`.padEnd(300));
    };
    await fill();
    const turn = fixture.turn();
    await reached.promise;
    const deleting = fixture.manager.delete(fixture.log.id);
    const id = { ...logId('t'), topicId: 'BBBBBBBBBBBBBBBBBBBBBQ' };
    const creating = Writer.open(fixture.manager, id, { ...COMPACTED, cleanupCompact: false });
    await until(() => (fixture.log as UnifiedLog).entryLog.removed);
    released.resolve();
    fixture.writer = await creating;
    await fill();
    await Promise.all([turn, deleting]);
    assert.equal((await fixture.records()).length, 60, held);
    await fixture.manager.close();
  }
});

const FEW_KEYS: Partial<LogManagerOptions> = { maintenance: () => ({ cleanerKeysBytesMax: 1 }) };

/** One segment with 4,000 keys, each written twice; a pass has memory for 1,024 keys. */
async function withManyKeys(options: Partial<LogManagerOptions> = {}): Promise<Fixture> {
  const settings = { segmentBytesMax: 1 << 20, segmentMsMax: 1_000 };
  const fixture = await new Fixture(settings).open(undefined, { ...options, ...FEW_KEYS });
  for (const value of ['old', 'new']) {
    // Large batches, so that a pass can end within one.
    for (let at = 0; at < 4_000; at += 500) {
      const pairs = Array.from({ length: 500 }, (_, step) => [`key ${at + step}`, value] as const);
      await fixture.putAll(pairs, Compression.Zstd);
    }
  }
  await fixture.putAll([['key 3999', null]]);
  fixture.clock.advance(5_000);
  return fixture;
}

test('a segment with more keys than fit into memory is compacted in several passes', async () => {
  const fixture = await withManyKeys();
  await fixture.turn();
  const records = await fixture.records();
  assert.equal(records.length, 4_000);
  assert.deepEqual(new Set(records.slice(0, -1).map(({ value }) => `${value}`)), new Set(['new']));
  assert.deepEqual(
    records.map(({ offset }) => offset),
    [...Array.from({ length: 3_999 }, (_, at) => 4_000 + at), 8_000],
  );
  const lastBatch = (await readAll(fixture.log)).at(-1)!;
  assert.ok(batchHeader.hasDeleteHorizon(lastBatch, 0), 'the time of the tombstone has begun');
  await fixture.manager.close();
});

test('a crash between two compaction passes over one segment loses nothing', async () => {
  for (const operations of [60, 90, 130, 200]) {
    const fixture = await withManyKeys();
    const expected = lastOf(await fixture.records());
    let crashed = false;
    fixture.disk.crashAfter(operations, () => {
      crashed = true;
    });
    await Promise.race([fixture.turn(), until(() => crashed)]);
    if (!crashed) fixture.disk.crash();
    await fixture.open(undefined, FEW_KEYS);
    assert.deepEqual(lastOf(await fixture.records()), expected, `after ${operations} operations`);
    await fixture.turn();
    assert.deepEqual(lastOf(await fixture.records()), expected, `after ${operations} operations, compacted`);
    await fixture.manager.close();
  }
});

test('compaction lets other work run after each 1,000 records', async () => {
  let turns = 0;
  const defer = (callback: () => void): void => {
    turns++;
    setImmediate(callback);
  };
  const fixture = await new Fixture({ segmentMsMax: 1_000 }).open(undefined, { defer });
  const pairs = Array.from({ length: 50_000 }, (_, at) => [`key ${at % 100}`, `${at}`] as const);
  await fixture.putAll(pairs, Compression.Zstd);
  fixture.clock.advance(5_000);
  turns = 0;
  await fixture.turn();
  assert.equal((await fixture.records()).length, 100);
  assert.ok(turns >= 100, `${turns} turns`);
  await fixture.manager.close();
});

test('the compaction of a deleted log ends before another topic can have its folder', async () => {
  const fixture = new Fixture();
  const mounted = fixture.disk.mount();
  const paused = Promise.withResolvers<void>();
  const resumed = Promise.withResolvers<void>();
  let isDeleted = false;
  const late: string[] = [];
  const disk = overridden(mounted, {
    open: async (path, options) => {
      if ((fixture.writer?.log as UnifiedLog | undefined)?.isBeingCompacted) {
        paused.resolve();
        await resumed.promise;
        if (isDeleted) late.push(path);
      }
      return mounted.open(path, options);
    },
  });
  const warnings: string[] = [];
  await fixture.open(disk, { logger: { ...silentLogger, warn: (_, message) => warnings.push(message) } });
  for (let at = 0; at < 300; at++) await fixture.put(`k${at % 5}`, 'x'.repeat(100));
  const compacting = fixture.turn();
  await paused.promise;
  const deleting = fixture.manager.delete(logId('t')).then(() => {
    isDeleted = true;
  });
  await until(() => isDeleted);
  resumed.resolve();
  await Promise.all([compacting, deleting]);
  assert.deepEqual([late, warnings], [[], []]);
  assert.ok(!(await mounted.list('')).includes('t-0'));
  await fixture.manager.close();
});

test('a read that finds only a gap before the last stable offset returns an empty batch for it', async () => {
  const fixture = await new Fixture().open();
  const { log, writer } = fixture;
  const readCommitted = async (offset: number): Promise<number[][]> => {
    const read = await log.read({ offset, endOffset: log.lastStableOffset, bytesMax: 1, atLeastOneBatch: true });
    const { baseOffset, lastOffset, recordsCount } = batchHeader;
    const found = read.buffers.map((each) => [baseOffset(each, 0), lastOffset(each, 0), recordsCount(each, 0)]);
    read.release();
    return found;
  };
  const inTransaction = (producerId: number, baseOffset: number): Buffer =>
    batch({ baseOffset, keys: ['k'], producerId, producerEpoch: 0, baseSequence: 0, attributes: 0x10 });
  // The record at 1 is aborted, and its marker lies behind the start of an open transaction.
  await fixture.put('kept', 'v');
  await writer.appendBatch(inTransaction(1, 1));
  await log.closeSegment();
  await writer.appendBatch(inTransaction(2, 2));
  await writer.appendBatch(marker({ baseOffset: 3, producerId: 1, producerEpoch: 0 }, false));
  await fixture.turn();
  assert.equal(log.lastStableOffset, 2);
  assert.deepEqual(await readCommitted(1), [[1, 1, 0]]);

  // The offsets of a copied log can jump.
  await writer.appendBatch(marker({ baseOffset: 4, producerId: 2, producerEpoch: 0 }, true));
  await writer.appendBatch(inTransaction(3, 100));
  assert.deepEqual(await readCommitted(5), [[5, 99, 0]], 'from memory');
  await fixture.manager.close();
});

test('compaction removes the aborted records of a producer whose id is beyond 2^53', async () => {
  const fixture = await new Fixture().open();
  const { writer, log } = fixture;
  const transactional = { attributes: 0x10, producerId: 2n ** 60n + 1n, producerEpoch: 0, baseSequence: 0 };
  await fixture.put('a', 'committed');
  await writer.appendBatch(batch({ ...transactional, baseOffset: 1, keys: ['a'], values: ['aborted'] }));
  await writer.appendBatch(marker({ ...transactional, baseOffset: 2 }, false));
  await log.closeSegment();
  await fixture.turn();
  assert.equal(lastOf(await fixture.records()).get('a'), 'committed');
});

test('min.compaction.lag.ms counts from the last write if records have no timestamps', async () => {
  const fixture = await new Fixture({ minCompactionLagMs: 60_000 }).open();
  const put = async (): Promise<void> => {
    await fixture.writer.append({ keys: ['a'], timestamps: [-1] });
    (await fixture.log.copySegments(0, true)).release();
  };
  await put();
  fixture.clock.nowMs += 70_000;
  await put();
  await put();
  await fixture.log.closeSegment();
  await fixture.turn();
  assert.equal((await fixture.records()).length, 3);
  fixture.clock.nowMs += 70_000;
  await fixture.turn();
  assert.equal((await fixture.records()).length, 1);
});

test('a read passes a gap that is followed by a segment without records', async () => {
  const fixture = new Fixture();
  const mounted = fixture.disk.mount();
  let meanwhile: (() => Promise<void>) | undefined;
  const open: Disk['open'] = async (path, options) => {
    if (path.endsWith('.cleaned')) await meanwhile?.();
    return await mounted.open(path, options);
  };
  const { log } = await fixture.open(overridden(mounted, { open }));
  await fixture.put('a', 'kept');
  // Removed, as an old tombstone or marker would be.
  await fixture.writer.append({ keys: [null] });
  await log.closeSegment();
  log.append([noOp(log.lastIndex + 1)]);
  await log.resume();
  meanwhile = async () => {
    meanwhile = undefined;
    await fixture.put('b', 'in memory');
  };
  await fixture.turn();
  assert.deepEqual([...lastOf(await fixture.records()).keys()], ['a', 'b']);
});

test('compaction uses the memory for keys a region at a time, since the system provides it slowly', async (t) => {
  for (const lastOffset of [400_000, 4_000_000]) {
    const fixture = await new Fixture().open(undefined, { random: new SeededRandom(1) });
    await fixture.putAll(Array.from({ length: 40 }, (_, key) => [`${key}`, 'v']));
    // The memory is sized for the range of offsets.
    const last = buildBatch([{ key: Buffer.from('k'), value: null, timestamp: 0 }], {
      baseOffset: 40,
      partitionLeaderEpoch: 1,
    });
    last.writeInt32BE(lastOffset, LAST_OFFSET_DELTA_AT);
    last.writeUInt32BE(batchHeader.computeCrc(last, 0), CRC_AT);
    await fixture.writer.appendBatch(last);
    await fixture.log.closeSegment();
    const work = new WorkPerTurn();
    const { put } = OffsetMap.prototype;
    const puts = t.mock.method(OffsetMap.prototype, 'put', function (this: OffsetMap, ...key: Parameters<typeof put>) {
      const { usedRegions } = this;
      const hasRoom = put.apply(this, key);
      if (this.usedRegions > usedRegions) work.count();
      return hasRoom;
    });
    await fixture.turn();
    puts.mock.restore();
    await fixture.manager.close();
    assert.ok(work.total > 5);
    assert.equal(work.most, 1);
  }
});
