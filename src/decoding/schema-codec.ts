import { isUtf8 } from 'node:buffer';
import type { AvroType, MessageType, StoredSchema } from '../schemas/index.ts';
import type { Projection } from './projection.ts';
import type { SchemaMark } from './schema-mark.ts';
import type { Decoded } from './types.ts';
import { DecodeError } from './values/byte-reader.ts';
import { parseJson, toJson } from './values/json.ts';
import { projectJson } from './values/projected-json.ts';

/** `indexes` identify a Protobuf message, and precede the payload or go in a header. Other formats have none. */
interface Encoded {
  readonly indexes?: Buffer;
  readonly payload: Buffer;
}

/** Decodes and encodes what follows the schema id in Confluent's wire format. */
export interface SchemaCodec {
  readonly id: number;
  readonly format: 'avro' | 'json-schema' | 'protobuf';
  /** Identifies how the current schema changes decoded values. Empty if they are as written. */
  readonly changes: string;
  /** What the current schema cannot read. Such parts are decoded as written. */
  readonly problem: string | undefined;
  /** Describes decoded values. `name` selects a Protobuf message. */
  typeOf(name?: string): AvroType | MessageType | undefined;
  /** Contains the words that decoded values get from the schema, such as symbols. Undefined if they are unknown. */
  ownText(): string | undefined;
  /** `namesMembers`: see `readAvro`. Throws DecodeError and SyntaxError. */
  decode(mark: SchemaMark, projection: Projection, namesMembers: boolean): Decoded;
  /**
   * `type` is the name of a Protobuf message; if absent, the one at `indexes`, or the first of the schema. Throws
   * EncodeError.
   */
  encode(value: unknown, type?: string, indexes?: Buffer): Encoded | Promise<Encoded>;
}

/** Throws DecodeError and SyntaxError. */
export function readJson(bytes: Buffer): Pick<Decoded, 'value' | 'source'> {
  const source = bytes.toString('utf8');
  if (source.includes('\ufffd') && !isUtf8(bytes)) throw new DecodeError('it is no UTF-8');
  return { value: parseJson(source), source };
}

/** JSON Schema has no resolution: its consumers apply neither defaults nor other names. */
export function jsonCodec(schema: StoredSchema): SchemaCodec {
  const { id } = schema;
  const format = 'json-schema';
  let validator: Promise<(value: unknown) => void> | undefined;
  return {
    id,
    format,
    changes: '',
    problem: undefined,
    typeOf: () => undefined,
    ownText: () => '',
    decode: ({ payload }, projection) => {
      const value = projectJson(payload, projection);
      return value === undefined ? { format, schemaId: id, ...readJson(payload) } : { format, schemaId: id, value };
    },
    encode: async (value) => {
      validator ??= import('./json-schema/validator.ts').then(({ jsonValidator }) => jsonValidator(schema));
      (await validator)(value);
      return { payload: Buffer.from(toJson(value)) };
    },
  };
}
