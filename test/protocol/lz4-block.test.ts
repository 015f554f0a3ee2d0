import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { SeededRandom } from '../../sim/world/random.ts';
import { Compression, compress, RecordsError, withDecompressed } from '../../src/protocol/index.ts';
import { LZ4_END_BYTES, LZ4_HEAD_BYTES } from '../../src/protocol/records/lz4.ts';
import { decodeRegularBlock } from '../../src/protocol/records/lz4-block.ts';
import { xxhash32 } from '../../src/protocol/records/xxhash32.ts';
import { codeFile, renderCode } from '../../tools/assemble-wasm.ts';

const BLOCK_BYTES = 1 << 16;
const MATCH_AT_MAX = BLOCK_BYTES - 12;

/** Literals and repetitions of all lengths and distances. */
function content(random: SeededRandom): Buffer {
  const bytes = Buffer.alloc(random.pick([40, 300, 5_000, BLOCK_BYTES]));
  for (let at = 0; at < bytes.length;) {
    const distance = Math.min(at, random.pick([0, random.between(1, 40), random.between(1, 5_000)]));
    const end = Math.min(bytes.length, at + random.between(1, random.pick([20, 70, 600])));
    for (; at < end; at++) bytes[at] = distance === 0 ? random.below(256) : bytes[at - distance]!;
  }
  return bytes;
}

/** What JavaScript makes of the block, or undefined if it cannot be decoded. */
function decodedInJavaScript(block: Buffer, room: number): Buffer | undefined {
  // A second, linked block is not given to WebAssembly. A match that reaches the first one shows in its content.
  const head = Buffer.from([4, 0x22, 0x4d, 0x18, 0x40, 0x40, 0, 1, 0, 0, 0x80, 0, 0, 0, 0, 0]);
  head[6] = xxhash32(head, 4, 6) >>> 8;
  head.writeUInt32LE(block.length, 12);
  const [first, second] = [0, 1].map((byte) => {
    head[11] = byte;
    const frame = Buffer.concat([head, block, Buffer.alloc(LZ4_END_BYTES)]);
    try {
      return withDecompressed(Compression.Lz4, frame, room + 1, (bytes) => Buffer.from(bytes.subarray(1)));
    } catch (error) {
      if (error instanceof RecordsError) return undefined;
      throw error;
    }
  });
  return first?.equals(second!) === true ? first : undefined;
}

test('the code of the LZ4 decoder is that of its source', async () => {
  assert.equal(readFileSync(codeFile('lz4-block'), 'utf8'), await renderCode('lz4-block'));
});

test('WebAssembly decodes every regular LZ4 block, and no damaged one differently from JavaScript', () => {
  const random = new SeededRandom(1);
  const counts = { accepted: 0, refused: 0 };
  for (let round = 0; round < 300; round++) {
    const bytes = content(random);
    const frame = compress(Compression.Lz4, bytes);
    if (frame.readInt32LE(LZ4_HEAD_BYTES) < 0) continue;
    const block = frame.subarray(LZ4_HEAD_BYTES + 4, -LZ4_END_BYTES);
    assert.ok(decodeRegularBlock(block, bytes.length, MATCH_AT_MAX)?.equals(bytes));
    assert.equal(decodeRegularBlock(block, bytes.length - 1, MATCH_AT_MAX), undefined);
    for (let count = 0; count < 10; count++) {
      const damaged = Buffer.from(block.subarray(0, random.pick([block.length, random.between(1, block.length)])));
      damaged[random.below(damaged.length)] = random.pick([0, 255, random.below(256)]);
      const found = decodeRegularBlock(damaged, BLOCK_BYTES, MATCH_AT_MAX);
      counts[found === undefined ? 'refused' : 'accepted']++;
      if (found !== undefined) assert.ok(decodedInJavaScript(damaged, BLOCK_BYTES)?.equals(found), `round ${round}`);
    }
  }
  assert.ok(counts.accepted > 300 && counts.refused > 300);
});

test('WebAssembly leaves a block to JavaScript if a match is too close to its end, or before its start', () => {
  const block = (distance: number, literals: number): Buffer =>
    Buffer.from([0x10, 7, distance, 0, literals << 4, ...Array<number>(literals).fill(1)]);
  assert.equal(decodeRegularBlock(block(1, 5), 100, 1)?.length, 10);
  assert.equal(decodeRegularBlock(block(1, 5), 100, 0), undefined);
  for (const bad of [block(1, 4), block(2, 5), block(0, 5)]) assert.equal(decodeRegularBlock(bad, 100, 1), undefined);
});

test('decoded bytes do not begin near the start of a page, from where some processors copy slowly', () => {
  const { byteOffset } = decodeRegularBlock(Buffer.from([0x10, 7, 1, 0, 0x50, 1, 1, 1, 1, 1]), 100, 1)!;
  assert.ok(byteOffset % 4_096 >= 512 && byteOffset % 4_096 <= 4_096 - 512, `they begin at ${byteOffset}`);
});
