import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DiskError, type LogManager, type LogSettings, type PartitionLog } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { MEMBERS, type SentSnapshot, send, settle } from './snapshot-parts.ts';

const SETTINGS = { segmentBytesMax: 5_000, fileDeleteDelayMs: 0, retentionMs: -1 };
const COMPACTED = { cleanupCompact: true, cleanupDelete: false, minCleanableDirtyRatio: 0.01 };
const HOUR_MS = 3_600_000;

/** A node whose disk, while it is full, has no room to remove a file of its log either. */
class Node {
  readonly disk = new SimulatedDisk({ random: new SeededRandom(1) });
  readonly clock = new ManualClock();
  isFull = false;
  /** The disk becomes full when a file with this suffix is written. */
  fillsAt: string | undefined;
  /** A file that can never be removed. */
  damaged: string | undefined;
  manager!: LogManager;

  constructor(t: TestContext) {
    t.after(() => this.disk.kill());
  }

  async start(): Promise<this> {
    const mounted = this.disk.mount();
    const fill = async (): Promise<void> => {
      this.fillsAt = undefined;
      this.isFull = true;
      throw new DiskError('ENOSPC', 'no room');
    };
    const disk = overridden(mounted, {
      open: async (path, options) => {
        const file = await mounted.open(path, options);
        return this.fillsAt !== undefined && path.endsWith(this.fillsAt) ? overridden(file, { write: fill }) : file;
      },
      remove: async (path) => {
        if (path === this.damaged) throw new DiskError('EIO', 'structure needs cleaning');
        if (this.isFull && path.startsWith('orders-0/')) throw new DiskError('ENOSPC', 'no room');
        await mounted.remove(path);
      },
    });
    this.manager = await openOn(disk, { ...SMALL, clock: this.clock });
    return this;
  }

  async fill(count: number, settings: Partial<LogSettings> = {}): Promise<PartitionLog> {
    const writer = await Writer.open(this.manager, ID, { ...SETTINGS, ...settings });
    for (let at = 0; at < count; at++) await writer.append({ keys: [`key ${at}`], values: ['x'.repeat(900)] });
    await writer.log.closeSegment();
    return writer.log;
  }

  /** Leaves the first segment of an interrupted copy, in a file that cannot be removed. */
  async keepDamagedCopy(log: PartitionLog, sent: SentSnapshot): Promise<void> {
    const install = await log.installSnapshot(sent.manifest);
    await install.write(0, 0, sent.segments[0]!);
    await install.suspend();
    [this.damaged] = this.pathsEndingIn('.log.1.received');
    assert.ok(this.damaged !== undefined);
  }

  pathsEndingIn(suffix: string): string[] {
    return this.disk.paths().filter((path) => path.endsWith(suffix));
  }
}

async function snapshot(t: TestContext) {
  const source = await (await new Node(t).start()).fill(60);
  source.setMembership(1, MEMBERS);
  await source.deleteRecordsBefore(30);
  return { sent: await send(await source.exportSnapshot()), batches: await readAll(source) };
}

test('retention removes the files of an aborted snapshot that a full disk has refused to remove', async (t) => {
  const { sent } = await snapshot(t);
  const node = await new Node(t).start();
  const log = await node.fill(20);
  await node.manager.runPeriodicTasks();
  const install = await log.installSnapshot(sent.manifest);
  await install.write(0, 0, sent.segments[0]!);
  node.isFull = true;
  await install.abort();
  node.isFull = false;
  node.clock.nowMs += 2 * HOUR_MS;
  await node.manager.runPeriodicTasks();
  assert.deepEqual(node.pathsEndingIn('.received'), []);
});

test('retention removes the file of a compaction that has filled the disk', async (t) => {
  const node = await new Node(t).start();
  const log = await node.fill(20, COMPACTED);
  node.fillsAt = '.cleaned';
  await node.manager.runPeriodicTasks();
  assert.ok(node.isFull, 'compaction has begun');
  node.isFull = false;
  await node.manager.runPeriodicTasks();
  await node.manager.runPeriodicTasks();
  assert.equal((await readAll(log)).length, 20);
  assert.deepEqual(node.pathsEndingIn('.cleaned'), []);
});

test('expired segments are removed although the disk was full at the end of their delay', async (t) => {
  const node = await new Node(t).start();
  await node.fill(60, { retentionBytes: 10_000, fileDeleteDelayMs: 1_000 });
  await node.manager.runPeriodicTasks();
  assert.ok(node.pathsEndingIn('.deleted').length > 0);
  node.isFull = true;
  node.clock.advance(1_000);
  await settle();
  node.isFull = false;
  node.clock.advance(HOUR_MS);
  await node.manager.runPeriodicTasks();
  await settle();
  assert.deepEqual(node.pathsEndingIn('.deleted'), []);
});

test('retention goes on although a file of an interrupted snapshot cannot be removed', async (t) => {
  const { sent } = await snapshot(t);
  const node = await new Node(t).start();
  const log = await node.fill(20, { retentionBytes: 10_000 });
  await node.keepDamagedCopy(log, sent);
  node.clock.nowMs += 2 * HOUR_MS;
  await node.manager.runPeriodicTasks();
  assert.ok(log.localStartOffset > 0);
});

const LIMITED = { segmentBytesMax: 5_000, fileDeleteDelayMs: 0, retentionMs: -1, retentionBytes: 10_000 };
const DAMAGED = `orders-0/${'0'.repeat(20)}.index`;

test('retention goes on although one file of an expired segment cannot be removed', async (t) => {
  const simulated = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => simulated.kill());
  const mounted = simulated.mount();
  const disk = overridden(mounted, {
    async remove(path) {
      if (path === DAMAGED) throw new DiskError('EIO', 'structure needs cleaning');
      await mounted.remove(path);
    },
  });
  const manager = await openOn(disk, { ...SMALL, clock: new ManualClock() });
  const writer = await Writer.open(manager, ID, LIMITED);
  const { log } = writer;
  for (let round = 0; round < 3; round++) {
    const before = log.logEndOffset;
    for (let at = 0; at < 30; at++) await writer.append({ values: ['x'.repeat(900)] });
    await log.closeSegment();
    await manager.runPeriodicTasks();
    assert.ok(log.localStartOffset > before, `round ${round} leaves the start at ${log.localStartOffset}`);
  }
  assert.equal(simulated.paths().filter((path) => /^orders-0\/\d+\.log$/.test(path)).length, log.segmentCount);
});
