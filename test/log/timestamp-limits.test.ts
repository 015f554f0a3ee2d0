import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { DamagedRecordsError, memoryDisk } from '../../src/log/index.ts';
import { batch, noOp } from './batches.ts';
import { ID, openOn, SMALL, Writer } from './opened.ts';

const KEPT = { retentionMs: -1 };
const PATH = `orders-0/${'0'.repeat(20)}.log`;
const BATCH_BYTES = batch({ baseOffset: 0 }).length;

for (const [field, byte] of Object.entries({ 'largest timestamp': 41, 'base timestamp': 33, 'record length': 61 })) {
  test(`a timestamp search reports a batch with a damaged ${field}`, async (t) => {
    const disk = new SimulatedDisk({ random: new SeededRandom(1) });
    t.after(() => disk.kill());
    const first = await openOn(disk.mount(), SMALL);
    const writer = await Writer.open(first, ID, KEPT);
    for (let at = 0; at < 10; at++) await writer.append({ timestamps: [at * 1_000] });
    await writer.log.closeSegment();
    await first.close();
    disk.rot(PATH, 4 * BATCH_BYTES + byte, field === 'record length' ? 1 : 8);

    const { log } = await Writer.open(await openOn(disk.mount(), SMALL), ID, KEPT);
    await assert.rejects(log.offsetForTimestamp(4_000, 10), DamagedRecordsError);
  });
}

test('the largest timestamp is found although a segment has a larger one behind the end', async () => {
  const writer = await Writer.open(await openOn(memoryDisk()), ID, KEPT);
  for (const timestamps of [[500], [100, 900]]) {
    for (const timestamp of timestamps) await writer.append({ timestamps: [timestamp] });
    await writer.log.closeSegment();
  }
  const found = { offset: 0, timestamp: 500, leaderEpoch: 1 };
  assert.deepEqual(await writer.log.maxTimestamp(2), found, 'the end is within the segment');
  assert.deepEqual(await writer.log.maxTimestamp(1), found, 'the end is before the segment');
});

test('a search for a time before 1970 passes Raft-only entries', async () => {
  const writer = await Writer.open(await openOn(memoryDisk()), ID, KEPT);
  writer.log.append([noOp(1)]);
  await writer.append({ timestamps: [500] });
  assert.deepEqual(await writer.log.offsetForTimestamp(-1_000, 1), { offset: 0, timestamp: 500, leaderEpoch: 1 });
});
