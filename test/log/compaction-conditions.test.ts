import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DEFAULT_LOG_SETTINGS, type Disk, type LogSettings } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { buildBatch, readRecords } from '../../src/protocol/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, logId, openOn, readAll, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { settle } from './snapshot-parts.ts';

test('a full segment is compacted although the batch that closes it is not flushed yet', async () => {
  const clock = new ManualClock();
  const manager = await openOn(new SimulatedDisk({ random: new SeededRandom(1) }).mount(), { clock });
  const settings = { segmentBytesMax: 10_000, cleanupCompact: true, minCleanableDirtyRatio: 0.01 };
  const writer = await Writer.open(manager, logId('t'), settings);
  for (let count = 1; count <= 5; count++) {
    await writer.append({ keys: ['key'], values: ['x'.repeat(6_000)], timestamps: [clock.nowMs] });
    await manager.runPeriodicTasks();
    // One record in the open segment, and one before it.
    assert.ok(writer.log.sizeBytes < 13_000, `${writer.log.sizeBytes} bytes after ${count} records`);
  }
  await manager.close();
});

test('a pass is discarded when compaction is turned off, also if the log may begin in an object store', async () => {
  const manager = await openOn(new SimulatedDisk({ random: new SeededRandom(1) }).mount());
  const writer = await Writer.open(manager, logId('t'), { cleanupCompact: true, cleanupDelete: false });
  const { log } = writer;
  for (let count = 0; count < 5; count++) await writer.append({ keys: ['key'] });
  Object.defineProperties(log, {
    startMayFall: { value: true },
    isBeingCompacted: { set: () => log.updateSettings({ ...log.settings, cleanupCompact: false }) },
  });
  await manager.cleanUp();
  assert.equal(log.settings.cleanupCompact, false);
  assert.equal((await readAll(log)).length, 5);
  await manager.close();
});

const HOUR_MS = 3_600_000;
const NEVER = { retentionCheckMs: 1e13, cleanerBackoffMs: 1e13, producerCheckMs: 1e13 };

/** A compacted log with one segment for each record. */
async function openLog(changes: Partial<LogSettings>) {
  const clock = new ManualClock();
  clock.advance(1_000 * HOUR_MS);
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const manager = await openOn(disk.mount(), { ...SMALL, clock, maintenance: () => NEVER });
  const settings = { ...DEFAULT_LOG_SETTINGS, cleanupCompact: true, minCleanableDirtyRatio: 0, ...changes };
  const writer = await Writer.open(manager, ID, settings);
  const put = async (key: string, timestamp = clock.nowMs, closes = true): Promise<void> => {
    const header = { baseOffset: writer.log.logEndOffset, partitionLeaderEpoch: 1 };
    await writer.appendBatch(buildBatch([{ key: Buffer.from(key), value: Buffer.from('v'), timestamp }], header));
    if (closes) await writer.log.closeSegment();
  };
  const keys = async (): Promise<string[]> =>
    (await readAll(writer.log))
      .flatMap((batch) => readRecords(batch, 0, { uncompressedBytesMax: 1_000 }))
      .map(({ key }) => String(key));
  return { clock, manager, settings, put, keys };
}

test('with compact,delete, an old key expires while others are written', async () => {
  const { clock, manager, put, keys } = await openLog({ cleanupDelete: true, retentionMs: 8 * HOUR_MS });
  await put('old');
  for (let hour = 0; hour < 12; hour++) {
    await put('busy');
    await manager.runPeriodicTasks();
    assert.equal((await keys()).includes('old') || hour > 8, true);
    clock.advance(HOUR_MS);
  }
  assert.deepEqual(await keys(), ['busy']);
});

test('a record without a timestamp does not expire with an older one that compaction has passed with it', async () => {
  const { clock, manager, put, keys } = await openLog({ cleanupDelete: true, retentionMs: 8 * HOUR_MS });
  await put('old', clock.nowMs - 7 * HOUR_MS);
  await put('young', -1);
  await manager.runPeriodicTasks();
  clock.advance(2 * HOUR_MS);
  await manager.runPeriodicTasks();
  assert.deepEqual(await keys(), ['young']);
});

test('min.compaction.lag.ms is compared with the time from before the settings were asked for', async () => {
  const { clock, manager, settings, put, keys } = await openLog({ cleanupDelete: false, minCompactionLagMs: HOUR_MS });
  await put('old', clock.nowMs - 2 * HOUR_MS);
  await put('young');
  await put('young');
  let asked = 0;
  manager.setCurrentSettings(async () => {
    // Retention asks first.
    if (++asked === 2) clock.advance(2 * HOUR_MS);
    return () => settings;
  });
  await manager.runPeriodicTasks();
  assert.deepEqual(await keys(), ['old', 'young', 'young']);
});

