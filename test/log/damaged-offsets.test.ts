import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { KnownDamage } from '../../src/log/damage/known-damage.ts';
import { DamagedRecordsError } from '../../src/log/damage/types.ts';
import type { FileCache } from '../../src/log/disk/file-cache.ts';
import { memoryDisk, type OffsetRange } from '../../src/log/index.ts';
import { Segment } from '../../src/log/segment/segment.ts';
import { verifySegment } from '../../src/log/segment/segment-check.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import { batch } from './batches.ts';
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

/** Each batch is in the index, as batches above 4 KiB are by default. */
const COMPACTED_AND_INDEXED = { cleanupCompact: true, cleanupDelete: false, indexIntervalBytes: 1 };
const LAST_DELTA_LOW_BYTE = 26;
const READ = { bytesMax: 1 << 20, atLeastOneBatch: true };

/** A compacted segment of batches with `records` each, in which the bits `mask` of one byte have flipped. */
async function withDamage(t: TestContext, records: number, damage: { batch: number; byte: number; mask: number }) {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const first = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(first, ID, COMPACTED_AND_INDEXED);
  for (let at = 0; at < 40; at++) {
    const keys = Array.from({ length: records }, (_, record) => `key ${Math.min(at, 38)} ${record}`);
    await writer.append({ keys, values: keys });
  }
  await first.cleanUp();
  const batches = await readAll(writer.log);
  assert.equal(batches.length, 39);
  await first.close();
  disk.rot(PATH, Buffer.concat(batches.slice(0, damage.batch)).length + damage.byte, damage.mask);
  return (await Writer.open(await openOn(disk.mount(), SMALL), ID, COMPACTED_AND_INDEXED)).log;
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

const SURVEYS_MAX = 20;
const FROM_DAMAGE = { offset: 4, endOffset: 40, bytesMax: 1 << 20, atLeastOneBatch: true };

/** A compacted segment with the offsets 0 to 37 and 39, in which 4 has become 20. That batch ends at `behind`. */
async function withRaisedOffset(t: TestContext, valueBytes = 10) {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const first = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(first, ID, COMPACTED);
  for (let at = 0; at < 40; at++)
    await writer.append({ keys: [`key ${Math.min(at, 38)}`], values: ['v'.repeat(at === 4 ? valueBytes : 10)] });
  await first.cleanUp();
  const batches = await readAll(writer.log);
  assert.equal(batches.length, 39);
  await first.close();
  const position = Buffer.concat(batches.slice(0, 4)).length;
  disk.rot(PATH, position + OFFSET_LOW_BYTE, 16);
  const { log } = await Writer.open(await openOn(disk.mount(), SMALL), ID, COMPACTED);
  return { log, behind: position + batches[4]!.length };
}

test('a read of a compacted batch with a raised offset is refused', async (t) => {
  const { log } = await withRaisedOffset(t);
  const { survey } = KnownDamage.prototype;
  let surveys = 0;
  t.mock.method(KnownDamage.prototype, 'survey', function (this: KnownDamage, segment: Segment, cause: string) {
    assert.ok(++surveys < SURVEYS_MAX, 'the read surveys the segment without end');
    return survey.call(this, segment, cause);
  });
  await assert.rejects(async () => await log.read(FROM_DAMAGE), DamagedRecordsError);
});

test('a raised offset does not lead a reader past records if its batch fills the read', async (t) => {
  const { log } = await withRaisedOffset(t, 20_000);
  // Without the check behind the batch, the next offset is 21.
  await assert.rejects(async () => await log.read({ ...FROM_DAMAGE, bytesMax: 16_384 }), DamagedRecordsError);
});

test('the scrubber finds a raised offset in the last batch of a step', async (t) => {
  const { log, behind } = await withRaisedOffset(t);
  await assert.rejects(async () => {
    while ((await log.verifySome(behind, 1)) !== 0);
  }, DamagedRecordsError);
});

/** The last byte of the leader epoch of a batch. */
const EPOCH_AT = 15;

test('a damaged leader epoch is found in a segment that came with a snapshot', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const managers = [await openOn(memoryDisk(), SMALL), await openOn(disk.mount(), SMALL)] as const;
  try {
    const leader = await Writer.open(managers[0]);
    const { log } = await Writer.open(managers[1]);
    await leader.append();
    await leader.log.closeSegment();
    const snapshot = await leader.log.exportSnapshot();
    const install = await log.installSnapshot(snapshot.manifest);
    await install.write(0, 0, await snapshot.read(0, 0, snapshot.segments[0]!.sizeBytes));
    await install.finish();
    snapshot.release();
    await (log as UnifiedLog).owner.settled();
    disk.rot('orders-0/00000000000000000000.log', EPOCH_AT);
    await assert.rejects(readAll(log), { reason: 'damaged' });
  } finally {
    for (const manager of managers) await manager.close();
  }
});

const LENGTH_AT = 8;

test('a check of a part of a segment reports a batch whose damaged length reaches beyond that part', async () => {
  const batches = [0, 1, 2].map((baseOffset) => batch({ baseOffset, term: 1, values: ['value'] }));
  const bytes = Buffer.concat(batches);
  bytes.writeInt32BE(bytes.readInt32BE(LENGTH_AT) + 16, LENGTH_AT);
  const segment = Object.assign(Segment.create('orders-0', 0, 1, 0), { sizeBytes: bytes.length, nextOffset: 3 });
  let reads = 0;
  const file = {
    async read(target: Buffer, at: number, length: number, position: number): Promise<number> {
      assert.ok(++reads < 100, 'the check ends');
      return bytes.copy(target, at, position, position + length);
    },
  };
  const files = { use: (_path: string, _how: unknown, use: (opened: typeof file) => unknown) => use(file) };

  await assert.rejects(verifySegment(files as unknown as FileCache, segment, 0, batches[0]!.length, 1 << 20), {
    reason: 'damaged',
  });
});
