import type { SchemaSource, StoredSchema } from '../schemas/index.ts';
import type { SchemaCodec } from './schema-codec.ts';
import { SchemaCodecs, schemaFingerprint } from './schema-codecs.ts';
import { markInHeader } from './schema-mark.ts';
import { isNumberFormat, writeNumber } from './schemaless/kafka-numbers.ts';
import { writeCbor, writeMessagePack } from './schemaless/write.ts';
import { FORMATS } from './types.ts';
import { DecodeError } from './values/byte-reader.ts';
import { bytesOf, EncodeError, mismatch, ROOT, utf8Of } from './values/byte-writer.ts';
import { toJson } from './values/json.ts';

/** Encodings for keys and values. `schema` uses the format of the registered schema. */
export const ENCODINGS = [...FORMATS, 'base64', 'hex', 'schema'] as const;

export interface EncodeOptions {
  /** Default: strings as text, anything else as JSON. With a schema format or `schema`, the schema's type decides. */
  readonly format?: (typeof ENCODINGS)[number] | undefined;
  readonly schemaId?: number | undefined;
  /** The subject whose latest schema is used if there is no `schemaId`. */
  readonly subject?: string | undefined;
  /** The name of a Protobuf message, if it is not the first of its schema. */
  readonly type?: string | undefined;
  /** The record header that names the schema. If present, the payload gets no schema id prefix. */
  readonly schemaHeader?: Uint8Array | null | undefined;
}

export function usesSchema(format: EncodeOptions['format']): boolean {
  return format === 'schema' || format === 'avro' || format === 'protobuf' || format === 'json-schema';
}

/** Turns values from JSON into the bytes of keys and values. */
export class Encoder {
  readonly #schemas: SchemaSource;
  readonly #codecs: SchemaCodecs;
  /** Latest schemas of subjects whose id was verified to resolve to the same schema in this topic. */
  readonly #checked = new WeakSet<StoredSchema>();

  constructor(schemas: SchemaSource, topic?: string) {
    this.#schemas = schemas;
    this.#codecs = new SchemaCodecs(schemas, topic);
  }

  /** Null stays null. Throws EncodeError. */
  async encode(value: unknown, options: EncodeOptions = {}): Promise<Buffer | null> {
    const { format = options.schemaId === undefined ? undefined : 'schema' } = options;
    if (value === null || value === undefined) return null;
    if (format === 'connect')
      throw new EncodeError('the format connect can only be read: read the record without it, and send that');
    // `binary` is allowed, because bytes that do not match their schema are exported with its id.
    if (options.schemaId !== undefined && !usesSchema(format) && format !== 'binary')
      throw new EncodeError(`a schema does not go with the format ${format}`);
    if (options.type !== undefined && !usesSchema(format))
      throw new EncodeError(`the type ${options.type} needs a schema: name one, or the format schema`);
    switch (format) {
      case undefined:
      case 'text':
        return utf8Of(typeof value === 'string' ? value : toJson(value), 'it');
      case 'json':
        return Buffer.from(toJson(value));
      case 'null':
      case 'empty':
        if (value !== '') throw mismatch(ROOT, `${format} in the format ${format}`, value);
        return format === 'null' ? null : Buffer.alloc(0);
      case 'base64':
      case 'binary': {
        const bytes = bytesOf(value);
        if (bytes === undefined) throw new EncodeError('it is no text in base64');
        return bytes;
      }
      case 'hex':
        if (typeof value !== 'string' || /[^\da-f]/i.test(value) || value.length % 2 !== 0)
          throw new EncodeError('it is no text in hex');
        return Buffer.from(value, 'hex');
      case 'cbor':
        return writeCbor(value);
      case 'msgpack':
        return writeMessagePack(value);
      default:
        return isNumberFormat(format) ? writeNumber(format, value) : this.#bySchema(value, { ...options, format });
    }
  }

  async #bySchema(value: unknown, { format, schemaId, subject, type, schemaHeader }: EncodeOptions): Promise<Buffer> {
    const mark = schemaHeader ? markInHeader(Buffer.from(schemaHeader), Buffer.alloc(0)) : undefined;
    const codec = await this.#codec(mark?.schema ?? schemaId ?? (await this.#latest(subject)));
    if (schemaId !== undefined && schemaId !== codec.id)
      throw new EncodeError(`a header of the record names schema ${codec.id}, not ${schemaId}: leave out one of them`);
    if (format !== 'schema' && format !== codec.format)
      throw new EncodeError(`schema ${codec.id} is for ${codec.format}, not for ${format}`);
    try {
      const { indexes = Buffer.alloc(0), payload } = await codec.encode(value, type, mark?.indexes);
      if (mark !== undefined) return payload;
      const before = Buffer.alloc(5);
      before.writeInt32BE(codec.id, 1);
      return Buffer.concat([before, indexes, payload]);
    } catch (error) {
      throw error instanceof DecodeError ? new EncodeError(`the header with its schema: ${error.message}`) : error;
    }
  }

  async #latest(subject: string | undefined): Promise<number> {
    if (subject === undefined) throw new EncodeError('there is no schema');
    const schema = await this.#schemas.latest?.(subject);
    if (schema === undefined) throw new EncodeError(`the registry has no subject ${subject}`);
    if (this.#checked.has(schema)) return schema.id;
    // The cached codec may be older than the subject.
    this.#codecs.expire();
    const found = await this.#codecs.find(schema.id);
    if (!('reason' in found) && found.fingerprint !== schemaFingerprint(schema))
      throw new EncodeError(
        `the id ${schema.id} of ${subject} means a schema of another context in this topic: register the schema under a subject of the topic`,
      );
    this.#checked.add(schema);
    return schema.id;
  }

  async #codec(key: number | string): Promise<SchemaCodec> {
    const codec = await this.#codecs.find(key);
    if ('reason' in codec) throw new EncodeError(codec.reason);
    return codec;
  }
}
