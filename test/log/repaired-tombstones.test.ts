import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import type { BatchSource, PartitionLog } from '../../src/log/index.ts';
import { batch } from './batches.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';

const COMPACTED = { cleanupCompact: true, cleanupDelete: false };
const PATH = `orders-0/${'0'.repeat(20)}.log`;
const BATCHES = 100;

const tombstone = (at: number) => ({ keys: [`${at}`.padStart(4, '0')], values: [null] });
const BATCH_BYTES = batch({ baseOffset: 0, ...tombstone(0) }).length;

async function replica(t: TestContext, { isCompacted = false, damagedBatches = 0 } = {}): Promise<PartitionLog> {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const first = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(first, ID, COMPACTED);
  for (let at = 0; at < BATCHES; at++) await writer.append(tombstone(at));
  if (isCompacted) await first.cleanUp();
  await first.close();
  for (let at = 1; at <= damagedBatches; at++) disk.rot(PATH, at * BATCH_BYTES - 3);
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
  assert.ok(grownBytes > BATCH_BYTES);
  const log = await replica(t, { damagedBatches: grownBytes });
  let isMissing = false;
  const isRepaired = await log.damage.repair([sourceOf(compacted)], () => {
    isMissing = true;
  });
  assert.deepEqual({ isRepaired, isMissing }, { isRepaired: false, isMissing: true });
});
