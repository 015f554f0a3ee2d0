import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import type { OffsetRange } from '../../src/log/index.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';

const COMPACTED = { cleanupCompact: true, cleanupDelete: false };
const PATH = `orders-0/${'0'.repeat(20)}.log`;
const OFFSET_LOW_BYTE = 7;

const offsetOf = (bytes: Buffer): number => batchHeader.baseOffset(bytes, 0);

/** A compacted segment with the offsets 0 to 37 and 39, in which the bits `mask` of one offset have flipped. */
async function withDamagedOffset(offset: number, mask: number) {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const first = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(first, ID, COMPACTED);
  for (let at = 0; at < 40; at++) await writer.append({ keys: [`key ${Math.min(at, 38)}`], values: [`value ${at}`] });
  await first.cleanUp();
  const batches = await readAll(writer.log);
  assert.equal(batches.length, 39);
  await first.close();
  const position = Buffer.concat(batches.filter((bytes) => offsetOf(bytes) < offset)).length;
  disk.rot(PATH, position + OFFSET_LOW_BYTE, mask);
  const manager = await openOn(disk.mount(), SMALL);
  return { disk, batches, log: (await Writer.open(manager, ID, COMPACTED)).log };
}

test('a compacted batch whose damaged offset passes those behind it is not read', async (t) => {
  const { disk, log } = await withDamagedOffset(4, 16);
  t.after(() => disk.kill());
  const read = await log.read({ offset: 0, endOffset: 40, bytesMax: 1 << 20, atLeastOneBatch: true });
  read.release();
  assert.equal(read.nextOffset, 4);
});

test('such a batch is repaired from a replica with the same batches', async (t) => {
  const { disk, log, batches } = await withDamagedOffset(4, 16);
  t.after(() => disk.kill());
  await log.damage.find();
  const source = async ({ fromOffset }: OffsetRange): Promise<Buffer> =>
    Buffer.concat(batches.filter((bytes) => offsetOf(bytes) >= fromOffset));
  assert.equal(await log.damage.repair([source]), true);
  assert.deepEqual(await readAll(log), batches);
});

test('skipping such a batch removes only the offsets that it names', async (t) => {
  const { disk, log, batches } = await withDamagedOffset(4, 16);
  t.after(() => disk.kill());
  const skipped: OffsetRange[] = [];
  await log.damage.skip((ranges) => skipped.push(...ranges));
  const kept = (all: readonly Buffer[]): number[] =>
    all.map(offsetOf).filter((at) => !skipped.some(({ fromOffset, toOffset }) => fromOffset <= at && at < toOffset));
  assert.deepEqual(kept(await readAll(log)), kept(batches));
});
