// Large numbers of Kafka's LongSerializer cannot be told from other keys of 8 bytes, so they are decoded as bytes, or by
// chance as text. A query that compares the key with a number says what they are.

import type { Leaf } from '../../values/index.ts';
import type { Field } from './field.ts';

/** Smaller numbers begin with a byte that no text has, and are decoded as numbers. */
const SMALL = 2n ** 56n;

export function isWholeKey({ name }: Field): boolean {
  return name === 'key';
}

/** The number in a key that was decoded as 8 bytes. */
export function longIn(leaf: Leaf): bigint | undefined {
  return leaf instanceof Uint8Array && leaf.length === 8 ? Buffer.from(leaf).readBigInt64BE() : undefined;
}

/** Tests for bytes or text that are one of these numbers. Undefined if no text is such a large number. */
export function longKeyTest(texts: readonly string[]): ((leaf: Leaf) => boolean) | undefined {
  const numbers = texts.filter((text) => /^-?[1-9]\d{16,18}$/.test(text)).map(BigInt);
  const large = new Set(numbers.filter((number) => number >= SMALL || number < -SMALL));
  if (large.size === 0) return undefined;
  return (leaf) => large.has(longIn(typeof leaf === 'string' && leaf.length <= 8 ? Buffer.from(leaf) : leaf) ?? 0n);
}
