import type { AvroType } from '../../schemas/index.ts';
import { type ByteReader, DecodeError, setField, shortFloat } from '../values/byte-reader.ts';
import { fromBytes, fromInteger } from './logical.ts';
import { withMemberName } from './unions.ts';

/** Reads a value in Avro's binary encoding. `namesMembers`: returns ambiguous union values as `{"member": value}`. */
export function readAvro(type: AvroType, reader: ByteReader, namesMembers = false): unknown {
  reader.count();
  switch (type.kind) {
    case 'null':
      return null;
    case 'boolean': {
      const value = reader.byte();
      if (value > 1) throw new DecodeError(`${value} is no boolean`);
      return value === 1;
    }
    case 'int':
    case 'long': {
      const value = reader.zigzag();
      if (type.kind === 'int' && (value > 0x7fffffff || value < -0x80000000))
        throw new DecodeError(`${value} is no int`);
      return type.logical === undefined ? value : fromInteger(value, type.logical);
    }
    case 'float':
      return shortFloat(reader.bytes.readFloatLE(reader.skip(4)));
    case 'double':
      return reader.bytes.readDoubleLE(reader.skip(8));
    case 'string':
      return reader.text(reader.safeZigzag());
    case 'bytes':
      return fromBytes(reader.take(reader.safeZigzag()), type.logical);
    case 'fixed':
      return fromBytes(reader.take(type.size), type.logical);
    case 'enum': {
      const index = reader.safeZigzag();
      const symbol = type.symbols[index];
      if (symbol === undefined) throw new DecodeError(`the enum ${type.fullName} has no symbol ${index}`);
      return symbol;
    }
    case 'union': {
      const index = reader.safeZigzag();
      const branch = type.branches[index];
      if (branch === undefined) throw new DecodeError(`a union of ${type.branches.length} types has no type ${index}`);
      const value = readAvro(branch, reader, namesMembers);
      return namesMembers ? withMemberName(type.branches, branch, value) : value;
    }
    default: {
      reader.enter();
      const value = readNested(type, reader, namesMembers);
      reader.leave();
      return value;
    }
  }
}

function readNested(
  type: AvroType & { readonly kind: 'record' | 'array' | 'map' },
  reader: ByteReader,
  namesMembers: boolean,
): unknown {
  const fields: Record<string, unknown> = {};
  if (type.kind === 'record') {
    for (const field of type.fields) setField(fields, field.name, readAvro(field.type, reader, namesMembers));
    return fields;
  }
  const items: unknown[] = [];
  const itemType = type.kind === 'array' ? type.items : type.values;
  for (let count = readBlock(reader); count > 0; count = readBlock(reader)) {
    for (; count > 0; count--) {
      if (type.kind === 'array') items.push(readAvro(itemType, reader, namesMembers));
      else setField(fields, reader.text(reader.safeZigzag()), readAvro(itemType, reader, namesMembers));
    }
  }
  return type.kind === 'array' ? items : fields;
}

/** Reads the item count of a block. A negative count is followed by the block's size in bytes. */
function readBlock(reader: ByteReader): number {
  const count = reader.safeZigzag();
  if (count < 0) reader.safeZigzag();
  return Math.abs(count);
}
