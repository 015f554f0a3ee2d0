import type { SchemaSource } from '../api/index.ts';
import { EncodeError } from './byte-writer.ts';
import { Decimal } from './decimal.ts';
import { toJson } from './json.ts';
import { isNumberFormat, writeNumber } from './kafka-numbers.ts';
import { SchemaCodecs } from './schema-codecs.ts';
import type { Format } from './types.ts';

export interface EncodeOptions {
  /** Absent: text as it is, and anything else as JSON. With a schema format, or `schema`, the schema decides. */
  readonly format?: Format | 'base64' | 'hex' | 'schema' | undefined;
  readonly schemaId?: number | undefined;
  /** Its newest schema is used if there is no `schemaId`. */
  readonly subject?: string | undefined;
  /** The name of a Protobuf message, if it is not the first of its schema. */
  readonly type?: string | undefined;
}

/** Turns values from JSON into the bytes of keys and values. */
export class Encoder {
  readonly #schemas: SchemaSource;
  readonly #codecs: SchemaCodecs;

  constructor(schemas: SchemaSource) {
    this.#schemas = schemas;
    this.#codecs = new SchemaCodecs(schemas);
  }

  /** Null stays null. Throws EncodeError. */
  async encode(value: unknown, options: EncodeOptions = {}): Promise<Buffer | null> {
    const { format = options.schemaId === undefined ? undefined : 'schema' } = options;
    if (value === null || value === undefined || format === 'null') return null;
    switch (format) {
      case undefined:
      case 'text':
        return Buffer.from(typeof value === 'string' ? value : toJson(value));
      case 'json':
        return Buffer.from(toJson(value));
      case 'empty':
        return Buffer.alloc(0);
      case 'base64':
      case 'binary':
        return decodeText(value, 'base64', /^[A-Za-z0-9+/_-]*={0,2}$/);
      case 'hex':
        return decodeText(value, 'hex', /^(?:[\da-fA-F]{2})*$/);
      case 'cbor':
        return Buffer.from((await import('cborg')).encode(withoutDecimals(value)));
      case 'msgpack':
        return Buffer.from((await import('@msgpack/msgpack')).encode(withoutDecimals(value), { useBigInt64: true }));
      default:
        return isNumberFormat(format) ? writeNumber(format, value) : this.#bySchema(value, options);
    }
  }

  async #bySchema(value: unknown, { schemaId, subject, type }: EncodeOptions): Promise<Buffer> {
    const id = schemaId ?? (subject === undefined ? undefined : (await this.#schemas.latest?.(subject))?.id);
    if (id === undefined)
      throw new EncodeError(subject === undefined ? 'there is no schema' : `the registry has no subject ${subject}`);
    const codec = await this.#codecs.find(id);
    if ('reason' in codec) throw new EncodeError(codec.reason);
    const mark = Buffer.alloc(5);
    mark.writeInt32BE(id, 1);
    return Buffer.concat([mark, codec.encode(value, type)]);
  }
}

function decodeText(value: unknown, encoding: 'base64' | 'hex', pattern: RegExp): Buffer {
  if (typeof value !== 'string' || !pattern.test(value)) throw new EncodeError(`it is no text in ${encoding}`);
  return Buffer.from(value, encoding);
}

/** Both formats have doubles and integers, and no other numbers. */
function withoutDecimals(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Decimal) return Number(value);
  if (Array.isArray(value)) return value.map(withoutDecimals);
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, withoutDecimals(each)]));
}
