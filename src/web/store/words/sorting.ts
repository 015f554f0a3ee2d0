import type { Texts } from '../columns/texts.ts';

/** Fewer texts are sorted by comparing them. */
const RADIX_MIN = 20;

/** The numbers of different texts in the order of their bytes. A radix sort, beginning with the first byte. */
export function sortedTexts(texts: Texts): Int32Array {
  const order = new Int32Array(texts.length);
  for (let at = 0; at < order.length; at++) order[at] = at;
  const moved = new Int32Array(order.length);
  const digits = new Uint16Array(order.length);
  const ends = new Int32Array(258);
  const { bytes } = texts;
  const pending = [0, order.length, 0];
  while (pending.length > 0) {
    const depth = pending.pop()!;
    const to = pending.pop()!;
    const from = pending.pop()!;
    if (to - from < RADIX_MIN) {
      insertEach(texts, order, from, to, depth);
      continue;
    }
    let least = 256;
    let most = 0;
    for (let at = from; at < to; at++) {
      const place = texts.startOf(order[at]!) + depth;
      // A text that has ended comes first.
      const digit = place < texts.endOf(order[at]!) ? bytes[place]! + 1 : 0;
      digits[at] = digit;
      ends[digit]!++;
      least = Math.min(least, digit);
      most = Math.max(most, digit);
    }
    for (let digit = least, start = from; digit <= most; digit++) {
      const count = ends[digit]!;
      if (count > 1) pending.push(start, start + count, depth + 1);
      ends[digit] = start;
      start += count;
    }
    for (let at = from; at < to; at++) moved[ends[digits[at]!]!++] = order[at]!;
    for (let at = from; at < to; at++) order[at] = moved[at]!;
    for (let digit = least; digit <= most; digit++) ends[digit] = 0;
  }
  return order;
}

function insertEach(texts: Texts, order: Int32Array, from: number, to: number, depth: number): void {
  const { bytes } = texts;
  for (let next = from + 1; next < to; next++) {
    const own = order[next]!;
    const start = texts.startOf(own) + depth;
    const end = texts.endOf(own);
    let at = next;
    for (; at > from; at--) {
      const other = order[at - 1]!;
      if (compareBytes(bytes, texts.startOf(other) + depth, texts.endOf(other), bytes, start, end) < 0) break;
      order[at] = other;
    }
    order[at] = own;
  }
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
