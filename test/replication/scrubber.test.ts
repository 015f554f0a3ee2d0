import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { type Clock, silentLogger, systemClock } from '../../src/base/index.ts';
import { DiskError, type LogManager, type PartitionLog } from '../../src/log/index.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { Scrubber } from '../../src/replication/scrubber.ts';
import { logId, openOn, SMALL, Writer } from '../log/opened.ts';
import { overridden } from '../log/overridden.ts';
import { WorkPerTurn } from '../support/work-per-turn.ts';

test('the scrubber reports a segment that it cannot open, checks those behind it, and tries it again', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  let manager = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(manager);
  for (let at = 0; at < 3; at++) {
    await writer.append({ values: ['x'.repeat(1000)] });
    await writer.log.closeSegment();
  }
  await manager.close();
  const paths = disk.paths().filter((path) => path.endsWith('.log'));
  for (const path of paths.slice(0, 2)) disk.rot(path, 700);

  const mounted = disk.mount();
  let isRefused = true;
  const open: typeof mounted.open = (path, options) =>
    isRefused && path === paths[0] ? Promise.reject(new DiskError('EACCES', path)) : mounted.open(path, options);
  manager = await openOn(overridden(mounted, { open }), SMALL);
  const { log } = await Writer.open(manager);
  const warnings: unknown[] = [];
  let nowMs = Date.now();
  let paused = Promise.withResolvers<() => void>();
  new Scrubber({
    background: { lane: () => ({ take: () => undefined }) },
    partitions: () => [{ log } as RaftPartition],
    intervalMs: () => 60_000,
    clock: overridden(systemClock, { wallMs: () => ++nowMs }),
    logger: overridden(silentLogger, { warn: (_fields, message) => void warnings.push(message) }),
    after: (delayMs, callback) => (delayMs < 1_000 ? callback() : paused.resolve(callback)),
  }).start('member');
  const round = async (): Promise<number[]> => {
    const begin = await paused.promise;
    paused = Promise.withResolvers();
    begin();
    await paused.promise;
    return [log.damage.ranges.length, warnings.length];
  };
  assert.deepEqual(await round(), [1, 1]);
  assert.equal(log.isChecked, false);
  isRefused = false;
  assert.deepEqual(await round(), [2, 1]);
  assert.equal(log.isChecked, true);
  await manager.close();
});

test('a segment that was checked while the clock was ahead is due again', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  let nowMs = Date.now() + 365 * 86_400_000;
  const manager = await openOn(disk.mount(), { ...SMALL, clock: overridden(systemClock, { wallMs: () => nowMs }) });
  const writer = await Writer.open(manager);
  await writer.append({ values: ['x'] });
  await writer.log.closeSegment();
  const check = async () => (await writer.log.verifySome(1 << 20, nowMs - 60_000)) > 0;
  const whileAhead = await check();
  nowMs = Date.now();
  const results = [whileAhead, await check(), await check()];
  await manager.close();
  assert.deepEqual(results, [false, true, false]);
});

function scrubOnce(logs: readonly Pick<PartitionLog, 'verifySome'>[], clock: Clock): Promise<void> {
  return new Promise((resolve) =>
    new Scrubber({
      background: { lane: () => ({ take: () => undefined }) },
      partitions: () => logs.map((log) => ({ log }) as RaftPartition),
      intervalMs: () => 60_000,
      clock,
      logger: silentLogger,
      after: (delayMs, callback) => (delayMs < 60_000 ? setImmediate(callback) : resolve()),
    }).start('member'),
  );
}

test('a round of the scrubber that finds nothing to check pauses between partitions', async () => {
  for (const length of [10, 100]) {
    const work = new WorkPerTurn();
    const verifySome = async (): Promise<number> => {
      work.count();
      return 0;
    };
    await scrubOnce(
      Array.from({ length }, () => ({ verifySome })),
      work.clock,
    );
    assert.deepEqual([work.total, work.most], [length, 3]);
  }
});

test('the scrubber reads little more than it checks', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  let manager = await openOn(disk.mount());
  const writer = await Writer.open(manager);
  for (let at = 0; at < 100; at++) await writer.append({ values: ['x'.repeat(50_000)] });
  await manager.close();
  const mounted = disk.mount();
  let readBytes = 0;
  const open: typeof mounted.open = async (path, options) => {
    const file = await mounted.open(path, options);
    const read: typeof file.read = (buffer, at, length, position) => {
      if (path.endsWith('.log')) readBytes += length;
      return file.read(buffer, at, length, position);
    };
    return overridden(file, { read });
  };
  manager = await openOn(overridden(mounted, { open }));
  const { log } = await Writer.open(manager);
  await scrubOnce([log], systemClock);
  const ratio = readBytes / log.sizeBytes;
  await manager.close();
  assert.ok(ratio >= 1 && ratio < 1.2, `${ratio} bytes were read for each one`);
});

const SEGMENTS = 10;
/** Between two rounds of compaction, the scrubber reads only a part of the log. */
const PIECES_A_ROUND = 3;

async function writersOf(manager: LogManager): Promise<readonly Writer[]> {
  return [
    await Writer.open(manager, logId('plain'), { retentionMs: -1 }),
    await Writer.open(manager, logId('compacted'), { cleanupDelete: false, cleanupCompact: true }),
  ];
}

test('damage that stops the compaction of a large log is found, and so is that of other logs', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  let manager = await openOn(disk.mount(), SMALL);
  for (const writer of await writersOf(manager)) {
    for (let at = 0; at < SEGMENTS; at++) {
      await writer.append({ keys: [`key ${at}`], values: ['x'.repeat(1000)] });
      await writer.log.closeSegment();
    }
  }
  await manager.close();
  for (const topic of ['plain', 'compacted']) disk.rot(`${topic}-0/${String(SEGMENTS - 1).padStart(20, '0')}.log`, 700);

  manager = await openOn(disk.mount(), SMALL);
  const logs = (await writersOf(manager)).map(({ log }) => log);
  let paused = Promise.withResolvers<() => void>();
  new Scrubber({
    background: { lane: () => ({ take: () => undefined }) },
    partitions: () => logs.map((log) => ({ log }) as RaftPartition),
    intervalMs: () => 86_400_000,
    clock: systemClock,
    logger: silentLogger,
    after: (_delayMs, callback) => paused.resolve(callback),
  }).start('member');
  for (let round = 0; round < 3 * SEGMENTS; round++) {
    await manager.runPeriodicTasks();
    for (let piece = 0; piece < PIECES_A_ROUND; piece++) {
      const goOn = await paused.promise;
      paused = Promise.withResolvers();
      goOn();
      await paused.promise;
    }
  }
  const found = logs.map(({ damage }) => damage.ranges.length);
  await manager.close();
  assert.deepEqual(found, [1, 1]);
});
