// Finds phrases by the positions of their words.
import { firstNumbers } from '../columns/column.ts';
import { isBitmap, NO_POSITION } from './format.ts';
import { type Found, type List, textsOf } from './lists.ts';

const ANYWHERE = 0x7fff;
export const NO_PLACE = -1;
/** The number of bits that are set in each byte. */
const BITS = new Uint8Array(256).map((_, byte) => byte.toString(2).replaceAll('0', '').length);

/** Each list comes with the position of its word in the phrase. */
export function phraseIn(lists: [List, number][], textCount: number): Found {
  lists.sort(([a], [b]) => a.count - b.count);
  const [first] = lists[0]!;
  const texts = textsOf(first, textCount);
  const starts = new Int16Array(texts.length).fill(ANYWHERE);
  const doubts = new Uint8Array(texts.length);
  let count = texts.length;
  for (const [list, at] of lists) {
    // The words of a log's templates are in the same texts, and their lists need not be decoded again.
    const isSame = count === first.count && list.count === count && Buffer.compare(list.bytes, first.bytes) === 0;
    let places = firstNumbers(count);
    if (!isSame && isBitmap(list.count, textCount)) places = placesInBitmap(texts, count, list.bytes);
    else if (!isSame) places = placesIn(texts, count, textsOf(list, textCount));
    count = keepAligned({ texts, starts, doubts }, count, places, list.positions, at);
  }
  const found = texts.subarray(0, count);
  return {
    texts: found,
    sure: doubts.subarray(0, count).includes(1) ? found.filter((_, at) => doubts[at] === 0) : found,
  };
}

function hasBit(bitmap: Uint8Array, at: number): boolean {
  return (bitmap[at >> 3]! & (1 << (at & 7))) !== 0;
}

/** Where each of the first `count` texts stands in a list, or NO_PLACE. */
function placesInBitmap(texts: Int32Array, count: number, bitmap: Uint8Array): Int32Array {
  const places = new Int32Array(count);
  for (let at = 0, byte = 0, before = 0; at < count; at++) {
    const text = texts[at]!;
    for (; byte < text >> 3; byte++) before += BITS[bitmap[byte]!]!;
    places[at] = hasBit(bitmap, text) ? before + BITS[bitmap[byte]! & ((1 << (text & 7)) - 1)]! : NO_PLACE;
  }
  return places;
}

export function placesIn(texts: Int32Array, count: number, own: Int32Array): Int32Array {
  const places = new Int32Array(count);
  for (let at = 0, place = 0; at < count; at++) {
    while (place < own.length - 1 && own[place]! < texts[at]!) place++;
    places[at] = own[place] === texts[at] ? place : NO_PLACE;
  }
  return places;
}

/** The texts that can have a phrase, where it begins in each, and whether one of its words has no position there. */
interface Phrases {
  readonly texts: Int32Array;
  readonly starts: Int16Array;
  readonly doubts: Uint8Array;
}

/** Keeps those of the first `count` texts that have one more word, at `distance` from the phrase's beginning. Returns their number. */
function keepAligned(
  { texts, starts, doubts }: Phrases,
  count: number,
  places: Int32Array,
  positions: Uint8Array,
  distance: number,
): number {
  let kept = 0;
  for (let at = 0; at < count; at++) {
    if (places[at] === NO_PLACE) continue;
    const position = positions[positions.length === 1 ? 0 : places[at]!]!;
    const start = position === NO_POSITION ? starts[at]! : position - distance;
    if (start < 0 || (starts[at] !== ANYWHERE && starts[at] !== start)) continue;
    texts[kept] = texts[at]!;
    doubts[kept] = doubts[at]! | Number(position === NO_POSITION);
    starts[kept++] = start;
  }
  return kept;
}
