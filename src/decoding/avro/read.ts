// Avro's binary encoding. Each type is compiled once into a tree of functions.
import type { AvroType } from '../../schemas/index.ts';
import { Projection } from '../projection.ts';
import { type ByteReader, DecodeError, setField, shortFloat } from '../values/byte-reader.ts';
import { defaultValue } from './defaults.ts';
import { fromBytes, fromInteger } from './logical.ts';
import type { ResolvedField, ResolvedNumber } from './resolve.ts';
import { withMemberName } from './unions.ts';

type Read = (reader: ByteReader) => unknown;
type Kind<Name extends AvroType['kind']> = AvroType & { readonly kind: Name };

/** Reads a value. `namesMembers`: returns ambiguous union values as `{"member": value}`. */
export function readAvro(type: AvroType, reader: ByteReader, namesMembers = false): unknown {
  return avroReader(type, Projection.WHOLE, namesMembers)(reader);
}

const compiled = [false, true].map(() => new WeakMap<AvroType, WeakMap<Projection, Read>>());

/** With an empty projection, the function only checks the bytes, and its result has no meaning. */
export function avroReader(type: AvroType, projection: Projection, namesMembers = false): Read {
  const byType = compiled[Number(namesMembers)]!;
  const byProjection = byType.get(type) ?? byType.set(type, new WeakMap()).get(type)!;
  const known = byProjection.get(projection);
  if (known !== undefined) return known;
  const read = (projection.isEmpty ? skipper(type) : undefined) ?? compile(type, projection, namesMembers);
  byProjection.set(projection, read);
  return read;
}

function compile(type: AvroType, projection: Projection, namesMembers: boolean): Read {
  switch (type.kind) {
    case 'null':
      return () => null;
    case 'boolean':
      return readBoolean;
    case 'int':
    case 'long':
    case 'float':
    case 'double':
      return numberReader(type);
    case 'string':
      return (reader) => reader.text(reader.safeZigzag());
    case 'bytes':
      return (reader) => fromBytes(reader.take(reader.safeZigzag()), type.logical);
    case 'fixed':
      return (reader) => fromBytes(reader.take(type.size), type.logical);
    case 'enum':
      return (reader) => {
        const index = reader.safeZigzag();
        const symbol = type.symbols[index];
        if (symbol === undefined) throw new DecodeError(`the enum ${type.fullName} has no symbol ${index}`);
        return symbol;
      };
    case 'union':
      return unionReader(type, projection, namesMembers);
    case 'record':
      return recordReader(type, projection, namesMembers);
    case 'array':
      return arrayReader(avroReader(type.items, projection, namesMembers));
    case 'map':
      return mapReader(avroReader(type.values, Projection.WHOLE, namesMembers));
  }
}

/** Undefined if reading the value is the way to check it. */
function skipper(type: AvroType): Read | undefined {
  switch (type.kind) {
    case 'int':
      return readInt;
    case 'long':
      return readLong;
    case 'float':
      return (reader) => reader.skip(4);
    case 'double':
      return (reader) => reader.skip(8);
    case 'fixed':
      return (reader) => reader.skip(type.size);
    case 'string':
    case 'bytes':
      return type.logical?.kind === 'big-decimal' ? undefined : skipBytes;
    case 'array':
    case 'map': {
      const skip = avroReader(type.kind === 'array' ? type.items : type.values, Projection.NOTHING);
      const hasKeys = type.kind === 'map';
      return (reader) => {
        reader.enter();
        for (let count = readBlock(reader); count > 0; count = readBlock(reader))
          for (; count > 0; count--) {
            if (hasKeys) skipBytes(reader);
            skip(reader);
          }
        reader.leave();
      };
    }
    default:
      return undefined;
  }
}

const skipBytes: Read = (reader) => reader.skip(reader.safeZigzag());
const readLong = (reader: ByteReader): number | bigint => reader.zigzag();

function readInt(reader: ByteReader): number | bigint {
  const value = reader.zigzag();
  if (value > 0x7fffffff || value < -0x80000000) throw new DecodeError(`${value} is no int`);
  return value;
}

function readBoolean(reader: ByteReader): boolean {
  const value = reader.byte();
  if (value > 1) throw new DecodeError(`${value} is no boolean`);
  return value === 1;
}

function numberReader({ kind, logical, promotedTo }: ResolvedNumber): Read {
  if (kind === 'double') return (reader) => reader.bytes.readDoubleLE(reader.skip(8));
  if (kind === 'float') {
    const read = (reader: ByteReader): number => reader.bytes.readFloatLE(reader.skip(4));
    return promotedTo === 'double' ? read : (reader) => shortFloat(read(reader));
  }
  const read = kind === 'int' ? readInt : readLong;
  if (promotedTo === 'double') return (reader) => Number(read(reader));
  if (promotedTo === 'float') return (reader) => shortFloat(Math.fround(Number(read(reader))));
  return logical === undefined ? read : (reader) => fromInteger(read(reader), logical);
}

function unionReader({ branches }: Kind<'union'>, projection: Projection, namesMembers: boolean): Read {
  const reads = branches.map((branch) => avroReader(branch, projection, namesMembers));
  return (reader) => {
    const index = reader.safeZigzag();
    const read = reads[index];
    if (read === undefined) throw new DecodeError(`a union of ${branches.length} types has no type ${index}`);
    return namesMembers ? withMemberName(branches, branches[index]!, read(reader)) : read(reader);
  };
}

function recordReader({ fields }: Kind<'record'>, projection: Projection, namesMembers: boolean): Read {
  const stepOf = ({ name, type, defaultValue: json, change }: ResolvedField) => {
    const part = change === 'dropped' ? Projection.NOTHING : projection.part(name);
    if (change !== 'added')
      return { name: part.isEmpty ? undefined : name, read: avroReader(type, part, namesMembers) };
    if (part.isEmpty) return [];
    const value = defaultValue(type, json);
    // Callers may change what they get.
    return { name, read: typeof value === 'object' ? () => defaultValue(type, json) : () => value };
  };
  // Compiled at the first use, since a record may contain itself.
  let steps: readonly { readonly name: string | undefined; readonly read: Read }[] | undefined;
  const { isEmpty } = projection;
  return (reader) => {
    steps ??= fields.flatMap(stepOf);
    reader.enter();
    reader.count(fields.length);
    const record: Record<string, unknown> | undefined = isEmpty ? undefined : {};
    for (let at = 0; at < steps.length; at++) {
      const { name, read } = steps[at]!;
      const value = read(reader);
      if (name !== undefined) setField(record!, name, value);
    }
    reader.leave();
    return record;
  };
}

function arrayReader(read: Read): Read {
  return (reader) => {
    const items: unknown[] = [];
    reader.enter();
    for (let count = readBlock(reader); count > 0; count = readBlock(reader))
      for (; count > 0; count--) items.push(read(reader));
    reader.leave();
    return items;
  };
}

function mapReader(read: Read): Read {
  return (reader) => {
    const entries: Record<string, unknown> = {};
    reader.enter();
    for (let count = readBlock(reader); count > 0; count = readBlock(reader))
      for (; count > 0; count--) setField(entries, reader.text(reader.safeZigzag()), read(reader));
    reader.leave();
    return entries;
  };
}

/** Reads the item count of a block. A negative count is followed by the block's size in bytes. */
function readBlock(reader: ByteReader): number {
  const count = reader.safeZigzag();
  if (count < 0) reader.safeZigzag();
  reader.count(Math.abs(count));
  return Math.abs(count);
}
