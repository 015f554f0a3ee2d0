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
  let at = 0;
  let hasHeaders = false;
  const length = (): number => {
    let value = 0;
    for (let shift = 0; ; shift += 7) {
      const byte = batches[at++] ?? 0;
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return (value >>> 1) ^ -(value & 1);
    }
  };
  for (let start = 0, end = 0; start + RECORDS_AT <= batches.length; start = end) {
    end = start + LENGTH_END + batches.readUInt32BE(start + LENGTH_AT);
    for (at = start + RECORDS_AT; at < end; ) {
      const size = length();
      const next = at + size;
      if (size <= 0) return false;
      // Attributes, and the differences of time and offset.
      at++;
      length();
      length();
      for (let side = 0; side < 2; side++) {
        const bytes = length();
        if (bytes <= 0) continue;
        if (!isPlainText(batches[at])) return false;
        at += bytes;
      }
      hasHeaders ||= batches[at] !== 0;
      at = next;
    }
  }
  return !hasHeaders || !batches.includes(header);
}
