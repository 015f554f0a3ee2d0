// The words of a column say which of its values have each word: positions in `Column.values`, here called texts.
//
// index   for each block its end and its checksum in four bytes each, and then its first word as in `Texts`
// block   words in the order of their bytes, each with:
//           varint  the number of bytes that it shares with the word before it in the block
//           varint  the number of its other bytes, and these
//           varint  twice the number of its texts, plus 1 if it has different positions in them
//           varint  the size of the list of its texts, unless it has only one
//           list    a bitmap if `isBitmap`; otherwise varints: the first text, and the gaps to the others
//           bytes   its position among the words of each text, or the one that it has in all

/** The position of a word that a text has several times, or behind this many others. */
export const NO_POSITION = 255;

export function isBitmap(count: number, textCount: number): boolean {
  return count > 1 && 8 * count >= textCount;
}

export function bitmapBytes(textCount: number): number {
  return (textCount + 7) >> 3;
}
