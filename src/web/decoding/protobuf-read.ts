import type { MessageField, MessageType, ProtobufTypes } from '../schemas/index.ts';
import { type ByteReader, DecodeError, exactInteger, setField, shortFloat } from './byte-reader.ts';
import { wellKnown } from './protobuf-well-known.ts';

/** How a field is written, in the lower three bits of its tag. */
export const Wire = { Varint: 0, Fixed64: 1, Length: 2, Start: 3, End: 4, Fixed32: 5 } as const;

const WIRE_TYPES: Readonly<Record<string, number>> = {
  double: Wire.Fixed64,
  fixed64: Wire.Fixed64,
  sfixed64: Wire.Fixed64,
  float: Wire.Fixed32,
  fixed32: Wire.Fixed32,
  sfixed32: Wire.Fixed32,
  string: Wire.Length,
  bytes: Wire.Length,
  message: Wire.Length,
};

export function wireType(type: string): number {
  return WIRE_TYPES[type] ?? Wire.Varint;
}

/**
 * Reads a message up to the end of the reader, or to the end tag of `group`. Fields have the names of the schema. Those that cannot be
 * absent have their default value, unknown ones are left out, and enums are names. Types of google.protobuf are as in Protobuf's JSON.
 */
export function readMessage(schema: ProtobufTypes, type: MessageType, reader: ByteReader, group?: number): unknown {
  reader.enter();
  reader.count(1 + type.fields.length);
  const found = new Map<MessageField, unknown>();
  while (group !== undefined || reader.left > 0) {
    const tag = Number(reader.varint());
    const [id, wire] = [Math.floor(tag / 8), tag % 8];
    if (wire === Wire.End && id === group) break;
    const field = type.byId.get(id);
    if (field === undefined || !readField(schema, field, wire, reader, found)) skip(reader, id, wire);
  }
  reader.leave();
  const fields: Record<string, unknown> = {};
  for (const field of type.fields) {
    if (found.has(field)) setField(fields, field.name, found.get(field));
    else if (!field.hasPresence) setField(fields, field.name, defaultOf(field));
  }
  if (type.name === 'google.protobuf.Any') return readAny(schema, fields, reader);
  const value = wellKnown(type.name)?.fromMessage(fields);
  return value === undefined ? fields : value;
}

/** A message of any type, which it names by an address that ends with its name. */
function readAny(schema: ProtobufTypes, fields: Record<string, unknown>, reader: ByteReader): unknown {
  const url = String(fields['type_url']);
  const type = schema.find(url.slice(url.lastIndexOf('/') + 1));
  if (type === undefined) return fields;
  const { position, end } = reader;
  const bytes = fields['value'] as Buffer;
  reader.position = bytes.length === 0 ? position : bytes.byteOffset - reader.bytes.byteOffset;
  reader.end = reader.position + bytes.length;
  const value = readMessage(schema, type, reader);
  reader.position = position;
  reader.end = end;
  return value?.constructor === Object ? { '@type': url, ...value } : { '@type': url, value };
}

/** False if the field is not written as its type demands. */
function readField(
  schema: ProtobufTypes,
  field: MessageField,
  wire: number,
  reader: ByteReader,
  found: Map<MessageField, unknown>,
): boolean {
  if (field.keyType !== undefined) {
    if (wire !== Wire.Length) return false;
    const entries = (found.get(field) ?? {}) as Record<string, unknown>;
    found.set(field, entries);
    within(reader, () => readEntry(schema, field, reader, entries));
    return true;
  }
  const expected = field.isDelimited ? Wire.Start : wireType(field.type);
  const isPacked = field.isRepeated && wire === Wire.Length && expected !== Wire.Length;
  if (wire !== expected && !isPacked) return false;
  const read = (): unknown => readValue(schema, field, reader);
  if (!field.isRepeated) {
    found.set(field, read());
    return true;
  }
  const values = (found.get(field) ?? []) as unknown[];
  found.set(field, values);
  if (isPacked)
    within(reader, () => {
      while (reader.left > 0) values.push(read());
    });
  else values.push(read());
  return true;
}

