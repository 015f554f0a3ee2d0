import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '../../sim/world/random.ts';
import { DEFAULT_LIMITS } from '../../src/base/index.ts';
import { type AbortedRange, AbortedTransactions } from '../../src/log/state/aborted-transactions.ts';

const COUNT = 2_000;

/** Transactions of many producers that overlap, in the order of their markers. Some are open for long. */
function ranges(random: SeededRandom): AbortedRange[] {
  return Array.from({ length: COUNT }, (_, at) => {
    const lastOffset = 10 * at + random.below(10);
    const length = random.below(50) === 0 ? random.below(5_000) : random.below(100);
    const producerId = random.below(20) === 0 ? 2n ** 60n + BigInt(at) : random.below(1_000);
    return { producerId, firstOffset: Math.max(0, lastOffset - 1 - length), lastOffset };
  });
}

test('thousands of aborted transactions are found by offset, also after a restart and after old ones were deleted', () => {
  const random = new SeededRandom(3);
  const all = ranges(random);
  const packed = new AbortedTransactions(DEFAULT_LIMITS);
  for (let at = 0; at < COUNT;) {
    const some = all.slice(at, at + 1 + random.below(5));
    at += some.length;
    const oldestOpen = all.slice(at).reduce((least, { firstOffset }) => Math.min(least, firstOffset), Infinity);
    packed.push(some, oldestOpen);
  }
  const restored = new AbortedTransactions(DEFAULT_LIMITS);
  const image = packed.image();
  assert.equal(image.length, COUNT);
  restored.load(image, Number.POSITIVE_INFINITY);
  const start = 4_000;
  for (const list of [packed, restored]) list.forgetBefore(start);
  assert.deepEqual([...image].map(plain), all, 'an image does not change');
  const left = all.filter(({ lastOffset }) => lastOffset >= start);
  for (const list of [packed, restored]) assert.deepEqual([...list.image()].map(plain), left);
  assert.equal(packed.image().length, left.length);
  for (let round = 0; round < 200; round++) {
    const from = random.below(10 * COUNT);
    const to = from + random.below(300);
    const expected = left.filter(({ firstOffset, lastOffset }) => firstOffset < to && lastOffset >= from);
    for (const list of [packed, restored]) assert.deepEqual([...list.overlapping(from, to)].map(plain), expected);
  }
});

function plain({ producerId, firstOffset, lastOffset }: AbortedRange): AbortedRange {
  return { producerId, firstOffset, lastOffset };
}
