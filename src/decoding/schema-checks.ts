// What the validation of produced records needs to know about a schema.
import { isUtf8 } from 'node:buffer';
import { checkJsonLimits } from '../base/index.ts';
import { avroName, avroType, type MessageType, protobufTypes, type StoredSchema } from '../schemas/index.ts';
import { readAvro } from './avro/read.ts';
import { headerIndexes, readIndexes } from './protobuf/indexes.ts';
import { readJson } from './schema-codec.ts';
import type { SchemaMark } from './schema-mark.ts';
import { ByteReader, DecodeError } from './values/byte-reader.ts';
import { isObject } from './values/byte-writer.ts';
import { parseJson } from './values/json.ts';

/** Up to this size, JSON cannot have too many values. */
const SMALL_JSON_BYTES = 1_000_000;

/** Both functions throw an error that says what is wrong. */
export interface SchemaChecks {
  /** The names that serializers use for the record's type in a subject, and how many payload bytes determine them. */
  recordNames(mark: SchemaMark): { readonly names: readonly string[]; readonly indexBytes: number };
  /** Checks that a consumer can read the payload. */
  verify(mark: SchemaMark): void;
}

/** Throws an error that says what is wrong with the schema. */
export function schemaChecks(schema: StoredSchema): Promise<SchemaChecks> {
  if (schema.type === 'JSON') return jsonChecks(schema);
  return schema.type === 'AVRO' ? avroChecks(schema) : protobufChecks(schema);
}

/**
 * Builds each part of the checks that can fail, so that the registry can refuse a schema for which no record would
 * pass. Throws an error that says what is wrong with the schema.
 */
export async function trySchemaChecks(schema: StoredSchema): Promise<void> {
  if (schema.type === 'JSON') (await import('./json-schema/validator.ts')).tryJsonValidator(schema);
  // Parsing takes time proportional to the schema texts, whose length the registry limits.
  else await (schema.type === 'AVRO' ? avroType : protobufTypes)(schema.schema, schema.references);
}

/** Rejects invalid UTF-8. Java's consumers replace such bytes, but consumers in other languages fail. */
class Utf8Reader extends ByteReader {
  override text(length: number): string {
    const text = super.text(length);
    if (text.includes('\ufffd') && !isUtf8(this.bytes.subarray(this.position - length, this.position)))
      throw new DecodeError('a string is no UTF-8');
    return text;
  }
}

async function avroChecks(schema: StoredSchema): Promise<SchemaChecks> {
  const type = await avroType(schema.schema, schema.references);
  const names = type.kind === 'union' ? [] : [avroName(type)];
  return {
    recordNames: () => ({ names, indexBytes: 0 }),
    verify: ({ payload }) => {
      // Confluent's serializers write bytes without their length.
      if (type.kind === 'bytes') return;
      const reader = new Utf8Reader(payload);
      readAvro(type, reader, false);
      if (reader.left > 0) throw new DecodeError(`${reader.left} bytes are left over`);
    },
  };
}

async function jsonChecks(schema: StoredSchema): Promise<SchemaChecks> {
  const { jsonValidator } = await import('./json-schema/validator.ts');
  const document = parseJson(schema.schema);
  const title = isObject(document) ? document['title'] : undefined;
  let validate: ((value: unknown) => void) | undefined;
  return {
    recordNames: () => ({ names: typeof title === 'string' ? [title] : [], indexBytes: 0 }),
    verify: ({ payload }) => {
      validate ??= jsonValidator(schema, 'by draft');
      if (payload.length > SMALL_JSON_BYTES) checkJsonLimits(payload.toString('latin1'));
      validate(readJson(payload).value);
    },
  };
}

async function protobufChecks(stored: StoredSchema): Promise<SchemaChecks> {
  const [types, { checkMessage }, { protobufSchema }] = await Promise.all([
    protobufTypes(stored.schema, stored.references),
    import('./protobuf/read.ts'),
    import('./protobuf/rules.ts'),
  ]);
  const schema = await protobufSchema(stored, types);
  const typeOf = ({ indexes }: SchemaMark, reader: ByteReader): MessageType => {
    const path = indexes === undefined ? readIndexes(reader) : headerIndexes(indexes);
    const type = types.at(path);
    if (type === undefined) throw new DecodeError(`the schema has no message at ${path.join('.')}`);
    return type;
  };
  return {
    recordNames: (mark) => {
      const reader = new ByteReader(mark.payload);
      // Confluent's serializer for JavaScript names the subject after the first message, whichever it writes.
      return { names: [typeOf(mark, reader).name, types.at([0])!.name], indexBytes: reader.position };
    },
    verify: (mark) => {
      const reader = new ByteReader(mark.payload);
      checkMessage(schema, typeOf(mark, reader), reader);
    },
  };
}
