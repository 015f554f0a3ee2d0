import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '../../../sim/world/random.ts';
import { silentLogger } from '../../../src/base/index.ts';
import { RemoteReads } from '../../../src/tiering/index.ts';
import { batch } from '../../log/batches.ts';
import { ID, StoredPartition } from './stored-partition.ts';
import { VirtualTime, virtualStore } from './virtual-store.ts';

const CHUNK_BYTES = 64 << 10;
const COUNT = 40;

/** A segment with one batch in each chunk, and memory for two chunks. */
async function stored() {
  const time = new VirtualTime();
  const virtual = virtualStore(time, new SeededRandom(1));
  const values = ['x'.repeat(CHUNK_BYTES)];
  const batches = Array.from({ length: COUNT }, (_, at) => batch({ baseOffset: at, values, timestamps: [1_000 + at] }));
  const partition = new StoredPartition(virtual.store, batches);
  await partition.add(COUNT);
  const reads = new RemoteReads({
    store: virtual.store,
    clock: time.clock,
    logger: silentLogger,
    chunkBytes: CHUNK_BYTES,
    settings: () => ({ memoryBytesMax: 2.5 * CHUNK_BYTES }),
  });
  return { time, virtual, segments: reads.open(ID, () => partition.head) };
}

test('searches for timestamps do not wait for the memory of finished ones', async () => {
  const { time, segments } = await stored();
  const beganMs = time.clock.monotonicMs();
  const offsets = Array.from({ length: COUNT }, (_, at) => at);
  const found = await time.run(Promise.all(offsets.map((at) => segments.offsetForTimestamp(1_000 + at, 0, COUNT))));
  assert.deepEqual(
    found.map((each) => each?.offset),
    offsets,
  );
  const tookMs = time.clock.monotonicMs() - beganMs;
  assert.ok(tookMs < 3_000, `${tookMs} ms`);
});

test('a search through a whole segment does not wait for the memory of its own chunks', async () => {
  const { time, segments } = await stored();
  const beganMs = time.clock.monotonicMs();
  assert.equal((await time.run(segments.maxTimestamp(0, COUNT - 1, 0)))?.offset, COUNT - 2);
  const tookMs = time.clock.monotonicMs() - beganMs;
  assert.ok(tookMs < 3_000, `${tookMs} ms`);
});

test('searches that wait for the same chunk share one request while memory is short', async () => {
  const { time, virtual, segments } = await stored();
  const offsets = Array.from({ length: 3 * COUNT }, (_, at) => at % COUNT);
  await time.run(Promise.all(offsets.map((at) => segments.offsetForTimestamp(1_000 + at, 0, COUNT))));
  // The manifest, the index, and each chunk.
  assert.equal(virtual.requests, 2 + COUNT);
});

test('a read gets the chunk for which it has waited together with a search', async () => {
  const { time, segments } = await stored();
  const searches = Array.from({ length: COUNT }, (_, at) => segments.offsetForTimestamp(1_000 + at, 0, COUNT));
  const request = { offset: 0, endOffset: COUNT, bytesMax: 1, atLeastOneBatch: true };
  const read = await time.run(Promise.resolve(segments.read(request, COUNT)));
  assert.equal(read.nextOffset, 1);
  read.release();
  await time.run(Promise.all(searches));
});
