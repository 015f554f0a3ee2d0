import type { StoredSchema } from '../schemas/index.ts';
import { avroCodec } from './avro/codec.ts';
import { jsonCodec, type SchemaCodec } from './schema-codec.ts';

/** Decodes as a consumer with `current`, a schema of the same type. Throws an error that says what is wrong. */
export async function createCodec(schema: StoredSchema, current?: StoredSchema): Promise<SchemaCodec> {
  if (schema.type === 'JSON') return jsonCodec(schema);
  if (schema.type === 'AVRO') return avroCodec(schema, current);
  return (await import('./protobuf/codec.ts')).protobufCodec(schema, current);
}
