import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as tick } from 'node:timers/promises';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { FileCache } from '../../src/log/disk/file-cache.ts';
import {
  DEFAULT_LOG_SETTINGS,
  type Disk,
  DiskError,
  type DiskFile,
  type LogError,
  type LogManager,
} from '../../src/log/index.ts';
import { checkReceivedSegment } from '../../src/log/segment/segment-check.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { batch, dataEntry } from './batches.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, logId, openOn, readAll, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { passTurns, settle } from './snapshot-parts.ts';

const CHECK_MS = 1_000;

test('on a full disk, retention frees space even if hard states have filled the write-ahead log', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(3) });
  const clock = new ManualClock();
  const limits = { tailBytesMax: 40_000, walBytesMax: 4 << 16, walSlotBytes: 1 << 16 };
  const manager = await openOn(disk.mount(), {
    clock,
    ...limits,
    maintenance: () => ({ retentionCheckMs: CHECK_MS }),
  });
  const settings = { ...DEFAULT_LOG_SETTINGS, segmentBytesMax: 10_000, retentionMs: 600_000, fileDeleteDelayMs: 5_000 };
  const writer = await Writer.open(manager, logId('t'), settings);
  const votes = await Writer.open(manager, logId('votes'), settings);
  const append = async (): Promise<boolean> => {
    await manager.waitForRoom();
    return writer.append({ values: ['x'.repeat(900)], timestamps: [clock.nowMs] }).then(
      () => true,
      () => false,
    );
  };
  for (let at = 0; at < 100; at++) assert.ok(await append());
  await passTurns(300);
  disk.capacityBytes = disk.usedBytes;
  while (await append());
  // Elections continue.
  for (let term = 1; term < 5_000 && votes.error === undefined; term++) {
    votes.log.append([], { term, vote: 1, commit: 0 });
    for (let hops = 0; hops < 3; hops++) await new Promise((resolve) => setImmediate(resolve));
  }
  assert.equal(votes.error?.reason, 'disk-full');
  clock.advance(700_000);
  for (let turns = 0; turns < 20; turns++) {
    await passTurns(300);
    clock.advance(CHECK_MS);
  }
  await passTurns(300);
  assert.ok(await append(), 'all that was there is too old, so there is room');
  await manager.close();
});

test('a membership is never written before its entries, even if a full disk rejected these first', async () => {
  const simulated = new SimulatedDisk({ random: new SeededRandom(3) });
  const mounted = simulated.mount();
  let hangs = false;
  const open: Disk['open'] = async (path, options) => {
    const file = await mounted.open(path, options);
    const write: DiskFile['write'] = (...piece) =>
      hangs && piece[2] > 1 << 20 ? new Promise(() => undefined) : file.write(...piece);
    return path.startsWith('wal/') ? overridden(file, { write }) : file;
  };
  const limits = { tailBytesMax: 32 << 20, walBytesMax: 64 << 20, walSlotBytes: 1 << 20 };
  const manager = await openOn(overridden(mounted, { open }), limits);
  const { log } = new Writer(await manager.open(logId('t'), DEFAULT_LOG_SETTINGS));
  let failure: LogError | undefined;
  log.setProgressListener({
    onWritten: () => undefined,
    onDurable: () => undefined,
    onFailed: (error) => {
      failure = error;
    },
  });
  // From a deposed leader: no other replica has them.
  log.append([1, 2, 3].map((index) => dataEntry(index, batch({ baseOffset: index - 1 }))));
  await passTurns(300);
  simulated.capacityBytes = simulated.usedBytes;
  // The other replicas commit an entry for which this disk has no room, and with it a membership change.
  const large = batch({ baseOffset: 0, term: 2, values: ['x'.repeat((4 << 20) + 100)] });
  log.append([dataEntry(1, large, 2)]);
  log.commitTo(1);
  log.setMembership(1, { voters: [1, 2, 3], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false });
  await passTurns(300);
  assert.equal(failure?.reason, 'disk-full');
  simulated.capacityBytes = Number.POSITIVE_INFINITY;
  hangs = true;
  void log.resume();
  await passTurns(300);
  simulated.crash();

  const again = await openOn(simulated.mount(), limits);
  const found = await again.open(logId('t'), DEFAULT_LOG_SETTINGS);
  assert.equal(found.commitIndex, 0, 'entries that were replaced are not taken for committed');
  await again.close();
});

