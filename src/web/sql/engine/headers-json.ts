import { isUtf8 } from 'node:buffer';
import { VarintCursor } from '../../../protocol/index.ts';

/**
 * Converts a record's headers, at [from, to) of `bytes`, to a JSON object of strings. Values that are not UTF-8 are in
 * Base64. A repeated name gets a JSON array of its values.
 */
export function headersJson(bytes: Buffer, from: number, to: number): string {
  const reader = new VarintCursor(bytes, from, to);
  const count = reader.varint();
  if (count <= 0) return '{}';
  const read = (): string | null => {
    const length = reader.varint();
    if (length < 0) return null;
    const start = reader.position;
    reader.position += length;
    const view = Buffer.from(bytes.buffer, bytes.byteOffset + start, Math.min(length, to - start));
    return view.toString(isUtf8(view) ? 'utf8' : 'base64');
  };
  const values = new Map<string, (string | null)[]>();
  for (let index = 0; index < count && reader.position < to; index++) {
    const name = read() ?? '';
    const value = read();
    const others = values.get(name);
    if (others === undefined) values.set(name, [value]);
    else others.push(value);
  }
  const entries = [...values].map(([name, [first, ...more]]) => {
    const value = more.length === 0 ? first : JSON.stringify([first, ...more]);
    return `${JSON.stringify(name)}:${JSON.stringify(value)}`;
  });
  return `{${entries.join(',')}}`;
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

function readView(reader: VarintCursor, to: number): Uint8Array | undefined {
  const length = reader.varint();
  if (length < 0) return undefined;
  const start = reader.position;
  reader.position += length;
  return reader.bytes.subarray(start, Math.min(reader.position, to));
}
