import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { FileCache } from '../../src/log/disk/file-cache.ts';
import { type Disk, DiskError, LogError, type LogManager } from '../../src/log/index.ts';
import { PIN_IDLE_MS_MAX } from '../../src/log/segment/pins.ts';
import { SEGMENT_SUFFIXES } from '../../src/log/segment/segment.ts';
import { checkReceivedSegment } from '../../src/log/segment/segment-check.ts';
import type { SegmentWrite } from '../../src/log/segment-owner.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, readAll, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { receive, send } from './snapshot-parts.ts';

class Fixture {
  readonly disk = new SimulatedDisk({ random: new SeededRandom(1) });
  readonly clock = new ManualClock();
  mounted!: Disk;
  manager!: LogManager;
  writer!: Writer;
  log!: UnifiedLog;

  async open(mounted = this.disk.mount()): Promise<this> {
    this.mounted = mounted;
    this.manager = await openOn(mounted, { clock: this.clock, walBytesMax: 4 << 16, walSlotBytes: 1 << 16 });
    this.writer = await Writer.open(this.manager, ID, { retentionMs: -1 });
    this.log = this.writer.log as UnifiedLog;
    return this;
  }

  /** Three closed segments of one batch each. Returns the batches. */
  async fill(): Promise<Buffer[]> {
    for (let at = 0; at < 3; at++) {
      await this.writer.append();
      await this.log.closeSegment();
    }
    return await readAll(this.log);
  }

  async put(path: string, bytes: Buffer): Promise<void> {
    const file = await this.mounted.open(path, { create: true, write: true });
    await file.write(bytes, 0, bytes.length, 0);
    await file.sync();
    await file.close();
  }

  writes(bytes: Buffer, meanwhile?: () => Promise<void>): SegmentWrite {
    return async (target) => {
      await this.put(target.path, bytes);
      await meanwhile?.();
      return await checkReceivedSegment(new FileCache(this.mounted, 0), target, this.log.entryLog.state.terms, 4096);
    };
  }

  async drafts(): Promise<string[]> {
    return (await this.mounted.list('orders-0')).filter((name) => name.endsWith('.cleaned'));
  }
}

test('a repair replaces a pinned segment by one with a new id, and survives a power loss', async () => {
  const fixture = await new Fixture().open();
  const batches = await fixture.fill();
  const { owner } = fixture.log;
  const { id, path } = owner.view()[1]!;
  await fixture.put(path, Buffer.alloc(70, 1));
  owner.pin();
  assert.equal(await owner.repair(id, fixture.writes(batches[1]!)), true);
  assert.equal(await owner.repair(id, fixture.writes(batches[1]!)), false);
  fixture.disk.crash();
  await fixture.open();
  assert.deepEqual(await readAll(fixture.log), batches);
  assert.deepEqual([fixture.log.firstIndex, fixture.log.compactedTo], [1, 0]);
});

test('a power loss at each rename of a repair leaves the repaired segment', async () => {
  for (let failing = 1; failing <= 4; failing++) {
    const fixture = new Fixture();
    const mounted = fixture.disk.mount();
    const reached = Promise.withResolvers<void>();
    let count = 0;
    const rename: Disk['rename'] = (from, to) => {
      if (!from.endsWith('.cleaned') || ++count < failing) return mounted.rename(from, to);
      reached.resolve();
      return new Promise(() => {});
    };
    await fixture.open(overridden(mounted, { rename }));
    const batches = await fixture.fill();
    const { id, path } = fixture.log.owner.view()[1]!;
    await fixture.put(path, Buffer.alloc(70, 1));
    void fixture.log.owner.repair(id, fixture.writes(batches[1]!));
    await reached.promise;
    fixture.disk.crash();
    await fixture.open();
    assert.deepEqual(await readAll(fixture.log), batches);
  }
});

test('of two results for one segment, only the first that is submitted takes effect', async () => {
  const fixture = await new Fixture().open();
  const batches = await fixture.fill();
  const { owner } = fixture.log;
  const { id } = owner.view()[0]!;
  const other = async (): Promise<void> => assert.equal(await owner.repair(id, fixture.writes(batches[0]!)), true);
  assert.equal(await owner.repair(id, fixture.writes(batches[0]!, other)), false);
  assert.deepEqual(await fixture.drafts(), []);
});

test('results for different segments take effect in any order, while retention looks for stray files', async () => {
  const fixture = await new Fixture().open();
  const batches = await fixture.fill();
  const { owner } = fixture.log;
  const [first, second] = owner.view();
  for (const { path } of [first!, second!]) await fixture.put(path, Buffer.alloc(70, 1));
  const other = async (): Promise<void> => {
    assert.equal(await owner.repair(second!.id, fixture.writes(batches[1]!)), true);
    await fixture.manager.runPeriodicTasks();
  };
  assert.equal(await owner.repair(first!.id, fixture.writes(batches[0]!, other)), true);
  fixture.disk.crash();
  await fixture.open();
  assert.deepEqual(await readAll(fixture.log), batches);
});

test('a repair that fails leaves no files', async () => {
  const fixture = await new Fixture().open();
  const batches = await fixture.fill();
  const { owner } = fixture.log;
  await assert.rejects(owner.repair(owner.view()[0]!.id, fixture.writes(batches[1]!)), { reason: 'damaged' });
  assert.deepEqual(await fixture.drafts(), []);
});

