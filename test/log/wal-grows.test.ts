import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { DEFAULT_LOG_SETTINGS } from '../../src/log/index.ts';
import { noOp } from './batches.ts';
import { logId, openOn, Writer } from './opened.ts';

const FILE_BYTES = 1 << 16;
// 16 files, as with the default settings.
const LIMITS = { walBytesMax: 16 * FILE_BYTES, walSlotBytes: FILE_BYTES, directSegmentWrites: () => false };

test('one uncommitted entry does not let the write-ahead log grow once that has reached its limit', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const manager = await openOn(disk.mount(), LIMITS);
  // A partition without a majority, or one that is offline.
  const waiting = await manager.open(logId('waiting'), DEFAULT_LOG_SETTINGS);
  waiting.append([noOp(1)]);
  await waiting.resume();
  const busy = await Writer.open(manager, logId('busy'));
  for (let at = 0; at < 120; at++) {
    await manager.waitForRoom();
    // One for each WAL file.
    await busy.append({ values: ['x'.repeat(40_000)] });
    // As compaction and retention do, and only at first.
    if (at < 20 && at % 2 === 0) await manager.checkpoint();
  }
  const fileCount = disk.paths().filter((path) => path.startsWith('wal/')).length;
  await manager.close();
  assert.ok(fileCount <= 20, `the write-ahead log has ${fileCount} files, with a limit of 16`);
});
