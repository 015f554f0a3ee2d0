// A key or value names its schema either in a five-byte prefix or in a record header.
import { SCHEMA_HEADERS } from '../api/index.ts';
import type { Side } from './types.ts';
import { uuidText } from './values/moments.ts';

const MAGIC_ID = 0;
const MAGIC_GUID = 1;
/** Registries allocate ids from 1 or 100,000, so a larger number is assumed not to be a schema id. */
const ID_MAX = 10_000_000;

export type Headers = readonly { readonly key: string; readonly value: Uint8Array | null }[];

/** A payload and the id or GUID of its schema. */
export interface SchemaMark {
  readonly schema: number | string;
  readonly payload: Buffer;
  /** Raw Protobuf message indexes from a header. Only the schema tells whether these bytes are indexes. */
  readonly indexes?: Buffer;
}

export function schemaHeader(headers: Headers, side: Side): Uint8Array | null | undefined {
  // A loop is cheaper than a closure, and most records have no headers. Serializers use the last match.
  for (let at = headers.length - 1; at >= 0; at--)
    if (headers[at]!.key === SCHEMA_HEADERS[side]) return headers[at]!.value;
  return undefined;
}

export function markBefore(bytes: Buffer): SchemaMark | undefined {
  if (bytes[0] !== MAGIC_ID || bytes.length < 5) return undefined;
  const id = bytes.readInt32BE(1);
  return id > 0 && id <= ID_MAX ? { schema: id, payload: bytes.subarray(5) } : undefined;
}

export function markInHeader(header: Buffer, payload: Buffer): SchemaMark | undefined {
  if (header[0] === MAGIC_ID && header.length >= 5)
    return { schema: header.readInt32BE(1), payload, indexes: header.subarray(5) };
  if (header[0] !== MAGIC_GUID || header.length < 17) return undefined;
  return { schema: uuidText(header.subarray(1, 17)), payload, indexes: header.subarray(17) };
}

/**
 * Reads the schema id as Confluent's deserializers do: from the header if there is one, otherwise any id or GUID in the
 * prefix.
 */
export function strictMark(bytes: Buffer, header: Buffer | undefined): SchemaMark | undefined {
  if (header !== undefined) return markInHeader(header, bytes);
  const mark = markInHeader(bytes, bytes);
  return mark && { schema: mark.schema, payload: mark.indexes! };
}
