import { batchHeader, RecordsError, VarintCursor } from '../../../protocol/index.ts';

/** Suffix of the headers that name a key's or value's schema; such a payload has no schema id prefix. */
const SCHEMA_HEADER = '_schema_id';

/**
 * Whether all keys and values in these uncompressed batches are text or JSON, so that their words appear in their
 * bytes. Avro and Protobuf keep enum names in the schema, and numbers in binary. Anything unexpected counts as not
 * plain.
 */
export function arePlain(batches: Buffer): boolean {
  if (batches.includes(SCHEMA_HEADER)) return false;
  const cursor = new VarintCursor(batches, 0, batches.length);
  try {
    while (cursor.position < batches.length) {
      if (batches.length - cursor.position < batchHeader.HEADER_BYTES) return false;
      const count = batchHeader.recordsCount(batches, cursor.position);
      cursor.position += batchHeader.HEADER_BYTES;
      for (let index = 0; index < count; index++) if (!isNextRecordPlain(cursor)) return false;
    }
  } catch (error) {
    if (error instanceof RecordsError) return false;
    throw error;
  }
  return cursor.position === batches.length;
}

/** Text and JSON begin with a printable character or whitespace. A zero byte is the prefix of a schema id. */
export function isPlain(bytes: Buffer | null, from = 0, to = bytes?.length ?? 0): boolean {
  if (bytes === null || from >= to) return true;
  const first = bytes[from]!;
  return (first >= 0x20 && first < 0x7f) || first === 0x0a || first === 0x0d || first === 0x09;
}

function isNextRecordPlain(cursor: VarintCursor): boolean {
  const length = cursor.varint();
  const end = cursor.position + length;
  if (length < 0 || end > cursor.end) return false;
  // Attributes, timestamp and offset.
  cursor.position++;
  cursor.varlong();
  cursor.varint();
  const isPlainRecord = isNextFieldPlain(cursor) && isNextFieldPlain(cursor);
  cursor.position = end;
  return isPlainRecord;
}

function isNextFieldPlain(cursor: VarintCursor): boolean {
  const length = cursor.varint();
  if (length < 0) return true;
  const from = cursor.position;
  cursor.position += length;
  return cursor.position <= cursor.end && isPlain(cursor.bytes, from, cursor.position);
}