test('a record without a timestamp keeps its age through a compaction from before retention was set', async () => {
  const { clock, manager, settings, put, keys } = await openLog({ cleanupDelete: false, retentionMs: 8 * HOUR_MS });
  await put('old', clock.nowMs - 9 * HOUR_MS);
  await put('young', -1);
  await manager.runPeriodicTasks();
  manager.setCurrentSettings(async () => () => ({ ...settings, cleanupDelete: true }));
  await manager.runPeriodicTasks();
  assert.deepEqual(await keys(), ['young']);
});

test('a timestamp in the future does not suspend max.compaction.lag.ms for later segments', async () => {
  const lagged = { cleanupDelete: false, maxCompactionLagMs: HOUR_MS };
  const { clock, manager, put, keys } = await openLog({ ...lagged, minCleanableDirtyRatio: 0.99 });
  await put('key');
  await manager.runPeriodicTasks();
  await put('ahead', clock.nowMs + 1_000 * HOUR_MS);
  await put('key');
  clock.advance(2 * HOUR_MS);
  await manager.runPeriodicTasks();
  assert.deepEqual(await keys(), ['ahead', 'key']);
});

test('the compaction lags of a segment with a future timestamp count from its writing', async () => {
  const lags = { minCompactionLagMs: HOUR_MS, maxCompactionLagMs: 2 * HOUR_MS };
  const { clock, manager, put, keys } = await openLog({ ...lags, cleanupDelete: false, minCleanableDirtyRatio: 0.99 });
  await put('key');
  clock.advance(3 * HOUR_MS);
  await manager.runPeriodicTasks();
  await put('key', clock.nowMs + 1_000 * HOUR_MS);
  await manager.runPeriodicTasks();
  assert.deepEqual(await keys(), ['key', 'key']);
  clock.advance(3 * HOUR_MS);
  await manager.runPeriodicTasks();
  assert.deepEqual(await keys(), ['key']);
});

test('imported history is compacted only segment.ms after it was written', async () => {
  const { clock, manager, put, keys } = await openLog({ cleanupDelete: false, segmentMsMax: 8 * HOUR_MS });
  clock.advance(100 * HOUR_MS);
  for (const timestamp of [1, 2, 3]) await put('order', timestamp, false);
  for (const count of [3, 3, 1]) {
    await manager.runPeriodicTasks();
    assert.equal((await keys()).length, count);
    clock.advance(5 * HOUR_MS);
  }
});

const COMPACTED = { cleanupCompact: true, cleanupDelete: false, segmentBytesMax: 4_000 };

test('compaction finishes although a short upload falls into each pass', async (t) => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const mounted = disk.mount();
  let upload: Promise<void> | undefined;
  const open: Disk['open'] = async (path, options) => {
    if (upload === undefined && path.endsWith('.cleaned') && !path.includes('0'.repeat(20))) {
      const copies = await writer.log.copySegments(0);
      upload = settle().then(settle).then(settle).then(copies.release);
    }
    return mounted.open(path, options);
  };
  const manager = await openOn(overridden(mounted, { open }), SMALL);
  const writer: Writer = await Writer.open(manager, ID, COMPACTED);
  for (let at = 0; at < 40; at++) {
    await writer.append({ keys: [at < 30 ? `key ${at}` : 'busy'], values: ['v'.repeat(300)] });
    if (at % 10 === 9) await writer.log.closeSegment();
  }

  for (let pass = 0; pass < 10; pass++) {
    await manager.runPeriodicTasks();
    await upload;
    upload = undefined;
  }
  assert.equal((writer.log as UnifiedLog).cleanOffset, 40);
});

for (const [name, limit, round] of [
  ['retention.bytes', { retentionMs: -1, retentionBytes: 3_500 }, 1],
  ['compaction', { cleanupDelete: false, cleanupCompact: true, minCleanableDirtyRatio: 0 }, 2],
] as const) {
  test(`${name} takes no account of records that arrive after the settings were asked for`, async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(1) });
    const manager = await openOn(disk.mount(), { ...SMALL, clock: new ManualClock() });
    const settings = { ...DEFAULT_LOG_SETTINGS, ...limit };
    const writer = await Writer.open(manager, ID, settings);
    const fill = async (): Promise<void> => {
      for (const key of ['a', 'b', 'c']) {
        await writer.append({ keys: [key], values: ['.'.repeat(1_000)] });
        await writer.log.closeSegment();
      }
    };
    await fill();
    let asked = 0;
    manager.setCurrentSettings(async () => {
      if (++asked === round) await fill();
      return () => settings;
    });
    await manager.runPeriodicTasks();
    assert.equal((await readAll(writer.log)).length, 6);
    await manager.runPeriodicTasks();
    assert.ok((await readAll(writer.log)).length < 6);
  });
}
