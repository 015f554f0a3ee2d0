import { avroType, type StoredSchema } from '../../schemas/index.ts';
import type { SchemaCodec } from '../schema-codec.ts';
import { ByteReader, DecodeError } from '../values/byte-reader.ts';
import { EncodeError, ROOT } from '../values/byte-writer.ts';
import { fromBytes } from './logical.ts';
import { avroReader } from './read.ts';
import { describeAvro, resolveAvro } from './resolve.ts';
import { avroBytes, writeAvro } from './write.ts';

export async function avroCodec(schema: StoredSchema, current: StoredSchema | undefined): Promise<SchemaCodec> {
  const { id } = schema;
  const written = await avroType(schema.schema, schema.references);
  // Confluent's serializers write a schema that is only bytes without a length.
  const isRaw = written.kind === 'bytes';
  const resolution =
    current === undefined || isRaw
      ? undefined
      : resolveAvro(written, await avroType(current.schema, current.references));
  const description = resolution && describeAvro(resolution.type);
  const changes = description === undefined || description === describeAvro(written) ? '' : description;
  const type = changes === '' ? written : resolution!.type;
  const name = type.kind === 'record' ? type.fullName : undefined;
  return {
    id,
    format: 'avro',
    changes,
    problem: resolution?.problem,
    typeOf: () => type,
    ownText: () => describeAvro(type),
    decode: ({ payload }, projection, namesMembers) => {
      if (isRaw) return { format: 'avro', schemaId: id, value: fromBytes(payload, written.logical) };
      const reader = new ByteReader(payload);
      const value = avroReader(type, projection, namesMembers)(reader);
      if (reader.left > 0) throw new DecodeError(`${reader.left} bytes are left over`);
      return name === undefined
        ? { format: 'avro', schemaId: id, value }
        : { format: 'avro', schemaId: id, value, type: name };
    },
    encode: (value, wanted) => {
      if (wanted !== undefined && wanted !== name)
        throw new EncodeError(`schema ${id} is ${name ?? written.kind}, not ${wanted}`);
      return { payload: isRaw ? avroBytes(written, value, ROOT) : writeAvro(written, value) };
    },
  };
}
