import { type MessageType, protobufTypes, type StoredSchema } from '../../schemas/index.ts';
import type { Projection } from '../projection.ts';
import type { SchemaCodec } from '../schema-codec.ts';
import type { Decoded } from '../types.ts';
import { ByteReader, DecodeError } from '../values/byte-reader.ts';
import { ByteWriter, EncodeError } from '../values/byte-writer.ts';
import { FIRST, headerIndexes, readIndexes } from './indexes.ts';
import { readMessage } from './read.ts';
import { describeProtobuf, ProtobufResolution } from './resolve.ts';
import { protobufSchema } from './rules.ts';
import { ANY } from './well-known.ts';
import { writeMessage } from './write.ts';

export async function protobufCodec(stored: StoredSchema, current: StoredSchema | undefined): Promise<SchemaCodec> {
  const { id } = stored;
  const types = await protobufTypes(stored.schema, stored.references);
  const schema = await protobufSchema(stored, types);
  const resolution = new ProtobufResolution(schema);
  const resolved = new Map<MessageType, MessageType>();
  const describe = (): string =>
    describeProtobuf(
      resolution,
      types.own().map((type) => resolved.get(type) ?? type),
    );
  let description: string | undefined;
  let changes = '';
  if (current !== undefined) {
    const asWritten = describe();
    const newer = await protobufTypes(current.schema, current.references);
    const reader = await protobufSchema(current, newer);
    const used = new Set(
      types.own().flatMap(({ fields }) => fields.map((each) => each.type === 'message' && each.message())),
    );
    for (const type of types.own()) {
      const match = newer.find(type.name);
      if (match !== undefined)
        resolved.set(type, resolution.resolve({ schema, type }, { schema: reader, type: match }));
      // The type of a field may be renamed.
      else if (type === types.at(FIRST) || !used.has(type)) resolution.problem ??= `there is no message ${type.name}`;
    }
    // This resolves the nested types too.
    description = describe();
    if (description === asWritten) resolved.clear();
    else changes = description;
  }
  const first = types.at(FIRST);
  const read = (
    indexes: readonly number[],
    reader: ByteReader,
    only: Projection,
    refuses?: 'unknown fields',
  ): Decoded => {
    const written = indexes === FIRST ? first : types.at(indexes);
    if (written === undefined) throw new DecodeError(`the schema has no message at ${indexes.join('.')}`);
    const type = resolved.get(written) ?? written;
    const value = readMessage(resolution, type, reader, only, refuses);
    return { format: 'protobuf', schemaId: id, value, type: type.name };
  };
  return {
    id,
    format: 'protobuf',
    changes,
    problem: resolution.problem,
    typeOf: (name = '') => {
      const type = types.find(name);
      return type && (resolved.get(type) ?? type);
    },
    ownText: () => {
      description ??= describe();
      return description.includes(ANY) ? undefined : description;
    },
    decode: ({ payload, indexes }, only) => {
      const reader = new ByteReader(payload);
      if (indexes !== undefined) return read(headerIndexes(indexes), reader, only);
      try {
        return read(readIndexes(reader), reader, only);
      } catch (error) {
        // Some serializers write no indexes, and mean the first message.
        try {
          return read(FIRST, new ByteReader(payload), only, 'unknown fields');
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
