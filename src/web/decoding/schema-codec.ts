import type { StoredSchema } from '../api/index.ts';
import { avroType, protobufTypes } from '../schemas/index.ts';
import { readAvro } from './avro-read.ts';
import { writeAvro } from './avro-write.ts';
import { ByteReader, DecodeError } from './byte-reader.ts';
import { ByteWriter, EncodeError } from './byte-writer.ts';
import { parseJson, toJson } from './json.ts';
import type { Decoded } from './types.ts';

type Content = Pick<Decoded, 'value' | 'source' | 'type'>;

/** Decodes and encodes what follows the schema id in Confluent's wire format. */
export interface SchemaCodec {
  readonly id: number;
  readonly format: 'avro' | 'json-schema' | 'protobuf';
  /** `indexes` name the Protobuf message if they are not before it in the payload. Throws DecodeError and SyntaxError. */
  decode(payload: Buffer, indexes?: readonly number[]): Content;
  /** `type` is the name of a Protobuf message; the first of the schema if absent. Throws EncodeError. */
  encode(value: unknown, type?: string): Buffer;
}

/** Throws an error that says what is wrong with the schema. */
export async function createCodec(schema: StoredSchema): Promise<SchemaCodec> {
  if (schema.type === 'JSON') return jsonCodec(schema.id);
  return schema.type === 'AVRO' ? avroCodec(schema) : protobufCodec(schema);
}

function jsonCodec(id: number): SchemaCodec {
  return {
    id,
    format: 'json-schema',
    decode: (payload) => {
      const source = payload.toString('utf8');
      return { value: parseJson(source), source };
    },
    encode: (value) => Buffer.from(toJson(value)),
  };
}

async function avroCodec(schema: StoredSchema): Promise<SchemaCodec> {
  const type = await avroType(schema.schema, schema.references);
  const name = type.kind === 'record' ? { type: type.fullName } : {};
  return {
    id: schema.id,
    format: 'avro',
    decode: (payload) => {
      const reader = new ByteReader(payload);
      try {
        const value = readAvro(type, reader);
        if (reader.left > 0) throw new DecodeError(`${reader.left} bytes are left over`);
        return { value, ...name };
      } catch (error) {
        // Serializers for Java write bytes without their length.
        if (type.kind === 'bytes') return { value: payload };
        throw error;
      }
    },
    encode: (value) => writeAvro(type, value),
  };
}

const FIRST: readonly number[] = [0];

async function protobufCodec(schema: StoredSchema): Promise<SchemaCodec> {
  const [types, { readMessage }, { writeMessage }] = await Promise.all([
    protobufTypes(schema.schema, schema.references),
    import('./protobuf-read.ts'),
    import('./protobuf-write.ts'),
  ]);
  return {
    id: schema.id,
    format: 'protobuf',
    decode: (payload, indexes) => {
      const reader = new ByteReader(payload);
      const chosen = indexes ?? readIndexes(reader);
      const type = types.at(chosen);
      if (type === undefined) throw new DecodeError(`the schema has no message at ${chosen.join('.')}`);
      return { value: readMessage(types, type, reader), type: type.name };
    },
    encode: (value, name) => {
      const indexes = name === undefined ? FIRST : types.indexesOf(name);
      const type = indexes && types.at(indexes);
      if (indexes === undefined || type === undefined)
        throw new EncodeError(`the schema has no message ${name ?? ''}`.trimEnd());
      const writer = new ByteWriter();
      const isFirst = indexes.length === 1 && indexes[0] === 0;
      writer.zigzag(isFirst ? 0 : indexes.length);
      if (!isFirst) for (const index of indexes) writer.zigzag(index);
      writer.bytes(writeMessage(type, value));
      return writer.finish();
    },
  };
}

/** The position of the message in its file: a count and that many indexes; a count of 0 is the first message. */
export function readIndexes(reader: ByteReader): readonly number[] {
  const count = reader.safeZigzag();
  if (count === 0) return FIRST;
  if (count < 0 || count > reader.left) throw new DecodeError('it does not name its message');
  return Array.from({ length: count }, () => reader.safeZigzag());
}