test('the reserve counts a write that needs a file of its own in the write-ahead log, before the next measurement', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const manager = await openOn(disk.mount(), { walSlotBytes: 1 << 16, reserveBytes: () => 1 << 20 });
  const writer = await Writer.open(manager);
  await writer.append({ values: ['first'] });
  disk.capacityBytes = disk.usedBytes + (2 << 20);
  await manager.space.measure();
  const appending = writer.append({ values: ['x'.repeat(600_000)] });
  assert.equal(manager.space.isAtReserve, true, 'while it is queued');
  await appending;
  assert.equal(manager.space.isAtReserve, true, 'once it is written');
  await manager.close();
});

test('on a short disk, retention keeps what an Iceberg table lacks until producers are refused', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const clock = new ManualClock();
  const settings = { ...DEFAULT_LOG_SETTINGS, segmentBytesMax: 1_000, retentionMs: 1 };
  const manager = await openOn(disk.mount(), {
    clock,
    walSlotBytes: 1 << 16,
    reserveBytes: () => 1 << 20,
    maintenance: () => ({ retentionCheckMs: CHECK_MS }),
  });
  manager.setCurrentSettings(async () => () => ({ ...settings, neededFrom: 0 }));
  const writer = await Writer.open(manager, ID, settings);
  for (let at = 0; at < 5; at++) await writer.append({ values: ['x'.repeat(900)], timestamps: [clock.nowMs] });
  await manager.checkpoint();
  const startWith = async (freeBytes: number): Promise<number> => {
    disk.capacityBytes = disk.usedBytes + freeBytes;
    await manager.space.measure();
    clock.advance(CHECK_MS);
    await manager.runPeriodicTasks();
    return writer.log.logStartOffset;
  };
  assert.equal(await startWith(1_500_000), 0);
  assert.deepEqual([manager.space.isShort, manager.space.isAtReserve], [true, false]);
  assert.ok((await startWith(900_000)) > 0);
  await manager.close();
});

const WIDE = { tailBytesMax: 1 << 20, walBytesMax: 64 << 20, walSlotBytes: 1 << 18 };

test('retention removes older segments if its own checkpoint is the first write that finds no room', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(11), delay: tick });
  const manager = await openOn(disk.mount(), WIDE);
  const writer = await Writer.open(manager, ID, { retentionMs: -1, segmentBytesMax: 400_000, fileDeleteDelayMs: 0 });
  const { log } = writer;
  const fill = async (count: number): Promise<void> => {
    for (let at = 0; at < count; at++) {
      await manager.waitForRoom();
      await writer.append({ values: ['x'.repeat(20_000)] });
    }
    for (let turns = 0; turns < 2_000; turns++) await tick();
  };
  await fill(100);
  await manager.checkpoint();
  const { directSegmentBytes } = manager.metrics;
  await fill(60);
  assert.ok(manager.metrics.directSegmentBytes > directSegmentBytes, 'the write-ahead log refers to newer segments');
  const before = log.segmentCount;
  // Another program takes the rest of the disk. Producers are refused, so the flusher has nothing to write.
  disk.capacityBytes = disk.usedBytes;
  await log.deleteRecordsBefore(log.committedOffset);
  for (let round = 0; round < 5; round++) await manager.runPeriodicTasks();
  const after = log.segmentCount;
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  await manager.close();
  assert.ok(after < before, 'the segments that the last checkpoint covers are removed');
});

test('a segment that found no room for its indexes, and then stays open, gets all of its next batch', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const open = () => openOn(disk.mount(), { ...SMALL, clock: new ManualClock(), directSegmentWrites: () => false });
  const manager = await open();
  const writer = await Writer.open(manager);
  const { log } = writer;
  // A flush writes whole blocks, which end within the last batch.
  for (let count = 0; count < 4; count++) await writer.append({ values: ['x'.repeat(20_000)] });
  await settle();
  const expected = await readAll(log);

  disk.refusesWrites = true;
  log.updateSettings({ ...DEFAULT_LOG_SETTINGS, segmentBytesMax: 30_000 });
  await assert.rejects(log.closeSegment(), { reason: 'disk-full' });
  log.updateSettings(DEFAULT_LOG_SETTINGS);
  disk.refusesWrites = false;
  await manager.close();

  assert.deepEqual(await readAll((await Writer.open(await open())).log), expected);
  disk.kill();
});

const SETTINGS = { cleanupCompact: true, cleanupDelete: false, minCleanableDirtyRatio: 0.01, fileDeleteDelayMs: 0 };

/** A node whose write-ahead log, while it is full, reports that only after the write. */
class Node {
  readonly disk = new SimulatedDisk({ random: new SeededRandom(1) });
  isFull = false;
  mounted!: Disk;
  manager!: LogManager;
  writer!: Writer;
  log!: UnifiedLog;
  #whileCompacting: (() => Promise<void>) | undefined;

  constructor(t: TestContext) {
    t.after(() => this.disk.kill());
  }

