import { isUtf8 } from 'node:buffer';
import { type ByteReader, DecodeError, exactInteger, shortFloat } from '../values/byte-reader.ts';

const FIELD_NUMBER_MAX = 2 ** 29 - 1;

/** Wire types, stored in the lower three bits of a field's tag. */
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

export function readScalar(type: string, reader: ByteReader, allowsAnyBytes = false): unknown {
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
    case 'string': {
      const start = reader.skip(Number(reader.varint()));
      const text = bytes.toString('utf8', start, reader.position);
      if (allowsAnyBytes || !text.includes('\ufffd') || isUtf8(bytes.subarray(start, reader.position))) return text;
      throw new DecodeError(`the text at byte ${start} is no UTF-8`);
    }
    case 'bytes':
      return reader.take(Number(reader.varint()));
    case 'bool':
      return Number(reader.varint()) !== 0;
    case 'sint32': {
      const value = reader.varint();
      const low = typeof value === 'number' ? value >>> 0 : Number(BigInt.asUintN(32, value));
      return (low >>> 1) ^ -(low & 1);
    }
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
      // Negative int32 and enum values take ten bytes.
      const value = reader.varint();
      return typeof value === 'number' && value < 0x80000000 ? value : Number(BigInt.asIntN(32, BigInt(value)));
    }
  }
}

export function skip(reader: ByteReader, id: number, wire: number): void {
  if (id === 0 || id > FIELD_NUMBER_MAX) throw new DecodeError(`${id} is the number of no field`);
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
