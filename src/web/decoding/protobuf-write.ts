import type { MessageField, MessageType } from '../schemas/index.ts';
import { ByteWriter, bytesOf, describe, doubleOf, EncodeError, integerOf, isObject, mismatch } from './byte-writer.ts';
import { Wire, wireType } from './protobuf-read.ts';
import { wellKnown } from './protobuf-well-known.ts';

/** Encodes a value from JSON as a message. Fields may have the names of the schema or those of Protobuf's JSON. Throws EncodeError. */
export function writeMessage(type: MessageType, value: unknown, place = 'the value'): Buffer {
  const known = wellKnown(type.name);
  const fields = known === undefined ? value : known.toMessage(value);
  if (!isObject(fields))
    throw new EncodeError(
      `${place} must be ${known === undefined ? 'an object' : `a ${type.name}`}, not ${describe(value)}`,
    );
  const writer = new ByteWriter();
  const names = new Map(
    type.fields.flatMap((field) => [[field.jsonName, field] as const, [field.name, field] as const]),
  );
  for (const [name, content] of Object.entries(fields)) {
    const field = names.get(name);
    if (field === undefined)
      throw new EncodeError(`${place} has a field ${JSON.stringify(name)}, which ${type.name} does not have`);
    // Null stands for an absent field, except where it is a value.
    const isNull = content === null && !(field.type === 'message' && field.message().name === 'google.protobuf.Value');
    if (!isNull) writeField(writer, field, content, place === 'the value' ? name : `${place}.${name}`);
  }
  return writer.finish();
}

function writeField(writer: ByteWriter, field: MessageField, value: unknown, place: string): void {
  if (field.keyType !== undefined) {
    if (!isObject(value)) throw mismatch(place, 'an object', value);
    for (const [key, item] of Object.entries(value)) {
      const entry = new ByteWriter();
      entry.varint(8 + wireType(field.keyType));
      writeScalar(entry, field.keyType, field.keyType === 'bool' ? key === 'true' : key, place);
      entry.varint(16 + wireType(field.type));
      writeValue(entry, field, item, `${place}[${JSON.stringify(key)}]`);
      const bytes = entry.finish();
      writer.varint(8 * field.id + Wire.Length);
      writer.varint(bytes.length);
      writer.bytes(bytes);
    }
    return;
  }
  if (field.isRepeated && !Array.isArray(value)) throw mismatch(place, 'an array', value);
  const values = field.isRepeated ? (value as unknown[]) : [value];
  const wire = field.isDelimited ? Wire.Start : wireType(field.type);
  if (field.isPacked && field.isRepeated && wire !== Wire.Length && wire !== Wire.Start) {
    if (values.length === 0) return;
    const packed = new ByteWriter();
    for (const [index, each] of values.entries()) writeValue(packed, field, each, `${place}[${index}]`);
    const bytes = packed.finish();
    writer.varint(8 * field.id + Wire.Length);
    writer.varint(bytes.length);
    writer.bytes(bytes);
    return;
  }
  for (const [index, each] of values.entries()) {
    writer.varint(8 * field.id + wire);
    writeValue(writer, field, each, field.isRepeated ? `${place}[${index}]` : place);
    if (field.isDelimited) writer.varint(8 * field.id + Wire.End);
  }
}

function writeValue(writer: ByteWriter, field: MessageField, value: unknown, place: string): void {
  if (field.type === 'enum') {
    const number = [...field.symbols].find(([, name]) => name === value)?.[0] ?? integerOf(value, 32);
    if (number === undefined)
      throw mismatch(place, `one of ${[...field.symbols.values()].slice(0, 20).join(', ')}`, value);
    writer.varint(number);
  } else if (field.type === 'message') {
    const bytes = writeMessage(field.message(), value, place);
    if (!field.isDelimited) writer.varint(bytes.length);
    writer.bytes(bytes);
  } else writeScalar(writer, field.type, value, place);
}

function writeScalar(writer: ByteWriter, type: string, value: unknown, place: string): void {
  switch (type) {
    case 'string':
    case 'bytes': {
      const bytes = type === 'bytes' ? bytesOf(value) : typeof value === 'string' ? Buffer.from(value) : undefined;
      if (bytes === undefined) throw mismatch(place, type === 'bytes' ? 'bytes in Base64' : 'a text', value);
      writer.varint(bytes.length);
      writer.bytes(bytes);
      return;
    }
    case 'bool':
      if (typeof value !== 'boolean') throw mismatch(place, 'true or false', value);
      writer.varint(value ? 1 : 0);
      return;
    case 'float':
    case 'double': {
      const double = doubleOf(value, type === 'float' ? 32 : 64);
      if (double === undefined) throw mismatch(place, 'a number', value);
      if (type === 'float') writer.float(double);
      else writer.double(double);
      return;
    }
    default: {
      const bits = type.endsWith('64') ? 64 : 32;
      const integer = integerOf(value, bits, type.startsWith('u') || type.startsWith('fixed'));
      if (integer === undefined) throw mismatch(place, `an integer (${type})`, value);
      if (type.includes('fixed')) {
        writer.fixed(integer, bits);
        return;
      }
      if (type.startsWith('s')) writer.zigzag(integer);
      else writer.varint(integer);
      return;
    }
  }
}