  async start(): Promise<this> {
    const mounted = this.disk.mount();
    const open: Disk['open'] = async (path, options) => {
      if (path.endsWith('.log.1.cleaned')) {
        const meanwhile = this.#whileCompacting;
        this.#whileCompacting = undefined;
        await meanwhile?.();
      }
      const file = await mounted.open(path, options);
      const write: typeof file.write = async (...all) => {
        await file.write(...all);
        if (this.isFull) throw new DiskError('ENOSPC', 'no space left');
      };
      return path.endsWith('.wal') ? overridden(file, { write }) : file;
    };
    this.mounted = mounted;
    this.manager = await openOn(overridden(mounted, { open }), { ...SMALL, clock: new ManualClock() });
    this.writer = await Writer.open(this.manager, ID, SETTINGS);
    this.log = this.writer.log as UnifiedLog;
    return this;
  }

  async addSegment(key: string): Promise<void> {
    await this.writer.append({ keys: [key], values: [key] });
    await this.log.closeSegment();
  }

  /** Compacts three segments into one, and finds no room for the frame. */
  async failToCompact(meanwhile?: () => Promise<void>): Promise<void> {
    for (const key of ['a', 'b', 'c']) await this.addSegment(key);
    this.#whileCompacting = async () => {
      await meanwhile?.();
      this.isFull = true;
    };
    await this.manager.runPeriodicTasks();
    assert.ok(this.isFull, 'compaction has begun');
    assert.equal(this.log.cleanOffset, 0);
  }

  async repairNewest(): Promise<void> {
    const { id, path } = this.log.owner.view().at(-1)!;
    const bytes = this.disk.contents(path);
    const isRepaired = await this.log.owner.repair(id, async (target) => {
      const file = await this.mounted.open(target.path, { create: true, write: true });
      await file.write(bytes, 0, bytes.length, 0);
      await file.sync();
      await file.close();
      return await checkReceivedSegment(new FileCache(this.mounted, 0), target, this.log.entryLog.state.terms, 4096);
    });
    assert.ok(isRepaired);
  }
}

test('retention removes a compacted segment whose frame has found no room', async (t) => {
  const node = await new Node(t).start();
  await node.failToCompact();
  node.isFull = false;
  await node.addSegment('d');
  await node.manager.runPeriodicTasks();
  await node.manager.runPeriodicTasks();
  assert.equal((await readAll(node.log)).length, 4);
  assert.deepEqual(
    node.disk.paths().filter((path) => path.endsWith('.cleaned')),
    [],
  );
});

test('a compacted segment stays while its failed frame may count, also if a repair has overtaken it', async (t) => {
  const node = await new Node(t).start();
  await node.failToCompact(async () => {
    await node.addSegment('d');
    await node.repairNewest();
  });
  // Only retention runs before the crash.
  node.log.updateSettings({ ...node.log.segments.settings, cleanupCompact: false });
  await node.manager.runPeriodicTasks();
  node.disk.kill();
  node.isFull = false;
  await node.start();
  assert.equal((await readAll(node.log)).length, 4);
});

const LIMITS = { tailBytesMax: 64 << 20, walBytesMax: 16 << 16, walSlotBytes: 1 << 16, bypassPageCache: false };

// A file system that copies on write can find that it has no room only when it syncs.
test('a commit that failed, but is whole, does not count if the next file begins in its place', async () => {
  for (const later of [0, 1, 3]) {
    const disk = new SimulatedDisk({ random: new SeededRandom(1) });
    const mounted = disk.mount();
    let isFull = false;
    const full = overridden(mounted, {
      open: async (path, options) => {
        const file = await mounted.open(path, options);
        if (!path.endsWith('.wal')) return file;
        return overridden(file, {
          write: async (...all) => {
            await file.write(...all);
            if (isFull) throw new DiskError('ENOSPC', 'no space left');
          },
        });
      },
    });
    const writer = await Writer.open(await openOn(full, LIMITS));
    await writer.append({ values: ['.'.repeat(40_000)] });
    isFull = true;
    await assert.rejects(writer.append({ values: ['refused'] }), { reason: 'disk-full' });
    isFull = false;
    await writer.append({ values: ['.'.repeat(40_000)] });
    for (let at = 0; at < later; at++) await writer.append({ values: ['later'] });
    const sizes = (await readAll(writer.log)).map(({ length }) => length);
    disk.kill();
    const manager = await openOn(disk.mount(), LIMITS);
    const found = await readAll((await Writer.open(manager)).log);
    assert.deepEqual(
      found.map(({ length }) => length),
      sizes,
    );
    await manager.close();
  }
});
