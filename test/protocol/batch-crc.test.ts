import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { crc32c } from '@node-rs/crc32';
import { batchCrc } from '../../src/protocol/records/batch-crc.ts';
import { XOR_STEP_BYTES, xorKernel } from '../../src/protocol/records/xor-kernel.ts';
import { fc } from '../fast-check.ts';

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

test('the checksum is that of the library where folding begins, and where a piece of it ends', () => {
  const restBytes = 5_321;
  for (const edge of [24 << 10, (64 << 10) + restBytes, (128 << 10) + restBytes]) {
    for (let length = edge - 70; length <= edge + 70; length++) assertAsLibrary(3, length);
  }
});

test('the checksum is that of the library for any range, whatever was checked before', () => {
  fc.assert(fc.property(fc.nat(1_000), fc.nat(1_050_000), assertAsLibrary));
});

test('the kernel takes bytes that it has just changed', () => {
  const { memory, xor } = xorKernel([0], 1_000);
  memory.fill(5, 0, 16);
  xor(16, 17, 0);
  assert.equal(memory.indexOf(0), 16 + XOR_STEP_BYTES);
});

test('a process without WebAssembly gets the same checksum', async () => {
  const source = new URL('../../src/protocol/records/batch-crc.ts', import.meta.url).href;
  const program = `const { batchCrc } = await import(${JSON.stringify(source)});
    delete globalThis.WebAssembly;
    console.log(String(batchCrc(Buffer.alloc(100000, 'abc'), 0, 100000)));`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program]);
  assert.equal(Number(stdout), crc32c(Buffer.alloc(100_000, 'abc')));
});