test('only progress extends a pin', async () => {
  const fixture = await new Fixture().open();
  await fixture.fill();
  const { log, clock, manager } = fixture;
  const { segments } = await log.copySegments(0);
  await log.deleteRecordsBefore(2);
  for (const copy of segments.slice(0, 2)) {
    clock.advance(PIN_IDLE_MS_MAX - 1);
    await manager.runPeriodicTasks();
    (await copy.read(0)).release();
  }
  clock.advance(PIN_IDLE_MS_MAX);
  await manager.runPeriodicTasks();
  assert.equal(log.segmentCount, 1);
  await assert.rejects(segments[0]!.read(0), { reason: 'closed' });
});

test('after a crash, a write-ahead log that ends before the checkpoint is refused', async () => {
  const fixture = await new Fixture().open();
  await fixture.writer.append();
  await fixture.manager.checkpoint();
  fixture.disk.kill();
  const mounted = fixture.disk.mount();
  for (const name of await mounted.list('wal')) await mounted.remove(`wal/${name}`);
  await assert.rejects(fixture.open(mounted), /had commits up to \d+ at the last checkpoint/);
});

test('a flush ends although its log keeps growing, so that other jobs get their turn', async () => {
  const fixture = new Fixture();
  const mounted = fixture.disk.mount();
  let appendsLeft = 100;
  const open: Disk['open'] = async (path, options) => {
    const file = await mounted.open(path, options);
    const write: typeof file.write = async (...args) => {
      if (path.endsWith('.log') && appendsLeft-- > 0) await fixture.writer.append();
      return await file.write(...args);
    };
    return overridden(file, { write });
  };
  await fixture.open(overridden(mounted, { open }));
  await fixture.writer.append();
  (await fixture.log.copySegments(0, true)).release();
  assert.equal(appendsLeft, 99);
});

test('retention removes deleted segments even if it cannot write the next log start', async (t) => {
  const fixture = await new Fixture().open();
  await fixture.fill();
  const { log, manager } = fixture;
  await log.deleteRecordsBefore(1);
  log.updateSettings({ ...log.segments.settings, retentionBytes: 0 });
  t.mock.method(log.owner, 'raiseStart', () => Promise.reject(new LogError('disk-full', 'no room')));
  await manager.runPeriodicTasks();
  assert.equal(log.segmentCount, 2);
});

test('a segment stays readable whichever of its renames finds no room', async () => {
  for (const suffix of SEGMENT_SUFFIXES.filter((each) => !each.startsWith('.entries'))) {
    const fixture = new Fixture();
    const mounted = fixture.disk.mount();
    const rename = async (from: string, to: string): Promise<void> => {
      if (from.endsWith('.cleaned') && to.endsWith(suffix)) throw new DiskError('ENOSPC', 'no room for the name');
      await mounted.rename(from, to);
    };
    await fixture.open(overridden(mounted, { rename }));
    const batches = await fixture.fill();
    const { owner } = fixture.log;
    await assert.rejects(owner.repair(owner.view()[1]!.id, fixture.writes(batches[1]!)), { code: 'ENOSPC' });
    assert.deepEqual(await readAll(fixture.log), batches);
    await fixture.manager.checkpoint();
    fixture.disk.crash();
    assert.deepEqual(await readAll((await fixture.open()).log), batches);
  }
});

test('a segment can have the name of a stray file that a flush left while a snapshot replaced the log', async () => {
  const leader = await new Fixture().open();
  await leader.fill();
  const sent = await send(await leader.log.exportSnapshot());
  const fixture = new Fixture();
  const mounted = fixture.disk.mount();
  let meanwhile: (() => Promise<void>) | undefined = () => receive(fixture.log, sent);
  const open: Disk['open'] = async (path, options) => {
    if (path.endsWith('.index')) await meanwhile?.();
    return await mounted.open(path, options);
  };
  await fixture.open(overridden(mounted, { open }));
  fixture.log.updateSettings({ ...fixture.log.segments.settings, segmentBytesMax: 100 });
  await fixture.writer.append();
  await fixture.writer.append();
  await fixture.log.closeSegment();
  meanwhile = undefined;
  await fixture.manager.runPeriodicTasks();
  await fixture.writer.append();
  const batches = await readAll(fixture.log);
  await fixture.manager.close();
  assert.deepEqual(await readAll((await fixture.open()).log), batches);
});

test('checkpoints go on when a later swap renames the files of a snapshot', async () => {
  const leader = await new Fixture().open();
  const batches = await leader.fill();
  await leader.writer.append();
  (await leader.log.copySegments(0, true)).release();
  const fixture = new Fixture();
  const mounted = fixture.disk.mount();
  let isFull = true;
  const rename = async (from: string, to: string): Promise<void> => {
    if (isFull && from.endsWith('.received')) throw new DiskError('ENOSPC', 'no room for the name');
    await mounted.rename(from, to);
  };
  const { log, writer, manager } = await fixture.open(overridden(mounted, { rename }));
  await receive(log, await send(await leader.log.exportSnapshot()));
  await log.owner.settled();
  isFull = false;
  const flush = async (): Promise<void> => {
    await writer.append();
    (await log.copySegments(0, true)).release();
  };
  await log.owner.repair(log.owner.view()[1]!.id, fixture.writes(batches[1]!, flush));
  await manager.checkpoint();
  fixture.disk.crash();
  assert.equal((await readAll((await fixture.open()).log)).length, 5);
});
