import { batchHeader } from '../../../protocol/index.ts';

/** Headers in which serializers name the schema of a key or value, which then has no mark of its own. */
const SCHEMA_HEADER = '_schema_id';

/**
 * Whether keys and values are text or JSON, so that the words in them are in their bytes. Avro and Protobuf have names of constants in the
 * schema, and numbers in binary form. Uncompressed batches, one after the other; anything unexpected counts as not plain.
 */
export function arePlain(batches: Buffer): boolean {
  if (batches.includes(SCHEMA_HEADER)) return false;
  const reader = new FrameReader(batches);
  while (reader.at < batches.length) {
    if (batches.length - reader.at < batchHeader.HEADER_BYTES) return false;
    const count = batchHeader.recordsCount(batches, reader.at);
    reader.at += batchHeader.HEADER_BYTES;
    for (let index = 0; index < count; index++) if (!reader.isNextPlain()) return false;
  }
  return reader.at === batches.length;
}

/** Text and JSON begin with a character that is printed, or with space. A lone zero is the mark before the id of a schema. */
export function isPlain(bytes: Buffer | null, from = 0, to = bytes?.length ?? 0): boolean {
  if (bytes === null || from >= to) return true;
  const first = bytes[from]!;
  return (first >= 0x20 && first < 0x7f) || first === 0x0a || first === 0x0d || first === 0x09;
}

class FrameReader {
  at = 0;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  isNextPlain(): boolean {
    const length = this.#varint();
    const end = this.at + length;
    if (length < 0 || end > this.#bytes.length) return false;
    this.at++;
    this.#skipVarint();
    this.#skipVarint();
    const isPlainRecord = this.#isNextFieldPlain() && this.#isNextFieldPlain();
    this.at = end;
    return isPlainRecord;
  }

  #isNextFieldPlain(): boolean {
    const length = this.#varint();
    if (length < 0) return true;
    const from = this.at;
    this.at += length;
    return this.at <= this.#bytes.length && isPlain(this.#bytes, from, this.at);
  }

  #skipVarint(): void {
    while (this.#bytes[this.at++]! >= 0x80);
  }

  /** Lengths have at most 32 bits. */
  #varint(): number {
    let value = 0;
    let shift = 0;
    let byte: number;
    do {
      byte = this.#bytes[this.at++]!;
      value |= (byte & 0x7f) << shift;
      shift += 7;
    } while (byte >= 0x80 && shift < 35);
    return (value >>> 1) ^ -(value & 1);
  }
}
