import type { AvroType, MessageType, SchemaSource } from '../schemas/index.ts';
import { type ByTopic, byTopic } from './by-topic.ts';
import { ConnectValues } from './connect/connect-values.ts';
import type { KeepsField } from './connect/reading.ts';
import { isRuledOutName, KeySchemas, ruledOutName } from './key-schemas.ts';
import { Projection } from './projection.ts';
import { readJson, type SchemaCodec } from './schema-codec.ts';
import { type Found, SchemaCodecs } from './schema-codecs.ts';
import { type Headers, markBefore, markInHeader, type SchemaMark, schemaHeader } from './schema-mark.ts';
import { isNumberFormat, readNumber, recognizeInteger } from './schemaless/kafka-numbers.ts';
import { decodeAll, recognize } from './schemaless/plain.ts';
import type { Decoded, Format, Side } from './types.ts';
import { projectJson } from './values/projected-json.ts';

const NULL: Decoded = { format: 'null', schemaId: null, value: null };
const EMPTY: Decoded = { format: 'empty', schemaId: null, value: '' };
/** Marks the schemas of keys for `onSchema`, since they are resolved with another subject than values. */
const OF_KEY = 'key:';

export interface RecordLike {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: Headers;
}

interface DecoderOptions {
  /** Fail while the registry is unavailable. Queries set it, since they would otherwise silently miss values. */
  readonly needsRegistry?: boolean;
  /**
   * Decodes as a consumer with the newest schema of the topic's subject: with its names, defaults and types. That schema
   * is looked up again only after `expireSchemas`. Fields that it lacks stay, and those whose default is null are absent.
   */
  readonly followsCurrentSchema?: boolean;
  readonly topic?: string;
  /** For the format `connect`. If it keeps `payload`, JSON is not unwrapped at all. */
  readonly keeps?: KeepsField;
}

/** Turns the bytes of keys and values into JavaScript values. */
export class Decoder {
  readonly #codecs: Readonly<Record<Side, SchemaCodecs>>;
  readonly #keySchemas: KeySchemas;
  readonly #connect: ConnectValues;
  readonly #needsRegistry: boolean;
  readonly #byTopic: ByTopic<Decoder>;
  /**
   * Called for each key or value that names a schema. The fingerprint changes when the decoded values of that schema do.
   * `key` is its id or GUID; with `followsCurrentSchema`, it has a meaning only for `fingerprint` and `whyUnresolved`.
   */
  onSchema: ((key: number | string, fingerprint: string) => void) | undefined;

