/** A bitmap of texts, or of any small numbers. Only its maker changes it. */
export type TextSet = Int32Array;

/** The empty set of any column. Most parts lack a rare term, and need no bitmap for it. */
export const NO_TEXTS: TextSet = new Int32Array(0);

export function newTextSet(textCount: number): TextSet {
  return new Int32Array((textCount + 31) >> 5);
}

export function textSetOf(texts: Int32Array, textCount: number): TextSet {
  if (texts.length === 0) return NO_TEXTS;
  const set = newTextSet(textCount);
  for (let at = 0; at < texts.length; at++) set[texts[at]! >> 5]! |= 1 << texts[at]!;
  return set;
}

export function allTexts(textCount: number): TextSet {
  const set = newTextSet(textCount).fill(-1);
  if (textCount % 32 !== 0) set[set.length - 1] = ~(-1 << textCount);
  return set;
}

export function eitherSet(a: TextSet, b: TextSet): TextSet {
  if (a === NO_TEXTS || b === NO_TEXTS || a === b) return a === NO_TEXTS ? b : a;
  const set = new Int32Array(a.length);
  for (let at = 0; at < set.length; at++) set[at] = a[at]! | b[at]!;
  return set;
}

/** Returns NO_TEXTS for an empty result. */
export function bothSets(a: TextSet, b: TextSet): TextSet {
  return b === NO_TEXTS ? b : masked(a, b, 0);
}

/** Returns NO_TEXTS for an empty result. */
export function setWithout(a: TextSet, b: TextSet): TextSet {
  return b === NO_TEXTS ? a : a === b ? NO_TEXTS : masked(a, b, -1);
}

function masked(a: TextSet, b: TextSet, inversion: number): TextSet {
  const set = new Int32Array(a.length);
  let any = 0;
  for (let at = 0; at < set.length; at++) any |= set[at] = a[at]! & (b[at]! ^ inversion);
  return any === 0 ? NO_TEXTS : set;
}

export function bitCount(bits: number): number {
  const pairs = (bits - ((bits >>> 1) & 0x55555555)) | 0;
  const fours = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}

export function sizeOfSet(set: TextSet): number {
  let size = 0;
  for (let at = 0; at < set.length; at++) size += bitCount(set[at]!);
  return size;
}

/** The members in ascending order. */
export function textsInSet(set: TextSet, size = sizeOfSet(set)): Int32Array {
  const texts = new Int32Array(size);
  for (let at = 0, count = 0; count < size; at++)
    for (let bits = set[at]!; bits !== 0; bits &= bits - 1) texts[count++] = 32 * at + 31 - Math.clz32(bits & -bits);
  return texts;
}
