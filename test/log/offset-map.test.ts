import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '../../sim/world/random.ts';
import { hashKey } from '../../src/log/compaction/key-hash.ts';
import { OffsetMap } from '../../src/log/compaction/offset-map.ts';

function putText(map: OffsetMap, key: string, offset: number): boolean {
  const bytes = Buffer.from(`<${key}>`);
  return map.put(bytes, 1, bytes.length - 1, offset);
}

function getText(map: OffsetMap, key: string): number {
  const bytes = Buffer.from(key);
  return map.get(bytes, 0, bytes.length);
}

test('an offset map has the last offset of each key, also of an empty one and of one with 100 kB', () => {
  const map = new OffsetMap(2 ** 40, 5_000, 1 << 20, new SeededRandom(1));
  const expected = new Map<string, number>();
  const random = new SeededRandom(2);
  for (let step = 0; step < 20_000; step++) {
    const key = step % 1_000 === 0 ? 'long'.repeat(25_000) : random.below(4_000) === 0 ? '' : `${random.below(4_000)}`;
    expected.set(key, 2 ** 40 + step);
    assert.ok(putText(map, key, 2 ** 40 + step));
  }
  assert.equal(map.size, expected.size);
  for (const [key, offset] of expected) assert.equal(getText(map, key), offset);
  assert.equal(getText(map, 'never put'), -1);
});

test('a full offset map rejects new keys and updates the others', () => {
  const map = new OffsetMap(0, 1e9, 100_000, new SeededRandom(1));
  let count = 0;
  while (putText(map, `${count}`, count)) count++;
  assert.equal(count, 3_750);
  assert.ok(putText(map, '7', count));
  assert.equal(getText(map, '7'), count);
  assert.equal(getText(map, `${count - 1}`), count - 1);
  assert.equal(putText(map, '7', 2 ** 32), false, 'an offset that is too far from the first');
});

test('the hash of keys is HalfSipHash-2-4', () => {
  // The first 32-bit results of the authors' reference program.
  const expected = ['a9359f5b', '27475ab8', 'fa62a603'];
  const out = new Int32Array(4);
  for (const [length, result] of expected.entries()) {
    hashKey(Buffer.from([0, 1]), 0, length, 0x03020100, 0x07060504, out);
    const bytes = Buffer.alloc(4);
    bytes.writeInt32LE(out[1]! ^ out[3]!);
    assert.equal(bytes.toString('hex'), result);
  }
});
