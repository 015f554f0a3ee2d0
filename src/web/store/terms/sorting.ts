import { firstNumbers } from '../columns/column.ts';
import type { Texts } from '../columns/texts.ts';

/** Fewer texts are sorted by comparing them. */
const RADIX_MIN = 20;

/**
 * The numbers of different texts without a zero byte, in the order of their bytes. A radix sort, beginning with the first
 * byte. Four bytes of each text move with its number, because the texts are scattered in memory.
 */
export function sortedTexts(texts: Texts): Int32Array {
  const { length } = texts;
  const lists = { order: firstNumbers(length).slice(), keys: new Int32Array(length) };
  const spare = { order: new Int32Array(length), keys: new Int32Array(length) };
  const ends = new Int32Array(256);
  const pending = [0, length, 0];
  while (pending.length > 0) {
    const depth = pending.pop()!;
    const to = pending.pop()!;
    const from = pending.pop()!;
    if (depth % 4 === 0) readKeys(texts, lists, from, to, depth);
    if (to - from < RADIX_MIN) insertEach(texts, lists, from, to);
    else splitByByte(lists, spare, ends, from, to, depth, pending);
  }
  return lists.order;
}

interface Lists {
  readonly order: Int32Array;
  /** For each of `order`, four bytes of its text. The first is the highest, and those behind the end are 0. */
  readonly keys: Int32Array;
}

function readKeys(texts: Texts, { order, keys }: Lists, from: number, to: number, depth: number): void {
  const { bytes, view } = texts;
  for (let at = from; at < to; at++) {
    const start = texts.startOf(order[at]!) + depth;
    const end = texts.endOf(order[at]!);
    let key = 0;
    if (start + 4 <= end) key = view.getInt32(start);
    else for (let next = start; next < end; next++) key |= bytes[next]! << (24 - 8 * (next - start));
    keys[at] = key;
  }
}

/** Adds the ranges that need more sorting to `pending`. `ends` is all 0 before and afterwards. */
function splitByByte(
  { order, keys }: Lists,
  spare: Lists,
  ends: Int32Array,
  from: number,
  to: number,
  depth: number,
  pending: number[],
): void {
  const shift = 24 - 8 * (depth % 4);
  let least = 255;
  let most = 0;
  for (let at = from; at < to; at++) {
    const byte = (keys[at]! >> shift) & 255;
    ends[byte]!++;
    least = Math.min(least, byte);
    most = Math.max(most, byte);
  }
  for (let byte = least, start = from; byte <= most; byte++) {
    const count = ends[byte]!;
    if (count > 1) pending.push(start, start + count, depth + 1);
    ends[byte] = start;
    start += count;
  }
  for (let at = from; at < to; at++) {
    const place = ends[(keys[at]! >> shift) & 255]!++;
    spare.order[place] = order[at]!;
    spare.keys[place] = keys[at]!;
  }
  for (let at = from; at < to; at++) {
    order[at] = spare.order[at]!;
    keys[at] = spare.keys[at]!;
  }
  for (let byte = least; byte <= most; byte++) ends[byte] = 0;
}

function insertEach(texts: Texts, { order, keys }: Lists, from: number, to: number): void {
  for (let next = from + 1; next < to; next++) {
    const own = order[next]!;
    const key = keys[next]!;
    let at = next;
    for (; at > from; at--) {
      const other = keys[at - 1]!;
      if (other === key ? isBefore(texts, order[at - 1]!, own) : other >>> 0 < key >>> 0) break;
      order[at] = order[at - 1]!;
      keys[at] = other;
    }
    order[at] = own;
    keys[at] = key;
  }
}

function isBefore(texts: Texts, a: number, b: number): boolean {
  const { bytes } = texts;
  return compareBytes(bytes, texts.startOf(a), texts.endOf(a), bytes, texts.startOf(b), texts.endOf(b)) < 0;
}

/** For short texts, this is several times faster than `Buffer.compare`. */
export function compareBytes(
  a: Uint8Array,
  aFrom: number,
  aTo: number,
  b: Uint8Array,
  bFrom: number,
  bTo: number,
): number {
  const length = Math.min(aTo - aFrom, bTo - bFrom);
  for (let at = 0; at < length; at++) if (a[aFrom + at] !== b[bFrom + at]) return a[aFrom + at]! - b[bFrom + at]!;
  return aTo - aFrom - (bTo - bFrom);
}
