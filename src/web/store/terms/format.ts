// The inverted index of a column of strings. A *text* is an index into `Column.values`, so into the dictionary if the
// column has one. A *term* is a word as the analyzer produces it. Its *postings* are the texts that have it, with its
// positions among the words of each.
//
// index   for each block its end, its checksum and its alphabet in four bytes each; a Bloom filter of all terms, if
//         there are several blocks; and the first term of each block as in `Texts`
// lengths for each text its number of words that count for scores, in one or four bytes; nothing if all are equal
// block   terms in the order of their bytes, each with:
//           varint  8 times the number of bytes that it shares with the previous term of the block, plus its flags
//           varint  its length, unless SAME_LENGTH
//           bytes   its other bytes; with HEX, two digits in each, the first in the low bits
//           varint  4 times the number of its texts, plus HAS_POSITIONS and HAS_OVERFLOW; not with SAME_PLACE
//           varint  the size of the next entry, unless there is only one text
//           texts   a bitmap if `isBitmap`; otherwise varints: the first text, and the gaps to the others
//           bytes   with HAS_POSITIONS its position in each text, otherwise one for all; not with SAME_PLACE
//           varint  with HAS_OVERFLOW: the size of the next entry
//           varints for each text whose position is OVERFLOW: the number of positions, the first, and the gaps

/**
 * The flags of a term, which shorten ids, the majority of a log's terms. SAME_LENGTH: as the previous term.
 * SAME_PLACE: it is in one text, at the single position that the block has stored last.
 */
export const HEX = 1;
export const SAME_LENGTH = 2;
export const SAME_PLACE = 4;
export const HEX_DIGITS = Buffer.from('0123456789abcdef');

/** The flags of postings. */
export const HAS_POSITIONS = 1;
export const HAS_OVERFLOW = 2;

/** Replaces the position of a term that a text has several times, or behind at least this many words. */
export const OVERFLOW = 255;

export const BLOCK_ENTRY_BYTES = 12;
/** Beside the alphabet of a block that is compressed with zstd. Its checksum is that of the stored bytes. */
export const IS_COMPRESSED = 1 << 29;
/** Blocks of words have most of the letters. Those of ids and numbers have an alphabet of at most this many bits. */
export const ID_LETTERS_MAX = 14;

/**
 * By byte: its bit in an *alphabet*, the set of the bytes in some terms. Each small letter has a bit, the digits share
 * one, and so do the rest of ASCII and the bytes beyond it. Most blocks of a log have only ids and numbers, which few patterns can match.
 */
export const ALPHABET_BITS = new Int32Array(256).map(
  (_, byte) => 1 << (byte >= 97 && byte <= 122 ? byte - 97 : byte >= 48 && byte <= 57 ? 26 : byte < 128 ? 27 : 28),
);

export function isBitmap(count: number, textCount: number): boolean {
  return count > 1 && 8 * count >= textCount;
}

export function bitmapBytes(textCount: number): number {
  return (textCount + 7) >> 3;
}

/** The cells of four bytes in a filter. With 12 bits for each term, about 2 % of the missing terms pass it. */
export function filterCells(termCount: number): number {
  return Math.ceil((12 * termCount) / 32);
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

/** The four bits that a term sets in its cell. A shift takes only the lowest five bits of its count. */
export function filterBits(hash: number): number {
  const bits = Math.imul(hash, 0x846ca68b);
  return (1 << (bits >>> 27)) | (1 << (bits >>> 22)) | (1 << (bits >>> 17)) | (1 << (bits >>> 12));
}
