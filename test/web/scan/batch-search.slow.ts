import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { SeededRandom } from '../../../sim/world/random.ts';
import { buildBatch } from '../../../src/protocol/index.ts';
import { findBatch } from '../../../src/web/scan/reading/batch-search.ts';
import { readBlocking, SegmentFile } from '../../../src/web/scan/reading/segment-file.ts';
import { withFolder } from '../../support/process.ts';

const SEEDS = 8;
const BATCHES = 150;

/** Batches of one record, small and large ones in turn or mixed. With `isNested`, some records contain a batch themselves. */
function randomBatches(random: SeededRandom, isNested: boolean): Buffer[] {
  const batches: Buffer[] = [];
  let baseOffset = 1_000 + random.below(1_000);
  const isSorted = random.below(2) === 0;
  for (let count = 0; count < BATCHES; count++) {
    const isLarge = isSorted ? count > BATCHES / 2 : random.below(5) === 0;
    const value = Buffer.alloc(random.below(isLarge ? 400_000 : 300), 'abc');
    const inner = batches[random.below(count + 1)];
    if (isNested && inner !== undefined && inner.length < value.length)
      inner.copy(value, random.below(value.length - inner.length));
    batches.push(buildBatch([{ value, timestamp: random.below(1e9) }], { baseOffset }));
    baseOffset += 1 + (random.below(3) === 0 ? random.below(50) : 0);
  }
  return batches;
}

/** Kafka's .index, with about every fourth batch. */
function indexOf(batches: readonly Buffer[], baseOffset: number): Buffer {
  const entries: Buffer[] = [];
  let position = 0;
  for (const [at, batch] of batches.entries()) {
    const entry = Buffer.alloc(8);
    entry.writeInt32BE(Number(batch.readBigInt64BE(0)) - baseOffset);
    entry.writeInt32BE(position, 4);
    if (at % 4 === 3) entries.push(entry);
    position += batch.length;
  }
  return Buffer.concat(entries);
}

test('a batch is found by its header, with an index and without', async () => {
  await withFolder(async (folder) => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const random = new SeededRandom(seed);
      const hasIndex = seed % 2 === 0;
      const batches = randomBatches(random, hasIndex);
      const path = `${folder}/${seed}.log`;
      writeFileSync(path, Buffer.concat(batches));
      const [baseOffset, lastOffset] = [batches[0]!, batches.at(-1)!].map((batch) => Number(batch.readBigInt64BE(0)));
      if (hasIndex) writeFileSync(`${folder}/${seed}.index`, indexOf(batches, baseOffset!));
      const file = new SegmentFile(path, baseOffset!, lastOffset! + 1, readBlocking);
      let position = 0;
      for (const batch of batches) {
        if (random.below(4) === 0) {
          assert.equal(await findBatch(file, batch), position, `seed ${seed}`);
          const other = Buffer.from(batch);
          other.writeUInt32BE(random.bits(), 17);
          assert.equal(await findBatch(file, other), undefined);
        }
        position += batch.length;
      }
      file.close();
    }
  });
});
