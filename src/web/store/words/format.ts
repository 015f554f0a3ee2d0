// The words of a column say which of its values have each word: positions in `Column.values`, here called texts.
//
// index   for each block its end and its checksum in four bytes each; a Bloom filter of all words, if there are
//         several blocks; and the first word of each block as in `Texts`
// lengths for each text its number of words that count for scores, up to 255; nothing if all have the same
// block   words in the order of their bytes, each with:
//           varint  8 times the number of bytes that it shares with the word before it in the block, plus its flags
//           varint  its length, unless SAME_LENGTH
//           bytes   its other bytes; with HEX, two digits in each, the first in the low bits
//           varint  twice the number of its texts, plus 1 if it has different positions in them; not with SAME_PLACE
//           varint  the size of the list of its texts, unless it has only one
//           list    a bitmap if `isBitmap`; otherwise varints: the first text, and the gaps to the others
//           bytes   its position among the words of each text, or the one that it has in all; not with SAME_PLACE

/**
 * The flags of a word, for ids, which are most of the words of a log. SAME_LENGTH: as the word before it.
 * SAME_PLACE: it is in one text, at the position that the block has named last.
 */
export const HEX = 1;
export const SAME_LENGTH = 2;
export const SAME_PLACE = 4;
export const HEX_DIGITS = Buffer.from('0123456789abcdef');

/** The position of a word that a text has several times, or behind this many others. */
export const NO_POSITION = 255;

export function isBitmap(count: number, textCount: number): boolean {
  return count > 1 && 8 * count >= textCount;
}

export function bitmapBytes(textCount: number): number {
  return (textCount + 7) >> 3;
}

/** The cells of four bytes in a filter. With 12 bits for each word, about 2 % of the missing words pass it. */
export function filterCells(wordCount: number): number {
  return Math.ceil((12 * wordCount) / 32);
}

export function filterHash(bytes: Uint8Array, from: number, to: number): number {
  let hash = 0x811c9dc5;
  for (let at = from; at < to; at++) hash = Math.imul(hash ^ bytes[at]!, 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x7feb352d);
  return hash ^ (hash >>> 15);
}

export function filterCell(hash: number, cells: number): number {
  return Math.floor((hash >>> 0) * 2 ** -32 * cells);
}

/** The four bits that a word sets in its cell. A shift takes only the lowest five bits of its count. */
export function filterBits(hash: number): number {
  const bits = Math.imul(hash, 0x846ca68b);
  return (1 << (bits >>> 27)) | (1 << (bits >>> 22)) | (1 << (bits >>> 17)) | (1 << (bits >>> 12));
}
