import { type KafkaRecord, VarintCursor } from '../../../protocol/index.ts';

/** The headers at [from, to) of `bytes`. Their values are views of these. */
export function headersAt(bytes: Buffer, from: number, to: number): KafkaRecord['headers'] {
  const reader = new VarintCursor(bytes, from, to);
  const headers: KafkaRecord['headers'][number][] = [];
  for (let count = reader.varint(); count > 0 && reader.position < to; count--)
    headers.push({ key: readView(reader, to)?.toString() ?? '', value: readView(reader, to) ?? null });
  return headers;
}

const SCHEMA_HEADERS = ['__key_schema_id', '__value_schema_id'];
const NO_HEADERS: readonly SchemaHeader[] = [];

export interface SchemaHeader {
  readonly key: string;
  readonly value: Uint8Array;
}

/**
 * Returns the headers in which newer serializers name schemas. They are copied, since the caller overwrites the bytes.
 */
export function schemaHeaders(bytes: Buffer, from: number, to: number): readonly SchemaHeader[] {
  const reader = new VarintCursor(bytes, from, to);
  const count = reader.varint();
  let found = NO_HEADERS;
  for (let index = 0; index < count && reader.position < to; index++) {
    const [name, value] = [readView(reader, to), readView(reader, to)];
    const key = name?.[0] === 0x5f ? Buffer.from(name).toString() : '';
    if (value !== undefined && SCHEMA_HEADERS.includes(key)) found = [...found, { key, value: Uint8Array.from(value) }];
  }
  return found;
}

function readView(reader: VarintCursor, to: number): Buffer | undefined {
  const length = reader.varint();
  if (length < 0) return undefined;
  const start = reader.position;
  reader.position += length;
  return reader.bytes.subarray(start, Math.min(reader.position, to)) as Buffer;
}
