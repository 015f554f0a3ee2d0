import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import type { LogManager } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { logId, openOn, Writer } from './opened.ts';
import { settle } from './snapshot-parts.ts';

const LIMITS = { tailBytesMax: 64_000, walBytesMax: 4 << 16, walSlotBytes: 1 << 16 };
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
