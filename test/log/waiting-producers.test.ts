import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DEFAULT_LOG_SETTINGS, type LogManager, type PartitionLog } from '../../src/log/index.ts';
import { batch, dataEntry } from './batches.ts';
import { ManualClock } from './manual-clock.ts';
import { logId, openOn } from './opened.ts';
import { settle } from './snapshot-parts.ts';

const LIMITS = { tailBytesMax: 64_000, walBytesMax: 16 << 20, walSlotBytes: 4 << 20 };

/** A log with one batch that is durable, but not committed. */
async function withBatch(manager: LogManager, partition: number, sizeBytes: number): Promise<PartitionLog> {
  const log = await manager.open(logId('orders', partition), DEFAULT_LOG_SETTINGS);
  log.append([dataEntry(1, batch({ baseOffset: 0, values: ['x'.repeat(sizeBytes)] }))]);
  await log.resume();
  await settle();
  return log;
}

async function admitsProducer(manager: LogManager, clock: ManualClock): Promise<boolean> {
  let isAdmitted = false;
  void Promise.resolve(manager.waitForRoom()).then(() => {
    isAdmitted = true;
  });
  for (let second = 0; second < 5; second++) {
    clock.advance(1_000);
    await settle();
  }
  return isAdmitted;
}

test('producers go on when partitions that had no majority have committed all that filled the memory', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const clock = new ManualClock();
  const manager = await openOn(disk.mount(), { ...LIMITS, clock });
  const logs: PartitionLog[] = [];
  for (let partition = 0; partition < 20; partition++) logs.push(await withBatch(manager, partition, 3_000));
  for (const log of logs) log.lacksQuorum = true;
  for (const log of logs) log.commitTo(1);
  await settle();
  // A periodic task notices the new leaders.
  for (const log of logs) log.lacksQuorum = false;
  assert.ok(await admitsProducer(manager, clock));
  disk.kill();
});

test('producers go on when the flush that would have freed the memory found no room', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const clock = new ManualClock();
  const manager = await openOn(disk.mount(), { ...LIMITS, clock });
  const log = await withBatch(manager, 0, 70_000);
  disk.refusesWrites = true;
  log.commitTo(1);
  await settle();
  disk.refusesWrites = false;
  clock.advance(1_000);
  await settle();
  assert.ok(await admitsProducer(manager, clock));
  disk.kill();
});
