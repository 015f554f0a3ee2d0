import type { SchemaSource } from '../schemas/index.ts';
import { ByTopic } from './by-topic.ts';
import { ConnectValues } from './connect/connect-values.ts';
import type { KeepsField } from './connect/reading.ts';
import { readJson, type SchemaCodec } from './schema-codec.ts';
import { SchemaCodecs } from './schema-codecs.ts';
import { type Headers, markBefore, markInHeader, type SchemaMark, schemaHeader } from './schema-mark.ts';
import { isNumberFormat, readNumber, recognizeInteger } from './schemaless/kafka-numbers.ts';
import { decodeAll, recognize } from './schemaless/plain.ts';
import type { Decoded, Format, Side } from './types.ts';

const NULL: Decoded = { format: 'null', schemaId: null, value: null };
const EMPTY: Decoded = { format: 'empty', schemaId: null, value: '' };

export interface RecordLike {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: Headers;
}

interface DecoderOptions {
  /** Fail while the registry is unavailable. Queries set it, since they would otherwise silently miss values. */
  readonly needsRegistry?: boolean;
  readonly topic?: string;
  /** For the format `connect`. If it keeps `payload`, JSON is not unwrapped at all. */
  readonly keeps?: KeepsField;
}

/** Turns the bytes of keys and values into JavaScript values. */
export class Decoder {
  readonly #codecs: SchemaCodecs;
  readonly #connect: ConnectValues;
  readonly #needsRegistry: boolean;
  readonly #byTopic: ByTopic<Decoder>;
  /** Called for each key or value that names a schema, with the `schemaFingerprint` of the schema that decoded it. */
  onSchema: ((key: number | string, fingerprint: string) => void) | undefined;

  constructor(schemas: SchemaSource, { needsRegistry = false, topic, keeps }: DecoderOptions = {}) {
    this.#connect = new ConnectValues(keeps);
    this.#needsRegistry = needsRegistry;
    this.#codecs = new SchemaCodecs(schemas, topic);
    this.#byTopic = new ByTopic((each) => {
      const decoder = new Decoder(schemas, { needsRegistry, topic: each });
      decoder.onSchema = (key, fingerprint) => this.onSchema?.(key, fingerprint);
      return decoder;
    });
  }

  /** Returns the decoder for a topic, whose subjects determine the context of schema ids. */
  forTopic(topic: string): Decoder {
    return this.#byTopic.get(topic);
  }

  /** Each schema is looked up again at its next use. */
  expireSchemas(): void {
    this.#codecs.expire();
    for (const decoder of this.#byTopic.values()) decoder.expireSchemas();
  }

  /** Decodes a key. Unlike a value, an otherwise unrecognized key of 4 or 8 bytes is read as an integer. */
  key(record: RecordLike, format?: Format): Decoded | Promise<Decoded> {
    const { key } = record;
    const decoded = this.decode(key, format, schemaHeader(record.headers, 'key'));
    if ((format !== undefined && format !== 'connect') || (key?.length !== 4 && key?.length !== 8)) return decoded;
    const orInteger = (found: Decoded): Decoded =>
      found.format === 'binary' ? (recognizeInteger(asBuffer(key)) ?? found) : found;
    if (!(decoded instanceof Promise)) return orInteger(decoded);
    const decoding = decoded.then(orInteger);
    decoding.catch(() => {});
    return decoding;
  }

  value(record: RecordLike, format?: Format): Decoded | Promise<Decoded> {
    return this.decode(record.value, format, schemaHeader(record.headers, 'value'));
  }

  /** Decodes a key or value, wrapping ambiguous Avro union values in their member name: `{"shop.Deleted": {…}}`. */
  withMemberNames(record: RecordLike, side: Side): Decoded | Promise<Decoded> {
    return this.decode(record[side], undefined, schemaHeader(record.headers, side), true);
  }

  /**
   * Detects the format unless the caller gives one. Returns synchronously, or a promise while a schema is first loaded.
   * Undecodable values are returned as binary, with a reason; the promise rejects only with `needsRegistry`. `header`
   * is the record header that names the schema, if any.
   */
  decode(
    bytes: Uint8Array | null,
    format?: Format,
    header?: Uint8Array | null,
    namesMembers = false,
  ): Decoded | Promise<Decoded> {
    if (bytes === null) return NULL;
    // A message without fields is empty if its schema is named in a header.
    if (bytes.length === 0 && !header) return EMPTY;
    const buffer = asBuffer(bytes);
    switch (format) {
      case undefined:
      case 'avro':
      case 'protobuf':
      case 'json-schema':
      case 'connect':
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
    const mark = (header && markInHeader(asBuffer(header), buffer)) || markBefore(buffer);
    if (mark === undefined) {
      if (buffer.length === 0) return EMPTY;
      if (format === 'connect') return this.#connectJson(buffer);
      return format === undefined ? (recognize(buffer) ?? binary(buffer)) : binary(buffer, 'it names no schema');
    }
    const codec = this.#codecs.find(mark.schema);
    const decode = (found: Awaited<typeof codec>): Decoded => {
      if (this.#needsRegistry && 'isUnavailable' in found) throw new Error(found.reason);
      this.onSchema?.(mark.schema, found.fingerprint);
      if ('reason' in found) return { ...(recognize(buffer) ?? binary(buffer, found.reason)) };
      const decoded = decodeBySchema(found, mark, buffer, namesMembers);
      return format === 'connect' && decoded.format === 'avro'
        ? this.#connect.ofAvro(decoded, found.avroType!)
        : decoded;
    };
    if (!(codec instanceof Promise || 'isUnavailable' in codec)) return decode(codec);
    const decoding = Promise.resolve(codec).then(decode);
    // Avoid an unhandled rejection: callers await the key before the value, and both can fail.
    decoding.catch(() => {});
    return decoding;
  }

  #connectJson(bytes: Buffer): Decoded {
    const known = this.#connect.ofKnownJson(bytes);
    if (known !== undefined) return known;
    const decoded = recognize(bytes) ?? binary(bytes);
    return decoded.format === 'json' ? this.#connect.ofJson(decoded) : decoded;
  }
}

function decodeBySchema(codec: SchemaCodec, mark: SchemaMark, bytes: Buffer, namesMembers: boolean): Decoded {
  try {
    return { format: codec.format, schemaId: codec.id, ...codec.decode(mark.payload, mark.indexes, namesMembers) };
  } catch (error) {
    return { ...binary(bytes, `it does not fit schema ${codec.id}: ${(error as Error).message}`), schemaId: codec.id };
  }
}

function decodeJson(bytes: Buffer): Decoded {
  try {
    return { format: 'json', schemaId: null, ...readJson(bytes) };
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
