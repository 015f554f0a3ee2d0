import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { DEFAULT_LOG_SETTINGS } from '../../src/log/index.ts';
import { batch, dataEntry } from './batches.ts';
import { ManualClock } from './manual-clock.ts';
import { logId, openOn } from './opened.ts';

const BATCH_BYTES = 1_000_000;
const BATCHES = 20;

function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

test('the write-ahead log comes to rest, although uncommitted entries fill it', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1), delay: turn });
  // Each file takes one full commit.
  const limits = { walSlotBytes: 5 << 20, walBytesMax: 20 << 20, directSegmentWrites: () => false };
  const manager = await openOn(disk.mount(), { ...limits, clock: new ManualClock() });
  // A partition without a majority.
  const waiting = await manager.open(logId('waiting'), DEFAULT_LOG_SETTINGS);
  const values = ['x'.repeat(BATCH_BYTES)];
  waiting.append(Array.from({ length: BATCHES }, (_, at) => dataEntry(at + 1, batch({ baseOffset: at, values }))));
  const { metrics } = manager;
  const bytesMax = 6 * BATCHES * BATCH_BYTES;
  for (let seen = -1; seen !== disk.operationCount && metrics.walBytes < bytesMax; ) {
    seen = disk.operationCount;
    for (let turns = 0; turns < 50; turns++) await turn();
  }
  disk.kill();
  assert.equal(waiting.durableIndex, BATCHES);
  assert.ok(metrics.walBytes < bytesMax, `${metrics.walBytes} bytes were written for ${BATCHES} MB of entries`);
});
