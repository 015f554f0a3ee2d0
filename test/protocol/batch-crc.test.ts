import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { crc32c } from '@node-rs/crc32';
import { batchCrc } from '../../src/protocol/records/batch-crc.ts';
import { fc } from '../support/fast-check.ts';

const noise = createHash('shake128', { outputLength: 1_100_000 }).update('batches').digest();

function assertAsLibrary(from: number, length: number): void {
  assert.equal(
    batchCrc(noise, from, from + length),
    crc32c(noise.subarray(from, from + length)),
    `${length} at ${from}`,
  );
}

test('the checksum is that of the library for every small size', () => {
  for (let length = 0; length <= 600; length++) assertAsLibrary(length % 7, length);
});

test('the checksum is that of the library for any range', async () => {
  await fc.assert(fc.property(fc.nat(1_000), fc.nat(1_050_000), assertAsLibrary));
});
