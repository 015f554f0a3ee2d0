import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { silentLogger, systemClock } from '../../src/base/index.ts';
import type { LogManager } from '../../src/log/index.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { Scrubber } from '../../src/replication/scrubber.ts';
import { logId, openOn, SMALL, Writer } from '../log/opened.ts';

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
