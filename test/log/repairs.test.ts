import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { type BatchSource, memoryDisk, type PartitionLog } from '../../src/log/index.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import { batch } from './batches.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';

const COMPACTED = { cleanupCompact: true, cleanupDelete: false };
const PATH = `orders-0/${'0'.repeat(20)}.log`;
const BATCH_BYTES = batch({ baseOffset: 0, keys: ['k'] }).length;
/** Positions within a batch. */
const HEADER_FIELDS = { offset: 7, length: 11, 'leader epoch': 15, magic: 16 };

/** The batch at offset 3 is a retry of that at offset 1, and begins a segment. */
async function fillTwoSegments(writer: Writer): Promise<void> {
  for (const [key, value] of ['xa', 'ka', 'kb']) await writer.append({ keys: [key!], values: [value!] });
  await writer.log.closeSegment();
  for (const [key, value] of ['ka', 'ya']) await writer.append({ keys: [key!], values: [value!] });
}

/** Damages the batch at offset 3 of a compacted log at `position`, and repairs it from a peer that is not compacted. */
async function repairsOnlyWithOwnBatch(
  t: TestContext,
  fill: (writer: Writer) => Promise<void>,
  position: number,
): Promise<void> {
  const peers = await openOn(memoryDisk(), SMALL);
  t.after(() => peers.close());
  const peer = await Writer.open(peers, ID, COMPACTED);
  await fill(peer);

  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const first = await openOn(disk.mount(), SMALL);
  await fill(await Writer.open(first, ID, COMPACTED));
  await first.cleanUp();
  await first.close();
  disk.rot(PATH, BATCH_BYTES + position);

  const { log } = await Writer.open(await openOn(disk.mount(), SMALL), ID, COMPACTED);
  assert.deepEqual(await log.damage.find(), [{ fromOffset: 1, toOffset: 4 }]);
  if (!(await log.damage.repair([(range) => peer.log.damage.supply(range)]))) return;
  const offsets = (await readAll(log)).map((bytes) => batchHeader.baseOffset(bytes, 0));
  assert.deepEqual(offsets, [0, 3, 4]);
}

for (const [field, position] of Object.entries(HEADER_FIELDS)) {
  test(`the repair of a damaged ${field} does not take an equal batch from an earlier segment`, (t) =>
    repairsOnlyWithOwnBatch(t, fillTwoSegments, position));
}

/** Keys and values. The batch at offset 3 is a retry of that at offset 1. */
const RECORDS = ['xa', 'ka', 'kb', 'ka', 'ya'];
/** Positions within a batch. */
const FIELDS = { offset: 7, length: 11, 'leader epoch': 15, magic: 16, CRC: 20, value: BATCH_BYTES - 2 };

async function fillOneSegment(writer: Writer): Promise<void> {
  for (const [key, value] of RECORDS) await writer.append({ keys: [key!], values: [value!] });
}

for (const [field, position] of Object.entries(FIELDS)) {
  test(`the repair of a damaged ${field} does not take an equal batch from another offset`, (t) =>
    repairsOnlyWithOwnBatch(t, fillOneSegment, position));
}

const BATCHES = 100;

const tombstone = (at: number) => ({ keys: [`${at}`.padStart(4, '0')], values: [null] });
const TOMBSTONE_BYTES = batch({ baseOffset: 0, ...tombstone(0) }).length;

async function replica(t: TestContext, { isCompacted = false, damagedBatches = 0 } = {}): Promise<PartitionLog> {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const first = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(first, ID, COMPACTED);
  for (let at = 0; at < BATCHES; at++) await writer.append(tombstone(at));
  if (isCompacted) await first.cleanUp();
  await first.close();
  for (let at = 1; at <= damagedBatches; at++) disk.rot(PATH, at * TOMBSTONE_BYTES - 3);
  const { log } = await Writer.open(await openOn(disk.mount(), SMALL), ID, COMPACTED);
  if (damagedBatches > 0) assert.deepEqual(await log.damage.find(), [{ fromOffset: 0, toOffset: damagedBatches }]);
  return log;
}

function sourceOf(log: PartitionLog): BatchSource {
  return (range) => log.damage.supply(range);
}

test('a repair passes over a peer whose tombstones have got a delete horizon', async (t) => {
  const compacted = await replica(t, { isCompacted: true });
  const intact = await replica(t);
  const log = await replica(t, { damagedBatches: 2 });
  assert.equal(await log.damage.repair([compacted, intact].map(sourceOf)), true);
  assert.deepEqual(await readAll(log), await readAll(intact));
});

test('a repair has no source if fewer batches with a delete horizon fill the damaged range exactly', async (t) => {
  const compacted = await replica(t, { isCompacted: true });
  const grownBytes = (await readAll(compacted))[0]!.length;
  assert.ok(grownBytes > TOMBSTONE_BYTES);
  const log = await replica(t, { damagedBatches: grownBytes });
  let isMissing = false;
  const isRepaired = await log.damage.repair([sourceOf(compacted)], () => {
    isMissing = true;
  });
  assert.deepEqual({ isRepaired, isMissing }, { isRepaired: false, isMissing: true });
});
