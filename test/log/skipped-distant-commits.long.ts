import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { memoryDisk } from '../../src/log/index.ts';
import { batch, marker } from './batches.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';

const KEPT = { retentionMs: -1 };
const TRANSACTIONAL = 0x10;
const [SHORT, LONG] = [7, 8];
const FILLER = { values: ['x'.repeat(256 << 10)] };
/** How far around known damage the log looks for more. */
const NEIGHBOUR_BYTES = 256 << 20;

const pathOf = (baseOffset: number): string => `orders-0/${String(baseOffset).padStart(20, '0')}.log`;
const records = (baseOffset: number, producerId: number, baseSequence: number): Buffer =>
  batch({ baseOffset, producerId, producerEpoch: 0, baseSequence, attributes: TRANSACTIONAL });
const end = (baseOffset: number, producerId: number, outcome: 'commit' | 'abort'): Buffer =>
  marker({ baseOffset, producerId, producerEpoch: 0 }, outcome === 'commit');

test('skipping includes damage that is near only to other damage that it has found', async (t) => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const first = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(first, ID, KEPT);
  while (writer.log.sizeBytes < 1 << 20) await writer.append(FILLER);
  await writer.log.closeSegment();
  // The next segment is a megabyte short of the distance, so the search ends with the one after it.
  while (writer.log.sizeBytes < NEIGHBOUR_BYTES) await writer.append(FILLER);
  await writer.log.closeSegment();
  const { logEndOffset: base, sizeBytes: earlierBytes } = writer.log;
  for (let count = 0; count < 8; count++) await writer.append(FILLER);
  const at = writer.log.logEndOffset;
  for (const bytes of [records(at, SHORT, 0), records(at + 1, LONG, 0), end(at + 2, SHORT, 'commit')])
    await writer.appendBatch(bytes);
  const commitEnd = writer.log.sizeBytes - earlierBytes;
  for (const bytes of [records(at + 3, SHORT, 1), end(at + 4, SHORT, 'abort')]) await writer.appendBatch(bytes);
  await writer.log.closeSegment();
  const lastCommit = end(at + 5, LONG, 'commit');
  for (const bytes of [lastCommit, batch({ baseOffset: at + 6 })]) await writer.appendBatch(bytes);
  await writer.log.closeSegment();
  await first.close();
  disk.rot(pathOf(0), 100);
  disk.rot(pathOf(base), commitEnd - 2);
  disk.rot(pathOf(at + 5), lastCommit.length - 2);

  const { log } = await Writer.open(await openOn(disk.mount(), SMALL), ID, KEPT);
  await assert.rejects(readAll(log));
  await log.damage.skip(() => {});
  assert.deepEqual(log.damage.ranges, []);

  const others = await openOn(memoryDisk(), SMALL);
  t.after(() => others.close());
  const replica = await Writer.open(others, ID, KEPT);
  for (let offset = 0; offset < at; offset++) await replica.append();
  for (const bytes of await readAll(log, at)) await replica.appendBatch(bytes);
  assert.deepEqual(await replica.log.abortedTransactions(0, at + 7), [{ producerId: SHORT, firstOffset: at + 3 }]);
  assert.equal(replica.log.lastStableOffset, at + 7);
});
