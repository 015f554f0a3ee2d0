// Tells from the bytes of batches, much faster than by decoding their records, whether keys and values are shown as they are stored.

/** Where a batch has its length, which counts from its end on, and its first record. */
const LENGTH_AT = 8;
const LENGTH_END = 12;
const RECORDS_AT = 61;

/** Whatever is decoded begins with a control character, with a byte that no UTF-8 begins with, or with 0xd9 to 0xdf. */
const IS_PLAIN = new Uint8Array(256).fill(1, 0x20, 0x80).fill(1, 0xc2, 0xd9).fill(1, 0xe0, 0xff);

/** By the first byte of a key or value. */
export function isPlainText(first: number | undefined): boolean {
  return first === undefined || IS_PLAIN[first] === 1;
}

/** Whether all keys and values are plain text and no header has `header` in it. The batches have no compression. */
export function hasOnlyText(batches: Buffer, header: Buffer): boolean {
  const view = new DataView(batches.buffer, batches.byteOffset, batches.length);
  let headerBytes = 0;
  try {
    for (let start = 0, end = 0; start < batches.length; start = end) {
      end = start + LENGTH_END + view.getUint32(start + LENGTH_AT);
      const bytes = plainRecords(view, start + RECORDS_AT, end);
      if (bytes < 0) return false;
      headerBytes += bytes;
    }
  } catch {
    // A damaged batch leads beyond the end. Whoever reads its records reports it.
    return false;
  }
  return headerBytes === 0 || !batches.includes(header);
}

/**
 * Returns how many bytes the headers have, or -1 if a key or value is not plain. Every search does this for every record, so the varints,
 * which are twice the length or 1 for null, are read in place.
 */
function plainRecords(view: DataView, start: number, end: number): number {
  let headerBytes = 0;
  for (let at = start; at < end;) {
    let byte = view.getUint8(at++);
    let size = byte & 0x7f;
    for (let shift = 7; byte > 0x7f; shift += 7) {
      byte = view.getUint8(at++);
      size |= (byte & 0x7f) << shift;
    }
    const next = (at + (size >>> 1)) | 0;
    // Attributes, and the differences of time and offset.
    at++;
    while (view.getInt8(at++) < 0);
    while (view.getInt8(at++) < 0);
    for (let side = 0; side < 2; side++) {
      byte = view.getUint8(at++);
      if (byte <= 1) continue;
      let length = byte & 0x7f;
      for (let shift = 7; byte > 0x7f; shift += 7) {
        byte = view.getUint8(at++);
        length |= (byte & 0x7f) << shift;
      }
      if (IS_PLAIN[view.getUint8(at)] === 0) return -1;
      at += length >>> 1;
    }
    if (at >= next) return -1;
    headerBytes += next - at - 1;
    at = next;
  }
  return headerBytes;
}
