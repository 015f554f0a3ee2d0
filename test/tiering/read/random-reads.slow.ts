import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SeededRandom } from '../../../sim/world/random.ts';
import { silentLogger } from '../../../src/base/index.ts';
import { LogError, memoryDisk, type Offset, type RemoteSegments } from '../../../src/log/index.ts';
import { batchHeader } from '../../../src/protocol/index.ts';
import { RemoteReads } from '../../../src/tiering/index.ts';
import { seedCount } from '../../support/seeds.ts';
import { ID, randomBatches, StoredPartition } from './stored-partition.ts';
import { VirtualTime, virtualStore } from './virtual-store.ts';

const SEEDS = seedCount(5);
const CHUNK_BYTES = 128 << 10;

/** Reads from `offset` to the end, as a client does that fetches again after nothing and after errors. */
async function readAll(
  time: VirtualTime,
  random: SeededRandom,
  segments: RemoteSegments,
  offset: Offset,
  endOffset: Offset,
): Promise<Buffer[]> {
  const found: Buffer[] = [];
  const bytesMax = Math.max(1, random.between(-100_000, 400_000));
  for (let next = offset; next < endOffset;) {
    try {
      if (random.below(2) === 0) await segments.prepare(next, bytesMax);
      const read = await segments.read({ offset: next, endOffset, bytesMax, atLeastOneBatch: true }, endOffset);
      found.push(Buffer.concat(read.buffers));
      next = read.nextOffset;
      // Some clients take their time to receive the response.
      if (random.below(20) === 0) await time.sleep(random.below(100));
      read.release();
    } catch (error) {
      if (!(error instanceof LogError)) throw error;
      await time.sleep(100);
    }
  }
  return found;
}

describe('random reads from an object store', () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    it(`return each record once, in order and with the same bytes (seed ${seed})`, async () => {
      const random = new SeededRandom(seed);
      const time = new VirtualTime();
      const virtual = virtualStore(time, random);
      const batches = randomBatches(random, 150, random.between(10_000, 300_000));
      const partition = new StoredPartition(virtual.store, batches);
      while (partition.head.endOffset <= batchHeader.lastOffset(batches.at(-1)!, 0)) {
        await partition.add(random.below(3) === 0 ? 50 : random.between(1, 10));
      }
      virtual.faults = { slow: random.below(60), refused: random.below(100), damaged: random.below(60) };
      const disk = memoryDisk();
      const cache = { folder: { disk, usedShare: async () => 0.5 }, bytesMax: () => 3 << 20 };
      const reads = new RemoteReads({
        store: virtual.store,
        clock: time.clock,
        logger: silentLogger,
        chunkBytes: CHUNK_BYTES,
        cache: random.below(2) === 0 ? cache : undefined,
        settings: () => ({ memoryBytesMax: random.between(1, 4) << 20, indexBytesMax: 20_000 }),
      });
      const segments = reads.open(ID, () => partition.head);
      const { endOffset } = partition.head;
      const reader = async (): Promise<void> => {
        await time.sleep(random.below(5_000));
        const from = random.below(3) === 0 ? 0 : random.below(endOffset);
        const found = Buffer.concat(await readAll(time, random, segments, from, endOffset));
        const expected = Buffer.concat(batches.filter((each) => batchHeader.lastOffset(each, 0) >= from));
        assert.ok(found.equals(expected), `the records from ${from} on are those that were stored`);
      };
      const replacing = async (): Promise<void> => {
        for (let times = 0; times < 3; times++) {
          await time.sleep(random.below(4_000));
          await partition.replace();
        }
      };
      await time.run(Promise.all([...Array.from({ length: 12 }, reader), replacing()]));
      assert.ok(virtual.runningMax <= 10, 'there are no more requests at the same time than allowed');
      await time.run(reads.close());
    });
  }
});
