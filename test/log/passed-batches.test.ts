import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { DamagedRecordsError } from '../../src/log/damage/types.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';

/** Each batch is in the index, as batches above 4 KiB are by default. */
const COMPACTED = { cleanupCompact: true, cleanupDelete: false, indexIntervalBytes: 1 };
const PATH = `orders-0/${'0'.repeat(20)}.log`;
const OFFSET_LOW_BYTE = 7;
const LAST_DELTA_LOW_BYTE = 26;
const READ = { bytesMax: 1 << 20, atLeastOneBatch: true };

/** A compacted segment of batches with `records` each, in which the bits `mask` of one byte have flipped. */
async function withDamage(t: TestContext, records: number, damage: { batch: number; byte: number; mask: number }) {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const first = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(first, ID, COMPACTED);
  for (let at = 0; at < 40; at++) {
    const keys = Array.from({ length: records }, (_, record) => `key ${Math.min(at, 38)} ${record}`);
    await writer.append({ keys, values: keys });
  }
  await first.cleanUp();
  const batches = await readAll(writer.log);
  assert.equal(batches.length, 39);
  await first.close();
  disk.rot(PATH, Buffer.concat(batches.slice(0, damage.batch)).length + damage.byte, damage.mask);
  return (await Writer.open(await openOn(disk.mount(), SMALL), ID, COMPACTED)).log;
}

test('a reader that starts at a compacted batch with a lowered offset does not pass it', async (t) => {
  const log = await withDamage(t, 1, { batch: 20, byte: OFFSET_LOW_BYTE, mask: 16 });
  await assert.rejects(async () => await log.read({ ...READ, offset: 20, endOffset: 40 }), DamagedRecordsError);
});

test('a reader that starts within a compacted batch with a lowered last offset does not pass it', async (t) => {
  const log = await withDamage(t, 10, { batch: 4, byte: LAST_DELTA_LOW_BYTE, mask: 8 });
  await assert.rejects(async () => await log.read({ ...READ, offset: 45, endOffset: 400 }), DamagedRecordsError);
});

test('an offset that is raised beyond the end of a read does not pass for a gap', async (t) => {
  const log = await withDamage(t, 1, { batch: 4, byte: OFFSET_LOW_BYTE, mask: 16 });
  await assert.rejects(async () => await log.read({ ...READ, offset: 4, endOffset: 10 }), DamagedRecordsError);
});

test('a lowered offset of the last batch of a compacted segment does not hold up a reader', async (t) => {
  const log = await withDamage(t, 1, { batch: 38, byte: OFFSET_LOW_BYTE, mask: 1 });
  await assert.rejects(async () => await log.read({ ...READ, offset: 39, endOffset: 40 }), DamagedRecordsError);
});
