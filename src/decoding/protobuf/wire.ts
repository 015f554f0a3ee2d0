import { isUtf8 } from 'node:buffer';
import { type ByteReader, DecodeError, exactInteger, shortFloat, textOf } from '../values/byte-reader.ts';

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

export type ReadScalar = (reader: ByteReader) => unknown;

/** A tag or a length. */
export function readSize(reader: ByteReader): number {
  const value = reader.varint();
  return typeof value === 'number' ? value : Number(value);
}

const SCALARS: Readonly<Record<string, ReadScalar>> = {
  double: (reader) => reader.bytes.readDoubleLE(reader.skip(8)),
  float: (reader) => shortFloat(reader.bytes.readFloatLE(reader.skip(4))),
  fixed64: (reader) => exactInteger(reader.bytes.readBigUInt64LE(reader.skip(8))),
  sfixed64: (reader) => exactInteger(reader.bytes.readBigInt64LE(reader.skip(8))),
  fixed32: (reader) => reader.bytes.readUInt32LE(reader.skip(4)),
  sfixed32: (reader) => reader.bytes.readInt32LE(reader.skip(4)),
  string: (reader) => {
    const start = reader.skip(readSize(reader));
    const text = textOf(reader.bytes, start, reader.position);
    if (text.includes('\ufffd')) checkUtf8(reader, start);
    return text;
  },
  bytes: (reader) => reader.take(readSize(reader)),
  bool: (reader) => readSize(reader) !== 0,
  sint32: (reader) => {
    const low = readLow(reader);
    return (low >>> 1) ^ -(low & 1);
  },
  sint64: (reader) => reader.zigzag(),
  uint64: (reader) => reader.varint(),
  uint32: (reader) => readLow(reader) >>> 0,
  int64: (reader) => {
    const value = reader.varint();
    return typeof value === 'number' ? value : exactInteger(BigInt.asIntN(64, value));
  },
};

/** The lower 32 bits of a varint, with a sign. Negative int32 and enum values take ten bytes. */
function readLow(reader: ByteReader): number {
  const value = reader.varint();
  return typeof value === 'number' ? value | 0 : Number(BigInt.asIntN(32, value));
}

export function scalarReader(type: string, allowsAnyBytes = false): ReadScalar {
  if (type === 'string' && allowsAnyBytes) return (reader) => reader.text(readSize(reader));
  return SCALARS[type] ?? readLow;
}

/** Rejects the same bytes as `scalarReader`. The function returns some number instead of the value. */
export function scalarChecker(type: string, allowsAnyBytes = false): ReadScalar {
  const wire = wireType(type);
  if (wire === Wire.Varint) return readSize;
  if (wire !== Wire.Length) return (reader) => reader.skip(wire === Wire.Fixed64 ? 8 : 4);
  if (type !== 'string' || allowsAnyBytes) return (reader) => reader.skip(readSize(reader));
  return (reader) => {
    const start = reader.skip(readSize(reader));
    const { bytes, position } = reader;
    // A loop is faster than native code only for a short text.
    let all = position - start > 128 ? 0x80 : 0;
    for (let at = start; at < position && all < 0x80; at++) all |= bytes[at]!;
    if (all >= 0x80) checkUtf8(reader, start);
    return start;
  };
}

function checkUtf8({ bytes, position }: ByteReader, start: number): void {
  if (!isUtf8(bytes.subarray(start, position))) throw new DecodeError(`the text at byte ${start} is no UTF-8`);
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
