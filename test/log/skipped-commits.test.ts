import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { memoryDisk } from '../../src/log/index.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import { batch, marker } from './batches.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';

const KEPT = { retentionMs: -1 };
const TRANSACTIONAL = 0x10;
const [SHORT, LONG] = [7, 8];

const pathOf = (baseOffset: number): string => `orders-0/${String(baseOffset).padStart(20, '0')}.log`;
const records = (baseOffset: number, producerId: number, baseSequence: number): Buffer =>
  batch({ baseOffset, producerId, producerEpoch: 0, baseSequence, attributes: TRANSACTIONAL });
const end = (baseOffset: number, producerId: number, outcome: 'commit' | 'abort'): Buffer =>
  marker({ baseOffset, producerId, producerEpoch: 0 }, outcome === 'commit');

const FIRST = [
  records(0, SHORT, 0),
  records(1, LONG, 0),
  end(2, SHORT, 'commit'),
  records(3, SHORT, 1),
  end(4, SHORT, 'abort'),
];
const SECOND = [end(5, LONG, 'commit'), batch({ baseOffset: 6 })];

test('skipping writes the commit markers of two damaged segments again', async (t) => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const first = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(first, ID, KEPT);
  for (const segment of [FIRST, SECOND]) {
    for (const bytes of segment) await writer.appendBatch(bytes);
    await writer.log.closeSegment();
  }
  await first.close();
  disk.rot(pathOf(0), Buffer.concat(FIRST.slice(0, 3)).length - 2);
  disk.rot(pathOf(5), SECOND[0]!.length - 2);

  const { log } = await Writer.open(await openOn(disk.mount(), SMALL), ID, KEPT);
  await log.damage.skip(() => {});
  assert.deepEqual(log.damage.ranges, []);

  const others = await openOn(memoryDisk(), SMALL);
  t.after(() => others.close());
  const replica = await Writer.open(others, ID, KEPT);
  for (const bytes of await readAll(log)) await replica.appendBatch(bytes);
  assert.deepEqual(await replica.log.abortedTransactions(0, 7), [{ producerId: SHORT, firstOffset: 3 }]);
  assert.equal(replica.log.lastStableOffset, 7);
});

test('skipping writes the marker of a transaction whose records are deleted, which a new replica replays', async (t) => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const batches = [records(0, SHORT, 0), end(1, SHORT, 'commit'), batch({ baseOffset: 2 })];
  const first = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(first, ID, KEPT);
  for (const bytes of batches) await writer.appendBatch(bytes);
  await writer.log.closeSegment();
  await writer.log.deleteRecordsBefore(1);
  await first.close();
  disk.rot(pathOf(0), Buffer.concat(batches.slice(0, 2)).length - 2);

  const { log } = await Writer.open(await openOn(disk.mount(), SMALL), ID, KEPT);
  await log.damage.skip(() => {});
  assert.ok(batchHeader.isControl((await readAll(log))[0]!, 0));
});
