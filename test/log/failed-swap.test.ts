import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { FileCache } from '../../src/log/disk/file-cache.ts';
import { type Disk, DiskError, type LogManager } from '../../src/log/index.ts';
import { checkReceivedSegment } from '../../src/log/segment/segment-check.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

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