  constructor(schemas: SchemaSource, options: DecoderOptions = {}) {
    const { needsRegistry = false, followsCurrentSchema = false, topic, keeps } = options;
    this.#connect = new ConnectValues(keeps);
    this.#needsRegistry = needsRegistry;
    this.#keySchemas = new KeySchemas(schemas, topic);
    const value = new SchemaCodecs(schemas, topic, followsCurrentSchema ? 'value' : undefined);
    this.#codecs = { key: followsCurrentSchema ? new SchemaCodecs(schemas, topic, 'key') : value, value };
    this.#byTopic = byTopic((each) => {
      const decoder = new Decoder(schemas, { needsRegistry, followsCurrentSchema, topic: each });
      decoder.onSchema = (key, fingerprint) => this.onSchema?.(key, fingerprint);
      return decoder;
    });
  }

  /** Returns the decoder for a topic, whose subjects determine the context of schema ids. */
  forTopic(topic: string): Decoder {
    return this.#byTopic.memo(topic);
  }

  /** Each schema is looked up again at its next use. */
  expireSchemas(): void {
    this.#keySchemas.expire();
    this.#codecs.key.expire();
    this.#codecs.value.expire();
    for (const decoder of this.#byTopic.values()) decoder.expireSchemas();
  }

  /** What `onSchema` would now report for one of its keys. */
  async fingerprint(key: number | string): Promise<string> {
    if (isRuledOutName(key)) return this.#keySchemas.fingerprint(key, await this.#keySchemas.ids());
    return (await this.#find(key)).fingerprint;
  }

  /** `Decoded.unresolved` for the records of a key of `onSchema`. */
  async whyUnresolved(key: number | string): Promise<string | undefined> {
    if (isRuledOutName(key)) return undefined;
    const found = await this.#find(key);
    return 'problem' in found ? found.problem : undefined;
  }

  async #find(key: number | string): Promise<Found> {
    const own = typeof key === 'string' && key.startsWith(OF_KEY) ? key.slice(OF_KEY.length) : undefined;
    const finding = own === undefined ? this.#codecs.value.find(key) : this.#codecs.key.find(Number(own) || own);
    const found = await finding;
    if (this.#needsRegistry && 'isUnavailable' in found) throw new Error(found.reason);
    return found;
  }

  /** The Avro type or Protobuf message that describes a record's decoded key or value. `name`: see `Decoded.type`. */
  async typeOf(record: RecordLike, side: Side, name?: string): Promise<AvroType | MessageType | undefined> {
    const bytes = record[side];
    const mark = bytes === null ? undefined : markOf(asBuffer(bytes), schemaHeader(record.headers, side));
    const found = mark && (await this.#codecs[side].find(mark.schema));
    return found !== undefined && 'typeOf' in found ? found.typeOf(name) : undefined;
  }

  /**
   * A text with the words that keys or values get from this schema instead of their bytes, such as symbols and defaults.
   * Undefined if they are unknown, also until the schema was used, and if it is unresolved.
   */
  ownText(side: Side, schemaId: number): string | undefined {
    const codec = this.#codecs[side].known(schemaId);
    return codec?.problem === undefined ? codec?.ownText() : undefined;
  }

  /** Decodes a key. Unlike a value, an otherwise unrecognized key of 4 or 8 bytes is read as an integer. */
  key(record: RecordLike, format?: Format, projection = Projection.WHOLE): Decoded | Promise<Decoded> {
    const { key } = record;
    const header = schemaHeader(record.headers, 'key');
    if ((format !== undefined && format !== 'connect') || (key?.length !== 4 && key?.length !== 8))
      return this.#decode('key', key, format, header, projection, false);
    const bytes = asBuffer(key);
    const id = header ? undefined : (markBefore(bytes)?.schema as number | undefined);
    const orInteger = (found: Decoded): Decoded =>
      found.format === 'binary' ? (recognizeInteger(bytes) ?? found) : found;
    return whenKnown(id === undefined ? undefined : this.#keySchemas.ids(), (ids) => {
      if (ids?.has(id!) !== false)
        return whenKnown(this.#decode('key', key, format, header, projection, false), orInteger);
      this.onSchema?.(ruledOutName(id!), this.#keySchemas.fingerprint(ruledOutName(id!), ids));
      return readNumber('int64', bytes);
    });
  }

  /** An empty projection only loads the schema, and gives null. */
  value(record: RecordLike, format?: Format, projection = Projection.WHOLE): Decoded | Promise<Decoded> {
    return this.#decode('value', record.value, format, schemaHeader(record.headers, 'value'), projection, false);
  }

  /** Decodes a key or value, wrapping ambiguous Avro union values in their member name: `{"shop.Deleted": {…}}`. */
  withMemberNames(record: RecordLike, side: Side): Decoded | Promise<Decoded> {
    return this.#decode(side, record[side], undefined, schemaHeader(record.headers, side), Projection.WHOLE, true);
  }

  /**
   * Detects the format unless the caller gives one. Returns synchronously, or a promise while a schema is first loaded.
   * Undecodable values are returned as binary, with a reason; the promise rejects only with `needsRegistry`. `header`
   * is the record header that names the schema, if any.
   */
  decode(bytes: Uint8Array | null, format?: Format, header?: Uint8Array | null): Decoded | Promise<Decoded> {
    return this.#decode('value', bytes, format, header, Projection.WHOLE, false);
  }

  #decode(
    side: Side,
    bytes: Uint8Array | null,
    format: Format | undefined,
    header: Uint8Array | null | undefined,
    projection: Projection,
    namesMembers: boolean,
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
    const mark = markOf(buffer, header);
    if (mark === undefined) {
      if (buffer.length === 0) return EMPTY;
      if (format === 'connect') return this.#connectJson(buffer);
      if (format !== undefined) return binary(buffer, 'it names no schema');
      if (projection.isEmpty) return NULL;
      const value = projectJson(buffer, projection);
      return value === undefined ? (recognize(buffer) ?? binary(buffer)) : { format: 'json', schemaId: null, value };
    }
    const codec = this.#codecs[side].find(mark.schema);
    if (!(codec instanceof Promise || 'isUnavailable' in codec))
      return this.#bySchema(side, codec, mark, buffer, format, projection, namesMembers);
    return whenKnown(Promise.resolve(codec), (found) =>
      this.#bySchema(side, found, mark, buffer, format, projection, namesMembers),
    );
  }

  #bySchema(
    side: Side,
    found: Found,
    mark: SchemaMark,
    bytes: Buffer,
    format: Format | undefined,
    projection: Projection,
    namesMembers: boolean,
  ): Decoded {
    if (this.#needsRegistry && 'isUnavailable' in found) throw new Error(found.reason);
    const isOwn = this.#codecs[side] !== this.#codecs.value;
    this.onSchema?.(isOwn ? OF_KEY + mark.schema : mark.schema, found.fingerprint);
    if ('reason' in found) return { ...(recognize(bytes) ?? binary(bytes, found.reason)) };
    let decoded = projection.isEmpty ? NULL : decodeBySchema(found, mark, bytes, projection, namesMembers);
    if (format === 'connect' && decoded.format === 'avro')
      decoded = this.#connect.ofAvro(decoded, found.typeOf() as AvroType);
    return found.problem === undefined ? decoded : { ...decoded, unresolved: found.problem };
  }

  #connectJson(bytes: Buffer): Decoded {
    const known = this.#connect.ofKnownJson(bytes);
    if (known !== undefined) return known;
    const decoded = recognize(bytes) ?? binary(bytes);
    return decoded.format === 'json' ? this.#connect.ofJson(decoded) : decoded;
  }
}

/** Stays synchronous if it can. Callers await the key before the value, so a rejection must not count as unhandled. */
function whenKnown<Value>(
  value: Value | Promise<Value>,
  use: (known: Value) => Decoded | Promise<Decoded>,
): Decoded | Promise<Decoded> {
  if (!(value instanceof Promise)) return use(value);
  const decoding = value.then(use);
  decoding.catch(() => {});
  return decoding;
}

function markOf(bytes: Buffer, header: Uint8Array | null | undefined): SchemaMark | undefined {
  return (header && markInHeader(asBuffer(header), bytes)) || markBefore(bytes);
}

function decodeBySchema(
  codec: SchemaCodec,
  mark: SchemaMark,
  bytes: Buffer,
  projection: Projection,
  namesMembers: boolean,
): Decoded {
  try {
    return codec.decode(mark, projection, namesMembers);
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
  return bytes instanceof Buffer ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