function readEntry(
  schema: ProtobufTypes,
  field: MessageField,
  reader: ByteReader,
  entries: Record<string, unknown>,
): void {
  let key: unknown = field.keyType === 'string' ? '' : field.keyType === 'bool' ? false : 0;
  let value: unknown;
  while (reader.left > 0) {
    const tag = Number(reader.varint());
    if (tag === 8 + wireType(field.keyType!)) key = readScalar(field.keyType!, reader);
    else if (tag === 16 + wireType(field.type)) value = readValue(schema, field, reader);
    else skip(reader, Math.floor(tag / 8), tag % 8);
  }
  // Nothing is left here, so this is a message without fields.
  if (value === undefined)
    value = field.type === 'message' ? readMessage(schema, field.message(), reader) : scalarDefault(field);
  setField(entries, String(key), value);
}

/** Reads what has a length before it, with the reader ending there. */
function within(reader: ByteReader, read: () => void): void {
  const length = Number(reader.varint());
  const { end } = reader;
  const start = reader.skip(length);
  reader.position = start;
  reader.end = start + length;
  read();
  reader.end = end;
}

function readValue(schema: ProtobufTypes, field: MessageField, reader: ByteReader): unknown {
  if (field.type !== 'message') {
    const value = readScalar(field.type, reader);
    return field.type === 'enum' ? (field.symbols.get(value as number) ?? value) : value;
  }
  if (field.isDelimited) return readMessage(schema, field.message(), reader, field.id);
  let value: unknown;
  within(reader, () => {
    value = readMessage(schema, field.message(), reader);
  });
  return value;
}

function readScalar(type: string, reader: ByteReader): unknown {
  reader.count();
  const { bytes } = reader;
  switch (type) {
    case 'double':
      return bytes.readDoubleLE(reader.skip(8));
    case 'float':
      return shortFloat(bytes.readFloatLE(reader.skip(4)));
    case 'fixed64':
      return exactInteger(bytes.readBigUInt64LE(reader.skip(8)));
    case 'sfixed64':
      return exactInteger(bytes.readBigInt64LE(reader.skip(8)));
    case 'fixed32':
      return bytes.readUInt32LE(reader.skip(4));
    case 'sfixed32':
      return bytes.readInt32LE(reader.skip(4));
    case 'string':
      return reader.text(Number(reader.varint()));
    case 'bytes':
      return reader.take(Number(reader.varint()));
    case 'bool':
      return Number(reader.varint()) !== 0;
    case 'sint32':
    case 'sint64':
      return reader.zigzag();
    case 'uint64':
      return reader.varint();
    case 'uint32':
      return Number(BigInt.asUintN(32, BigInt(reader.varint())));
    case 'int64': {
      const value = reader.varint();
      return typeof value === 'number' ? value : exactInteger(BigInt.asIntN(64, value));
    }
    default: {
      // int32 and enum: negative ones take ten bytes.
      const value = reader.varint();
      return typeof value === 'number' && value < 0x80000000 ? value : Number(BigInt.asIntN(32, BigInt(value)));
    }
  }
}

function skip(reader: ByteReader, id: number, wire: number): void {
  if (id === 0) throw new DecodeError('0 is the number of no field');
  if (wire === Wire.Varint) reader.varint();
  else if (wire === Wire.Fixed64) reader.skip(8);
  else if (wire === Wire.Fixed32) reader.skip(4);
  else if (wire === Wire.Length) reader.skip(Number(reader.varint()));
  else if (wire === Wire.Start) {
    reader.enter();
    for (let tag = Number(reader.varint()); tag !== 8 * id + Wire.End; tag = Number(reader.varint()))
      skip(reader, Math.floor(tag / 8), tag % 8);
    reader.leave();
  } else throw new DecodeError(`the field ${id} is written in an unknown way (${wire})`);
}

function defaultOf(field: MessageField): unknown {
  if (field.keyType !== undefined) return {};
  return field.isRepeated ? [] : scalarDefault(field);
}

function scalarDefault({ type, symbols }: MessageField): unknown {
  if (type === 'string') return '';
  if (type === 'bytes') return Buffer.alloc(0);
  if (type === 'bool') return false;
  return type === 'enum' ? (symbols.get(0) ?? 0) : 0;
}
