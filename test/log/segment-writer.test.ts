import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { BackgroundScheduler, BufferPool, DEFAULT_LIMITS, type Random, systemRandom } from '../../src/base/index.ts';
import { FileCache } from '../../src/log/disk/file-cache.ts';
import { DEFAULT_LOG_SETTINGS, type Disk, type DiskFile, type LogSettings } from '../../src/log/index.ts';
import { newLogMetrics } from '../../src/log/metrics.ts';
import { SegmentSet } from '../../src/log/segment/segment-set.ts';
import { type FlushableLog, type FlushExtent, SegmentWriter } from '../../src/log/segment/segment-writer.ts';
import { DerivedState } from '../../src/log/state/derived-state.ts';
import { emptyLogImage } from '../../src/log/state/log-image.ts';
import { ProducerLimit } from '../../src/log/state/producer-limit.ts';
import { EntryMemory } from '../../src/log/tail/entry-memory.ts';
import { MemoryTail } from '../../src/log/tail/memory-tail.ts';
import { TailBudget } from '../../src/log/tail/tail-budget.ts';
import { TailEntry } from '../../src/log/tail/tail-entry.ts';
import { EntryKind } from '../../src/raft/index.ts';
import { batch } from './batches.ts';
import { ManualClock } from './manual-clock.ts';
import { ID } from './opened.ts';
import { overridden } from './overridden.ts';

const BLOCK = 4096;
const owner = { onItemDurable: () => undefined, onCommitDurable: () => undefined, onItemsFailed: () => undefined };

interface Write {
  readonly direct: boolean;
  readonly from: number;
  readonly to: number;
}

/** Records how and where each write was made. */
function watched(disk: Disk, writes: Write[]): Disk {
  const open: Disk['open'] = async (path, options) => {
    const file = await disk.open(path, options);
    const write: DiskFile['write'] = async (buffer, offset, length, position) => {
      writes.push({ direct: options.direct === true, from: position, to: position + length });
      await file.write(buffer, offset, length, position);
    };
    return overridden(file, { write });
  };
  return overridden(disk, { open });
}

/** A log whose flushable entries the test sets. */
class Source implements FlushableLog {
  readonly entryLog = this;
  readonly lastIndex = Number.MAX_SAFE_INTEGER;
  readonly segments: SegmentSet;
  readonly fail = assert.ifError;
  flushedIndex = 0;
  flushedOffset = 0;
  readonly isReplacing = false;
  isFollower = false;
  readonly removed = false;
  written = Buffer.alloc(0);
  #waiting: TailEntry[] = [];
  #index = 0;
  readonly #memory = new EntryMemory(new BufferPool(), 1 << 20);

  constructor(settings: Partial<LogSettings> = {}) {
    const image = emptyLogImage(ID, 1);
    const budget = new TailBudget(1 << 20, newLogMetrics(), new ManualClock());
    const tail = new MemoryTail(budget, { index: 0, term: 0, nextOffset: 0 }, DEFAULT_LIMITS);
    const state = new DerivedState(image, new ProducerLimit(), DEFAULT_LIMITS);
    this.segments = new SegmentSet(
      'orders-0',
      image,
      { ...DEFAULT_LOG_SETTINGS, ...settings },
      tail,
      state,
      BLOCK,
      new ManualClock(),
    );
  }

