import { isUtf8 } from 'node:buffer';
import type { AvroType, StoredSchema } from '../schemas/index.ts';
import { avroType, protobufTypes } from '../schemas/index.ts';
import { fromBytes } from './avro/logical.ts';
import { readAvro } from './avro/read.ts';
import { avroBytes, writeAvro } from './avro/write.ts';
import type { Decoded } from './types.ts';
import { ByteReader, DecodeError } from './values/byte-reader.ts';
import { ByteWriter, EncodeError, ROOT } from './values/byte-writer.ts';
import { parseJson, toJson } from './values/json.ts';

type Content = Pick<Decoded, 'value' | 'source' | 'type'>;

/** `indexes` identify a Protobuf message, and precede the payload or go in a header. Other formats have none. */
interface Encoded {
  readonly indexes?: Buffer;
  readonly payload: Buffer;
}

/** Decodes and encodes what follows the schema id in Confluent's wire format. */
export interface SchemaCodec {
  readonly id: number;
  readonly format: 'avro' | 'json-schema' | 'protobuf';
  readonly avroType?: AvroType;
  /** `indexes` come from a header. `namesMembers`: see `readAvro`. Throws DecodeError and SyntaxError. */
  decode(payload: Buffer, indexes?: Buffer, namesMembers?: boolean): Content;
  /**
   * `type` is the name of a Protobuf message; if absent, the one at `indexes`, or the first of the schema. Throws
   * EncodeError.
   */
  encode(value: unknown, type?: string, indexes?: Buffer): Encoded | Promise<Encoded>;
}

/** Throws an error that says what is wrong with the schema. */
export async function createCodec(schema: StoredSchema): Promise<SchemaCodec> {
  if (schema.type === 'JSON') return jsonCodec(schema);
  return schema.type === 'AVRO' ? avroCodec(schema) : protobufCodec(schema);
}

/** Throws DecodeError and SyntaxError. */
export function readJson(bytes: Buffer): Content {
  const source = bytes.toString('utf8');
  if (source.includes('\ufffd') && !isUtf8(bytes)) throw new DecodeError('it is no UTF-8');
  return { value: parseJson(source), source };
}

function jsonCodec(schema: StoredSchema): SchemaCodec {
  let validator: Promise<(value: unknown) => void> | undefined;
  return {
    id: schema.id,
    format: 'json-schema',
    decode: readJson,
    encode: async (value) => {
      validator ??= import('./json-schema/validator.ts').then(({ jsonValidator }) => jsonValidator(schema));
      (await validator)(value);
      return { payload: Buffer.from(toJson(value)) };
    },
  };
}

async function avroCodec(schema: StoredSchema): Promise<SchemaCodec> {
  const type = await avroType(schema.schema, schema.references);
  const name = type.kind === 'record' ? { type: type.fullName } : {};
  return {
    id: schema.id,
    format: 'avro',
    avroType: type,
    decode: (payload, _, namesMembers) => {
      // Confluent's serializers write bytes without their length.
      if (type.kind === 'bytes') return { value: fromBytes(payload, type.logical) };
      const reader = new ByteReader(payload);
      const value = readAvro(type, reader, namesMembers);
      if (reader.left > 0) throw new DecodeError(`${reader.left} bytes are left over`);
      return { value, ...name };
    },
    encode: (value, wanted) => {
      if (wanted !== undefined && wanted !== name.type)
        throw new EncodeError(`schema ${schema.id} is ${name.type ?? type.kind}, not ${wanted}`);
      return { payload: type.kind === 'bytes' ? avroBytes(type, value, ROOT) : writeAvro(type, value) };
    },
  };
}

const FIRST: readonly number[] = [0];

async function protobufCodec(stored: StoredSchema): Promise<SchemaCodec> {
  const [types, { readMessage }, { writeMessage }, { protobufSchema }] = await Promise.all([
    protobufTypes(stored.schema, stored.references),
    import('./protobuf/read.ts'),
    import('./protobuf/write.ts'),
    import('./protobuf/rules.ts'),
  ]);
  const schema = await protobufSchema(stored, types);
  const read = (indexes: readonly number[], reader: ByteReader, refuses?: 'unknown fields'): Content => {
    const type = types.at(indexes);
    if (type === undefined) throw new DecodeError(`the schema has no message at ${indexes.join('.')}`);
    return { value: readMessage(schema, type, reader, refuses), type: type.name };
  };
  return {
    id: stored.id,
    format: 'protobuf',
    decode: (payload, indexes) => {
      const reader = new ByteReader(payload);
      if (indexes !== undefined) return read(headerIndexes(indexes), reader);
      try {
        return read(readIndexes(reader), reader);
      } catch (error) {
        // Some serializers write no indexes, and mean the first message.
        try {
          return read(FIRST, new ByteReader(payload), 'unknown fields');
        } catch {
          throw error;
        }
      }
    },
    encode: (value, name, given = Buffer.alloc(0)) => {
      const indexes = name === undefined ? headerIndexes(given) : types.indexesOf(name);
      const type = indexes && types.at(indexes);
      if (indexes === undefined || type === undefined)
        throw new EncodeError(`the schema has no message ${name ?? ''}`.trimEnd());
      if (given.length > 0 && headerIndexes(given).join() !== indexes.join())
        throw new EncodeError(`its header names another message than ${name}`);
      const writer = new ByteWriter();
      const isFirst = indexes.length === 1 && indexes[0] === 0;
      writer.zigzag(isFirst ? 0 : indexes.length);
      if (!isFirst) for (const index of indexes) writer.zigzag(index);
      return { indexes: writer.finish(), payload: writeMessage(schema, type, value) };
    },
  };
}

export function headerIndexes(bytes: Buffer): readonly number[] {
  return bytes.length === 0 ? FIRST : readIndexes(new ByteReader(bytes));
}

/** The position of the message in its file: a count and that many indexes; a count of 0 is the first message. */
export function readIndexes(reader: ByteReader): readonly number[] {
  const count = reader.safeZigzag();
  if (count === 0) return FIRST;
  if (count < 0 || count > reader.left) throw new DecodeError('it has no indexes that name its message');
  return Array.from({ length: count }, () => reader.safeZigzag());
}
