import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import type { LogManager } from '../../src/log/index.ts';
import { Segment } from '../../src/log/segment/segment.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { batch, dataEntry, noOp } from './batches.ts';
import { ID, openOn, readAll, Writer } from './opened.ts';
import { allEntries, settle } from './snapshot-parts.ts';

const OWN_ENTRIES_MAX = 3;
const LARGE = { values: ['x'.repeat(20_000)] };

class Fixture {
  readonly disk = new SimulatedDisk({ random: new SeededRandom(3) });
  manager!: LogManager;
  writer!: Writer;

  async open(): Promise<this> {
    const limits = { tailBytesMax: 1 << 20, walBytesMax: 64 << 20, walSlotBytes: 1 << 18 };
    this.manager = await openOn(this.disk.mount(), { ...limits, raftOnlyEntriesMax: OWN_ENTRIES_MAX });
    this.writer = await Writer.open(this.manager, ID, { retentionMs: -1, fileDeleteDelayMs: 0 });
    return this;
  }

  get log(): UnifiedLog {
    return this.writer.log as UnifiedLog;
  }

  async appendOwn(count: number): Promise<void> {
    for (let at = 0; at < count; at++) this.log.append([noOp(this.log.lastIndex + 1)]);
    await this.log.resume();
  }

  async flush(): Promise<void> {
    (await this.log.copySegments(0, true)).release();
  }

  async restart(): Promise<void> {
    await this.manager.close();
    await this.open();
  }
}

test('batches that were written directly stay in a segment that Raft-only entries fill before them', async () => {
  const fixture = await new Fixture().open();
  for (let at = 0; at < 20; at++) await fixture.writer.append(LARGE);
  await fixture.flush();
  await settle();
  const { log } = fixture;
  log.setProgressListener({ onWritten: () => undefined, onDurable: () => undefined, onFailed: assert.fail });
  await fixture.appendOwn(OWN_ENTRIES_MAX);
  const { directSegmentBytes } = fixture.manager.metrics;
  log.append([dataEntry(log.lastIndex + 1, batch({ ...LARGE, baseOffset: 20 }))]);
  await log.resume();
  assert.ok(fixture.manager.metrics.directSegmentBytes > directSegmentBytes);
  for (const index of [log.lastIndex - 1, log.lastIndex]) {
    log.commitTo(index);
    await fixture.flush();
  }

  await new Writer(log).append(LARGE);
  await fixture.flush();
  assert.deepEqual(
    log.segments.all.map(({ baseOffset }) => baseOffset),
    [0, 21],
  );
  fixture.disk.crash();
  await fixture.open();
  assert.equal((await readAll(fixture.log)).length, 22);
});

test('records that follow a segment full of the Raft-only entries survive retention', async () => {
  const fixture = await new Fixture().open();
  await fixture.appendOwn(OWN_ENTRIES_MAX);
  await fixture.flush();
  await fixture.writer.append();
  await fixture.flush();
  await fixture.manager.runPeriodicTasks();
  await fixture.restart();
  assert.equal((await readAll(fixture.log)).length, 1);
});

test('a log without records keeps a limited number of the Raft-only entries', async () => {
  const fixture = await new Fixture().open();
  for (let at = 0; at < 20; at++) {
    await fixture.appendOwn(1);
    await fixture.flush();
    await fixture.manager.runPeriodicTasks();
    assert.ok((await allEntries(fixture.log)).length <= OWN_ENTRIES_MAX);
    if (at === 4) await fixture.manager.checkpoint();
  }
  await fixture.writer.append();
  fixture.disk.crash();
  await fixture.open();
  await fixture.restart();
  assert.equal((await allEntries(fixture.log)).at(-1)!.index, 21);
  assert.equal((await readAll(fixture.log)).length, 1);
});

test('Raft-only entries stay readable through flushes, and through retention while a reader keeps them', async () => {
  const fixture = await new Fixture().open();
  await fixture.appendOwn(2 * OWN_ENTRIES_MAX);
  await fixture.flush();
  await fixture.appendOwn(1);
  await fixture.flush();
  assert.equal(fixture.log.firstIndex, 1);
  const release = fixture.log.keepEntries(1);
  await fixture.manager.runPeriodicTasks();
  assert.equal(fixture.log.firstIndex, 1);
  release();
  await fixture.manager.runPeriodicTasks();
  assert.equal(fixture.log.firstIndex, fixture.log.lastIndex);
});

for (const [before, after] of [
  [0, 0],
  [0, 2],
  [2, 0],
  [2, 2],
] as const) {
  test(`a sealed segment without records, behind ${before} records and before ${after}, takes no file with it`, async () => {
    const fixture = await new Fixture().open();
    for (let at = 0; at < before; at++) await fixture.writer.append();
    await fixture.log.closeSegment();
    await fixture.appendOwn(2);
    await fixture.flush();
    // The state in which releases up to 0.4.0 leave such a segment.
    const { segments } = fixture.log;
    segments.open!.sealed = true;
    if (after > 0) (segments.all as Segment[]).push(Segment.create(segments.folder, before, before + 3, 0));
    for (let at = 0; at < after; at++) await fixture.writer.append();
    await fixture.restart();

    await fixture.writer.append();
    await fixture.restart();
    assert.equal((await allEntries(fixture.log)).length, before === 0 ? after + 1 : before + after + 3);
    await fixture.log.deleteRecordsBefore(before);
    await fixture.manager.runPeriodicTasks();
    assert.equal((await readAll(fixture.log)).length, after + 1);
  });
}
