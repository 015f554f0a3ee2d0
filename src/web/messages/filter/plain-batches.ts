// Tells from the bytes of batches, much faster than by decoding their records, whether keys and values are shown as they are stored.

/** Where a batch has its length, which counts from its end on, and its first record. */
const [LENGTH_AT, LENGTH_END, RECORDS_AT] = [8, 12, 61];

/** By its first byte: whatever is decoded begins with a control character, or with a byte that no UTF-8 begins with, or with 0xd9 to 0xdf. */
export function isPlainText(first: number | undefined): boolean {
  return (
    first === undefined ||
    (first >= 0x20 && first < 0x80) ||
    (first >= 0xc2 && first < 0xd9) ||
    (first >= 0xe0 && first < 0xff)
  );
}

/** Whether all keys and values are plain text and no header has `header` in it. The batches have no compression. */
export function hasOnlyText(batches: Buffer, header: Buffer): boolean {
  let hasHeaders = false;
  for (let start = 0, end = 0; start + RECORDS_AT <= batches.length; start = end) {
    end = start + LENGTH_END + batches.readUInt32BE(start + LENGTH_AT);
    for (let at = start + RECORDS_AT, next = 0; at < end; at = next) {
      const size = lengthAt(batches, at);
      while (batches[at++]! >= 0x80);
      next = at + size;
      // Attributes, and the differences of time and offset.
      at++;
      while (batches[at++]! >= 0x80);
      while (batches[at++]! >= 0x80);
      for (let side = 0; side < 2; side++) {
        const length = lengthAt(batches, at);
        while (batches[at++]! >= 0x80);
        if (length > 0 && !isPlainText(batches[at])) return false;
        at += length;
      }
      if (at >= next) return false;
      hasHeaders ||= at + 1 < next;
    }
  }
  return !hasHeaders || !batches.includes(header);
}

/** A varint in zigzag encoding; 0 for null. */
function lengthAt(bytes: Buffer, from: number): number {
  let byte = bytes[from]!;
  let value = byte & 0x7f;
  for (let at = from + 1, shift = 7; byte >= 0x80; at++, shift += 7) {
    byte = bytes[at]!;
    value |= (byte & 0x7f) << shift;
  }
  return (value & 1) === 0 ? value >>> 1 : 0;
}
