import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DEFAULT_LIMITS, silentLogger } from '../../src/base/index.ts';
import { PartitionLoader } from '../../src/coordinator/runtime/loader.ts';
import type { CoordinatorDefinition } from '../../src/coordinator/runtime/types.ts';
import { PIN_IDLE_MS_MAX } from '../../src/log/segment/pins.ts';
import type { Partition } from '../../src/replication/index.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { ID, openOn, readAll, SMALL, Writer } from '../log/opened.ts';

/** A load of three records of one key. Compaction gets its turn after the first, when `pauseMs` have passed. */
async function loadBesideCompaction(pauseMs: number) {
  const clock = new ManualClock();
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const settings = { cleanupCompact: true, cleanupDelete: false };
  let manager = await openOn(disk.mount(), { ...SMALL, clock });
  const writer = await Writer.open(manager, ID, settings);
  for (const value of 'abc') {
    await writer.append({ keys: ['key'], values: [value] });
    await writer.log.closeSegment();
  }
  // So that the records are read from segments, not from memory.
  await manager.close();
  manager = await openOn(disk.mount(), { ...SMALL, clock });
  const { log } = await Writer.open(manager, ID, settings);
  const partition = {
    status: { logStartOffset: 0, localStartOffset: 0 },
    holdCompaction: () => log.holdCompaction(),
    read: async (offset: number) => {
      if (offset === 1) {
        clock.advance(pauseMs);
        await manager.runPeriodicTasks();
      }
      return log.read({ offset, endOffset: 3, bytesMax: 1, atLeastOneBatch: true });
    },
  } as unknown as Partition;
  const definition = {
    codec: { decode: (_key: Buffer, value: Buffer) => String(value) },
    replay: (values: string[], value: string) => values.push(value),
  } as unknown as CoordinatorDefinition<string[], string>;
  const values: string[] = [];
  const options = { definition, partition, clock, defer: setImmediate, logger: silentLogger, isCancelled: () => false };
  return {
    manager,
    log,
    values,
    loaded: new PartitionLoader({ ...options, limits: DEFAULT_LIMITS }).replay(values, 3),
  };
}

test('a load fails if it stalls until its hold on compaction has lapsed', async () => {
  const { manager, loaded } = await loadBesideCompaction(PIN_IDLE_MS_MAX);
  await assert.rejects(loaded, /may have been compacted/);
  await manager.close();
});

test('a load sees every record of a key if it has seen the first, and compaction goes on after it', async () => {
  const { manager, log, values, loaded } = await loadBesideCompaction(0);
  await loaded;
  assert.deepEqual(values, ['a', 'b', 'c']);
  await manager.runPeriodicTasks();
  assert.equal((await readAll(log)).length, 1);
  await manager.close();
});
