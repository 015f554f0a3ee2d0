import type { SchemaSource } from '../api/index.ts';
import { ByteReader } from './byte-reader.ts';
import { parseJson } from './json.ts';
import { isNumberFormat, readNumber, recognizeInteger } from './kafka-numbers.ts';
import { uuidText } from './moments.ts';
import { decodeAll, recognize } from './plain.ts';
import { readIndexes, type SchemaCodec } from './schema-codec.ts';
import { SchemaCodecs } from './schema-codecs.ts';
import type { Decoded, Format } from './types.ts';

const NULL: Decoded = { format: 'null', schemaId: null, value: null };
const EMPTY: Decoded = { format: 'empty', schemaId: null, value: '' };

/** Headers in which newer serializers put what others write before the payload. */
const KEY_HEADER = '__key_schema_id';
const VALUE_HEADER = '__value_schema_id';
const MAGIC_ID = 0;
const MAGIC_GUID = 1;
/** Registries count from 1 or 100,000 on: larger numbers are the bytes of something else. */
const ID_MAX = 10_000_000;

interface RecordLike {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[];
}

/** Where a payload begins, and what names its schema. */
interface SchemaMark {
  readonly schema: number | string;
  readonly payload: Buffer;
  /** Of a Protobuf message, as bytes: only its schema tells whether there are any. */
  readonly indexes?: Buffer;
}

/** Turns the bytes of keys and values into JavaScript values. */
export class Decoder {
  readonly #codecs: SchemaCodecs;
  readonly #needsRegistry: boolean;
  /** Called for each key or value that names a schema, with the `schemaFingerprint` of what it was decoded with. */
  onSchema: ((key: number | string, fingerprint: string) => void) | undefined;

  /** `needsRegistry`: for queries, which would silently miss the values that cannot be decoded while it does not answer. */
  constructor(schemas: SchemaSource, { needsRegistry = false } = {}) {
    this.#needsRegistry = needsRegistry;
    this.#codecs = new SchemaCodecs(schemas);
  }

  /** Each schema is looked up again at its next use. */
  expireSchemas(): void {
    this.#codecs.expire();
  }

  /** Unlike a value, a key of 4 or 8 bytes that is nothing else is taken for an integer. */
  key(record: RecordLike, format?: Format): Decoded | Promise<Decoded> {
    const { key } = record;
    const decoded = this.decode(key, format, headerOf(record, KEY_HEADER));
    if (format !== undefined || (key?.length !== 4 && key?.length !== 8)) return decoded;
    const orInteger = (found: Decoded): Decoded =>
      found.format === 'binary' ? (recognizeInteger(asBuffer(key)) ?? found) : found;
    if (!(decoded instanceof Promise)) return orInteger(decoded);
    const decoding = decoded.then(orInteger);
    decoding.catch(() => {});
    return decoding;
  }

  value(record: RecordLike, format?: Format): Decoded | Promise<Decoded> {
    return this.decode(record.value, format, headerOf(record, VALUE_HEADER));
  }

  /**
   * Recognizes the format, unless the caller names one. Answers at once, or with a promise while a schema is read for the first time.
   * Undecodable values are binary, with a reason; only `needsRegistry` makes it reject.
   * `schemaHeader` is the header that names the schema, if there is one.
   */
  decode(bytes: Uint8Array | null, format?: Format, schemaHeader?: Uint8Array | null): Decoded | Promise<Decoded> {
    if (bytes === null) return NULL;
    if (bytes.length === 0) return EMPTY;
    const buffer = asBuffer(bytes);
    switch (format) {
      case undefined:
      case 'avro':
      case 'protobuf':
      case 'json-schema':
        break;
      case 'text':
        return { format, schemaId: null, value: buffer.toString('utf8') };
      case 'json':
        return decodeJson(buffer);
      case 'cbor':
      case 'msgpack': {
        const value = decodeAll(format, buffer);
        return value instanceof Error
          ? binary(buffer, `this is no ${format}: ${value.message}`)
          : { format, schemaId: null, value };
      }
      default:
        return isNumberFormat(format) ? readNumber(format, buffer) : binary(buffer);
    }
    const mark = (schemaHeader && markInHeader(asBuffer(schemaHeader), buffer)) || markBefore(buffer);
    if (mark === undefined)
      return format === undefined ? (recognize(buffer) ?? binary(buffer)) : binary(buffer, 'it names no schema');
    const codec = this.#codecs.find(mark.schema);
    const decode = (found: Awaited<typeof codec>): Decoded => {
      if (this.#needsRegistry && 'isUnavailable' in found) throw new Error(found.reason);
      this.onSchema?.(mark.schema, found.fingerprint);
      return 'reason' in found
        ? { ...(recognize(buffer) ?? binary(buffer, found.reason)) }
        : decodeBySchema(found, mark, buffer);
    };
    if (!(codec instanceof Promise || 'isUnavailable' in codec)) return decode(codec);
    const decoding = Promise.resolve(codec).then(decode);
    // Callers wait for the key before the value, and both can fail.
    decoding.catch(() => {});
    return decoding;
  }
}

function headerOf({ headers }: RecordLike, name: string): Uint8Array | null | undefined {
  // Most records have none; a loop costs less than a closure.
  for (const header of headers) if (header.key === name) return header.value;
  return undefined;
}

function markBefore(bytes: Buffer): SchemaMark | undefined {
  if (bytes[0] !== MAGIC_ID || bytes.length < 5) return undefined;
  const id = bytes.readInt32BE(1);
  return id > 0 && id <= ID_MAX ? { schema: id, payload: bytes.subarray(5) } : undefined;
}

function markInHeader(header: Buffer, payload: Buffer): SchemaMark | undefined {
  if (header[0] === MAGIC_ID && header.length >= 5)
    return { schema: header.readInt32BE(1), payload, indexes: header.subarray(5) };
  if (header[0] !== MAGIC_GUID || header.length < 17) return undefined;
  return { schema: uuidText(header.subarray(1, 17)), payload, indexes: header.subarray(17) };
}

function decodeBySchema(codec: SchemaCodec, { payload, indexes }: SchemaMark, bytes: Buffer): Decoded {
  try {
    const chosen =
      codec.format === 'protobuf' && indexes !== undefined ? readIndexes(new ByteReader(indexes)) : undefined;
    return { format: codec.format, schemaId: codec.id, ...codec.decode(payload, chosen) };
  } catch (error) {
    return { ...binary(bytes, `it does not fit schema ${codec.id}: ${(error as Error).message}`), schemaId: codec.id };
  }
}

function decodeJson(bytes: Buffer): Decoded {
  try {
    const source = bytes.toString('utf8');
    return { format: 'json', schemaId: null, value: parseJson(source), source };
  } catch (error) {
    return binary(bytes, `this is no JSON: ${(error as Error).message}`);
  }
}

function binary(bytes: Uint8Array, reason?: string): Decoded {
  return { format: 'binary', schemaId: null, value: bytes, ...(reason === undefined ? {} : { reason }) };
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
