import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import type { LogId, LogManager } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, SMALL, Writer } from './opened.ts';
import { settle } from './snapshot-parts.ts';

const HOUR_MS = 3_600_000;

async function fill(manager: LogManager, id: LogId): Promise<void> {
  const writer = await Writer.open(manager, id, { retentionMs: -1 });
  await writer.append();
  await writer.log.closeSegment();
}

/** Gives up a log, and leaves its successor empty for two days. */
async function withEmptySuccessor(id: LogId) {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const clock = new ManualClock();
  const manager = await openOn(disk.mount(), { ...SMALL, clock });
  await fill(manager, id);
  await manager.giveUp(id, 'it is outdated');
  await Writer.open(manager, id);
  clock.advance(48 * HOUR_MS);
  await settle();
  await manager.runPeriodicTasks();
  return { disk, clock, manager, isKept: () => disk.paths().some((path) => path.includes('.kept/')) };
}

test('the day of a kept folder begins with the first entry of its successor, also across a start', async () => {
  const { disk, clock, manager, isKept } = await withEmptySuccessor(ID);
  await fill(manager, ID);
  await manager.close();
  assert.ok(isKept());

  const later = new ManualClock();
  later.advance(clock.nowMs + HOUR_MS - later.nowMs);
  await (await openOn(disk.mount(), { ...SMALL, clock: later })).runPeriodicTasks();
  assert.ok(isKept(), 'the folder is kept an hour after that entry');
  disk.kill();
});

test('the folder of a topic with the longest name is kept while its successor is empty', async () => {
  const { disk, isKept } = await withEmptySuccessor({ ...ID, topic: 'o'.repeat(249) });
  assert.ok(isKept());
  disk.kill();
});
