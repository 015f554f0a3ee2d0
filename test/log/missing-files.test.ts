import assert from 'node:assert/strict';
import { link, mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DiskError, type LogError, type LogManager, nodeDisk } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { logId, openOn, SMALL, Writer, withFolder } from './opened.ts';
import { settle } from './snapshot-parts.ts';

const LIMITS = { tailBytesMax: 64_000, walBytesMax: 4 << 16, walSlotBytes: 1 << 16 };

test('a flush that misses the file of the open segment takes only its partition offline, also after a restart', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const fatal: string[] = [];
  const open = (): Promise<LogManager> =>
    openOn(disk.mount(), { ...LIMITS, clock: new ManualClock(), onFatal: ({ message }) => void fatal.push(message) });
  const first = await open();
  await (await Writer.open(first, logId('bad'))).append();
  await first.close();
  disk.removeFile(disk.paths().find((path) => path.endsWith('.log'))!);

  const reasons: (string | undefined)[] = [];
  for (let start = 0; start < 2; start++) {
    const manager = await open();
    const bad = await Writer.open(manager, logId('bad'));
    // Enough for a flush, which the next start repeats.
    if (start === 0) await bad.append({ values: ['x'.repeat(10_000)] });
    await settle();
    reasons.push(bad.log.failure?.reason);
    await (await Writer.open(manager, logId('good'))).append();
    disk.kill();
  }
  assert.deepEqual(fatal, []);
  assert.deepEqual(reasons, ['damaged', 'damaged']);
});

const BAD = logId('bad');

/** A node on which a flush has missed the file of the open segment of `BAD`. */
async function afterMissedFile(disk: SimulatedDisk, fatal: string[]): Promise<LogManager> {
  const open = (): Promise<LogManager> =>
    openOn(disk.mount(), { ...LIMITS, clock: new ManualClock(), onFatal: ({ message }) => void fatal.push(message) });
  const first = await open();
  await (await Writer.open(first, BAD)).append();
  await first.close();
  disk.removeFile(disk.paths().find((path) => path.endsWith('.log'))!);
  const manager = await open();
  const bad = await Writer.open(manager, BAD);
  await bad.append({ values: ['x'.repeat(10_000)] });
  await settle();
  assert.equal(bad.log.failure?.reason, 'damaged');
  return manager;
}

test('checkpoints go on after a flush has missed the file of an open segment', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const fatal: string[] = [];
  const manager = await afterMissedFile(disk, fatal);
  const checkpointsBefore = manager.metrics.checkpointCount;
  const good = await Writer.open(manager, logId('good'));
  // More than a WAL file takes.
  for (let count = 0; count < 6; count++) await good.append({ values: ['x'.repeat(20_000)] });
  await settle();
  disk.kill();
  assert.deepEqual(fatal, []);
  assert.ok(manager.metrics.checkpointCount > checkpointsBefore);
});

test('a log can be given up after a flush has missed the file of its open segment', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const manager = await afterMissedFile(disk, []);
  await manager.giveUp(BAD, 'the replica is rebuilt from the others');
  assert.ok(disk.paths().some((path) => path.includes('.kept/')));
  disk.kill();
});

const LOSSES: Record<string, (folder: string) => Promise<void>> = {
  'is deleted': (folder) => rm(folder, { recursive: true }),
  'is renamed': (folder) => rename(folder, `${folder}-old`),
  'gives way to another folder': async (folder) => {
    await rename(folder, `${folder}-old`);
    await mkdir(folder);
  },
  'loses its contents': async (folder) => {
    for (const name of await readdir(folder)) await rm(join(folder, name), { recursive: true });
  },
};

for (const [what, lose] of Object.entries(LOSSES)) {
  test(`a log whose folder ${what} stops within a second, and writes nothing to its replacement`, async () => {
    await withFolder(async (outer) => {
      const folder = join(outer, 'data');
      const clock = new ManualClock();
      const stopped = Promise.withResolvers<LogError>();
      const manager = await openOn(await nodeDisk(folder), { ...SMALL, clock, onFatal: stopped.resolve });
      const writer = await Writer.open(manager);
      await writer.append();
      clock.advance(1_000);
      await writer.append();
      await lose(folder);
      // More than fits into memory, so that flushes and checkpoints are due.
      const appends = Array.from({ length: 40 }, () => writer.append({ values: ['x'.repeat(100_000)] }));
      const settled = Promise.allSettled(appends);
      const timer = setInterval(() => clock.advance(1_000), 1);
      const { message } = await stopped.promise;
      clearInterval(timer);
      assert.match(message, new RegExp(`${folder} .*while the server was using it`));
      await assert.rejects(manager.close(), DiskError);
      await settled;
      const left = await readdir(folder).catch(() => []);
      assert.deepEqual(left, []);
    });
  });
}

test('a folder that cannot be synced causes one warning and no error', {
  skip: process.platform !== 'linux',
}, async () => {
  const warnings: string[] = [];
  // Linux reports that these folders cannot be synced.
  const disk = await nodeDisk('/proc/self', (warning) => warnings.push(warning));
  await disk.syncFolder('');
  await disk.syncFolder('task');
  assert.equal(warnings.length, 1);
  assert.match(warnings[0]!, /\/proc\/self cannot sync folders \(EINVAL: .*after a loss of power/);
});

test('a disk knows whether its file system ignores case', async () => {
  await withFolder(async (folder) => {
    const ignoresCase = async (): Promise<boolean | undefined> => {
      const disk = await nodeDisk(folder);
      const lock = await disk.lock('lock');
      const ignores = disk.ignoresCase;
      await lock.release();
      return ignores;
    };
    assert.equal(await ignoresCase(), false);
    // Such a file system shows one file under both names.
    await link(join(folder, 'lock'), join(folder, 'LOCK'));
    assert.equal(await ignoresCase(), true);
  });
});
