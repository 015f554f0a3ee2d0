// Finds phrases by the positions of their words.
import { firstNumbers } from '../columns/column.ts';
import { isBitmap, NO_POSITION } from './format.ts';
import { type Found, type List, textsOf } from './lists.ts';

const ANYWHERE = 0x7fff;
export const NO_PLACE = -1;

/** Each list comes with the position of its word in the phrase. */
export function phraseIn(lists: [List, number][], textCount: number): Found {
  lists.sort(([a], [b]) => a.count - b.count);
  const [first] = lists[0]!;
  // The words of a log's template are in the same texts at the same positions, so that one stands for all.
  const startOf = ([{ positions }, at]: [List, number]): number =>
    positions.length === 1 && positions[0] !== NO_POSITION ? positions[0]! - at : Number.NaN;
  const start = startOf(lists[0]!);
  const isSame = ({ count, bytes }: List): boolean => count === first.count && Buffer.compare(bytes, first.bytes) === 0;
  const others = start >= 0 ? lists.filter((each) => startOf(each) !== start || !isSame(each[0])) : lists;
  const texts = textsOf(first, textCount);
  const starts = new Int16Array(texts.length).fill(start >= 0 ? start : ANYWHERE);
  const doubts = new Uint8Array(texts.length);
  let count = texts.length;
  for (const [list, at] of others) {
    let places: Int32Array;
    if (count === first.count && isSame(list)) places = firstNumbers(count);
    else if (isBitmap(list.count, textCount)) places = placesInBitmap(texts, count, list.bytes);
    else places = placesIn(texts, count, textsOf(list, textCount));
    count = keepAligned({ texts, starts, doubts }, count, places, list.positions, at);
  }
  const found = texts.subarray(0, count);
  return {
    texts: found,
    sure: doubts.subarray(0, count).includes(1) ? found.filter((_, at) => doubts[at] === 0) : found,
  };
}

function bitCount(bits: number): number {
  const pairs = (bits - ((bits >>> 1) & 0x55555555)) | 0;
  const fours = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}

/** Where each of the first `count` texts stands in a list, or NO_PLACE. It has no branch that depends on a text. */
function placesInBitmap(texts: Int32Array, count: number, bitmap: Uint8Array): Int32Array {
  const cells = new Int32Array((bitmap.length + 3) >> 2);
  new Uint8Array(cells.buffer).set(bitmap);
  const before = new Int32Array(cells.length);
  for (let at = 1; at < cells.length; at++) before[at] = before[at - 1]! + bitCount(cells[at - 1]!);
  const places = new Int32Array(count);
  for (let at = 0; at < count; at++) {
    const text = texts[at]!;
    const cell = cells[text >> 5]!;
    places[at] = (before[text >> 5]! + bitCount(cell & ~(-1 << text))) | (((cell >>> text) & 1) - 1);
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
