import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '../../sim/world/random.ts';
import {
  buildBatch,
  ChunkCompressor,
  Compression,
  decompress,
  readRecords,
  type ScanPace,
  scanRecords,
} from '../../src/protocol/index.ts';

const BYTES_MAX = 64 << 20;

/** Pauses after every 1,000 records. */
class CountedPace implements ScanPace {
  turns = 0;
  #records = 0;
  isDue(): boolean {
    return ++this.#records % 1_000 === 0;
  }
  async turn(): Promise<void> {
    this.turns++;
    await new Promise((resolve) => setImmediate(resolve));
  }
}

/** Small records, and some that are larger than a decompressed piece. */
function manyRecords(): { key: Buffer | null; value: Buffer | null; timestamp: number }[] {
  const random = new SeededRandom(3);
  return Array.from({ length: 20_000 }, (_, at) => ({
    key: at % 7 === 0 ? null : Buffer.from(`key ${random.below(1_000)}`),
    value: at % 11 === 0 ? null : Buffer.alloc(at % 5_000 === 1 ? 300_000 : random.below(100), random.below(256)),
    timestamp: 1_000 + random.below(500),
  }));
}

for (const [name, compression] of Object.entries(Compression)) {
  test(`a scan finds the records of a large batch, in steps, compressed with ${name}`, async () => {
    const headers = [{ key: 'h', value: Buffer.from('v') }];
    const batch = buildBatch(
      manyRecords().map((record) => ({ ...record, headers })),
      { baseOffset: 5, compression },
    );
    const pace = new CountedPace();
    const found: unknown[] = [];
    await scanRecords(batch, 0, { uncompressedBytesMax: BYTES_MAX, pace }, (record) => {
      const { bytes, keyFrom, keyTo, offset, timestamp, hasValue } = record;
      found.push([offset, timestamp, keyFrom === -1 ? null : bytes.toString('latin1', keyFrom, keyTo), hasValue]);
    });
    const expected = readRecords(batch, 0, { uncompressedBytesMax: BYTES_MAX }).map((record) => [
      record.offset,
      record.timestamp,
      record.key?.toString('latin1') ?? null,
      record.value !== null,
    ]);
    assert.deepEqual(found, expected);
    assert.equal(pace.turns, 20);
  });

  test(`what is compressed piece by piece is read like any other, compressed with ${name}`, async () => {
    const random = new SeededRandom(4);
    const halfRandom = Buffer.concat([Buffer.alloc(400_000, 'abc'), random.bytes(400_000)]);
    for (const input of [halfRandom, halfRandom.subarray(0, 100)]) {
      const compressor = new ChunkCompressor(compression);
      for (let at = 0; at < input.length; at += 50_000) await compressor.add(input.subarray(at, at + 50_000));
      const output = Buffer.concat(await compressor.finish());
      assert.ok(decompress(compression, output, BYTES_MAX).equals(input));
    }
  });

  test(`a scan refuses more than its bound, and a batch with too few records, compressed with ${name}`, async () => {
    const batch = buildBatch(manyRecords(), { compression });
    const pace = new CountedPace();
    const scan = (uncompressedBytesMax: number): Promise<void> =>
      scanRecords(batch, 0, { uncompressedBytesMax, pace }, () => undefined);
    if (compression !== Compression.None) await assert.rejects(scan(600_000), { fault: 'too-large' });
    batch.writeInt32BE(20_001, 57);
    await assert.rejects(scan(BYTES_MAX), { fault: 'invalid' });
  });
}