  add(bytes: number, timestamp = 1_000): void {
    const data = batch({ baseOffset: this.#index, values: ['x'.repeat(bytes)], timestamps: [timestamp] });
    const entry = new TailEntry({ ...owner, number: 1 }, ++this.#index, 1, EntryKind.Data, data, 0);
    this.#memory.keep(entry, data, undefined);
    this.#waiting.push(entry);
    this.written = Buffer.concat([this.written, data]);
  }

  flushable(): readonly TailEntry[] {
    return this.#waiting;
  }

  unflushed(): readonly TailEntry[] {
    return this.#waiting;
  }

  onFlushed(last: TailEntry): void {
    this.#waiting = this.#waiting.filter(({ index }) => index > last.index);
    this.flushedIndex = last.index;
    this.flushedOffset = last.nextOffset;
  }
}

function newWriter(disk: Disk, files: FileCache, random: Random): SegmentWriter {
  const metrics = newLogMetrics();
  const clock = new ManualClock();
  const limits = { wholeBlocksBytesMin: 4 * BLOCK, raftOnlyEntriesMax: 1_000, movesEntries: () => true };
  const pacing = { background: new BackgroundScheduler(clock, setImmediate), isUrgent: () => true };
  return new SegmentWriter({
    limits: DEFAULT_LIMITS,
    ...pacing,
    disk,
    files,
    clock,
    random,
    metrics,
    direct: true,
    ...limits,
  });
}

test('segments of different logs roll up to segment.jitter.ms earlier than segment.ms, at different times', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(5) }).mount();
  const writer = newWriter(disk, new FileCache(disk, 8), new SeededRandom(9));
  const agesMs: number[] = [];
  for (let log = 0; log < 20; log++) {
    const source = new Source({ segmentMsMax: 10_000, segmentJitterMs: 4_000 });
    let timestamp = 0;
    for (; source.segments.all.length < 2; timestamp += 100) {
      source.add(10, timestamp);
      await writer.flush(source);
    }
    agesMs.push(timestamp - 100);
  }
  assert.ok(Math.min(...agesMs) > 6_000 && Math.max(...agesMs) <= 10_100, `${agesMs}`);
  assert.ok(new Set(agesMs).size > 10, `${agesMs}`);
});

test('a log that grows fast again is written past the page cache again, and no block is written both ways', async () => {
  const writes: Write[] = [];
  const mounted = new SimulatedDisk({ random: new SeededRandom(5) }).mount();
  const disk = watched(mounted, writes);
  const files = new FileCache(disk, 8);
  const writer = newWriter(disk, files, systemRandom);
  const source = new Source();
  const steps: readonly [number, FlushExtent][] = [
    [1_000, 'all'],
    [30_000, 'whole-blocks'],
    [25_000, 'whole-blocks'],
    [500, 'all'],
    [3_000, 'whole-blocks'],
    [40_000, 'whole-blocks'],
    [700, 'all'],
  ];
  for (const [bytes, extent] of steps) {
    source.add(bytes);
    await writer.flush(source, extent);
  }

  const blocksOf = (direct: boolean): Set<number> => {
    const blocks = new Set<number>();
    for (const { from, to } of writes.filter((write) => write.direct === direct)) {
      for (let block = Math.floor(from / BLOCK); block * BLOCK < to; block++) blocks.add(block);
    }
    return blocks;
  };
  const cached = blocksOf(false);
  assert.deepEqual(
    [...blocksOf(true)].filter((block) => cached.has(block)),
    [],
  );
  const directBytes = writes.filter(({ direct }) => direct).reduce((sum, { from, to }) => sum + to - from, 0);
  assert.ok(directBytes > 85_000, `${directBytes} bytes went past the page cache`);
  const segment = source.segments.all[0]!;
  const found = Buffer.alloc(source.written.length);
  await files.use(segment.path, {}, (file) => file.read(found, 0, found.length, 0));
  assert.ok(found.equals(source.written));
  assert.equal(segment.sizeBytes, source.written.length);
});

test('a follower writes past the page cache what a leader keeps there for its consumers', async () => {
  for (const isFollower of [false, true]) {
    const writes: Write[] = [];
    const disk = watched(new SimulatedDisk({ random: new SeededRandom(5) }).mount(), writes);
    const source = Object.assign(new Source(), { isFollower });
    const writer = newWriter(disk, new FileCache(disk, 8), systemRandom);
    source.add(100);
    await writer.flush(source);
    source.add(3 * BLOCK);
    await writer.flush(source, 'whole-blocks');
    assert.deepEqual(
      writes.filter(({ direct }) => direct),
      isFollower ? [{ direct: true, from: BLOCK, to: 3 * BLOCK }] : [],
    );
  }
});
