import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as tick } from 'node:timers/promises';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { ID, openOn, Writer } from './opened.ts';

const WIDE = { tailBytesMax: 1 << 20, walBytesMax: 64 << 20, walSlotBytes: 1 << 18 };

test('retention removes older segments if its own checkpoint is the first write that finds no room', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(11), delay: tick });
  const manager = await openOn(disk.mount(), WIDE);
  const writer = await Writer.open(manager, ID, { retentionMs: -1, segmentBytesMax: 400_000, fileDeleteDelayMs: 0 });
  const { log } = writer;
  const fill = async (count: number): Promise<void> => {
    for (let at = 0; at < count; at++) {
      await manager.waitForRoom();
      await writer.append({ values: ['x'.repeat(20_000)] });
    }
    for (let turns = 0; turns < 2_000; turns++) await tick();
  };
  await fill(100);
  await manager.checkpoint();
  const { directSegmentBytes } = manager.metrics;
  await fill(60);
  assert.ok(manager.metrics.directSegmentBytes > directSegmentBytes, 'the write-ahead log refers to newer segments');
  const before = log.segmentCount;
  // Another program takes the rest of the disk. Producers are refused, so the flusher has nothing to write.
  disk.capacityBytes = disk.usedBytes;
  await log.deleteRecordsBefore(log.committedOffset);
  for (let round = 0; round < 5; round++) await manager.runPeriodicTasks();
  const after = log.segmentCount;
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  await manager.close();
  assert.ok(after < before, 'the segments that the last checkpoint covers are removed');
});
