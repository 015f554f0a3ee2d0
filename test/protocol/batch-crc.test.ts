import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { crc32c } from '@node-rs/crc32';
import { batchCrc } from '../../src/protocol/records/batch-crc.ts';
import { codeFile, renderCode } from '../../tools/assemble-wasm.ts';
import { fc } from '../support/fast-check.ts';

const noise = createHash('shake128', { outputLength: 1_100_000 }).update('batches').digest();

function assertAsLibrary(from: number, length: number): void {
  assert.equal(
    batchCrc(noise, from, from + length) >>> 0,
    crc32c(noise.subarray(from, from + length)),
    `${length} at ${from}`,
  );
}

test('the checksum is that of the library for every small size', () => {
  for (let length = 0; length <= 600; length++) assertAsLibrary(length % 7, length);
});

test('the code that folds bytes is that of its source', async () => {
  assert.equal(readFileSync(codeFile('crc-fold'), 'utf8'), await renderCode('crc-fold'));
});

test('the checksum is that of the library for every size at which folding begins, also in a second piece', () => {
  for (const edge of [4_096, 65_536, 65_536 + 4_096])
    for (let length = edge + 70; length >= edge - 70; length--) assertAsLibrary(length % 7, length);
});

test('the checksum is that of the library for any range', async () => {
  await fc.assert(fc.property(fc.nat(1_000), fc.nat(1_050_000), assertAsLibrary));
});
