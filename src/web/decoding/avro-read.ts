import type { AvroType, Logical } from '../schemas/index.ts';
import { scaled, signedInteger } from './big-numbers.ts';
import { type ByteReader, DecodeError, setField, shortFloat } from './byte-reader.ts';
import { dateText, momentText, timeText, uuidText } from './moments.ts';

/** Reads a value in Avro's binary encoding. */
export function readAvro(type: AvroType, reader: ByteReader): unknown {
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
      return type.logical === undefined ? value : moment(value, type.logical);
    }
    case 'float':
      return shortFloat(reader.bytes.readFloatLE(reader.skip(4)));
    case 'double':
      return reader.bytes.readDoubleLE(reader.skip(8));
    case 'string':
      return reader.text(reader.safeZigzag());
    case 'bytes':
      return opaque(reader.take(reader.safeZigzag()), type.logical);
    case 'fixed':
      return opaque(reader.take(type.size), type.logical);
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
      return readAvro(branch, reader);
    }
    default: {
      reader.enter();
      const value = readNested(type, reader);
      reader.leave();
      return value;
    }
  }
}

function readNested(type: AvroType & { readonly kind: 'record' | 'array' | 'map' }, reader: ByteReader): unknown {
  const fields: Record<string, unknown> = {};
  if (type.kind === 'record') {
    for (const field of type.fields) setField(fields, field.name, readAvro(field.type, reader));
    return fields;
  }
  const items: unknown[] = [];
  const itemType = type.kind === 'array' ? type.items : type.values;
  for (let count = readBlock(reader); count > 0; count = readBlock(reader)) {
    for (; count > 0; count--) {
      if (type.kind === 'array') items.push(readAvro(itemType, reader));
      else setField(fields, reader.text(reader.safeZigzag()), readAvro(itemType, reader));
    }
  }
  return type.kind === 'array' ? items : fields;
}

/** The number of items that follow. A negative one comes with their size in bytes. */
function readBlock(reader: ByteReader): number {
  const count = reader.safeZigzag();
  if (count < 0) reader.safeZigzag();
  return Math.abs(count);
}

function moment(value: number | bigint, { kind, units }: Logical): unknown {
  if (kind === 'date') return dateText(value);
  if (kind === 'time') return timeText(value, units);
  return momentText(value, units, kind === 'timestamp' ? 'Z' : '');
}

function opaque(bytes: Buffer, logical: Logical | undefined): unknown {
  if (logical === undefined) return bytes;
  if (logical.kind === 'uuid') return uuidText(bytes);
  if (logical.kind === 'duration')
    return { months: bytes.readUInt32LE(0), days: bytes.readUInt32LE(4), millis: bytes.readUInt32LE(8) };
  const unscaled = signedInteger(bytes);
  return unscaled === undefined ? bytes : scaled(unscaled, logical.scale);
}
