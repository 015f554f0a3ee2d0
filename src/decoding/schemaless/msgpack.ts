import { isUtf8 } from 'node:buffer';
import { type ByteReader, DecodeError, exactInteger, fieldName, setField, shortFloat } from '../values/byte-reader.ts';
import { momentText } from '../values/moments.ts';

/** Reads MessagePack, as specified at github.com/msgpack/msgpack. */
export function readMessagePack(reader: ByteReader): unknown {
  reader.count();
  const { bytes } = reader;
  const type = reader.byte();
  if (type < 0x80) return type;
  if (type < 0x90) return readMap(reader, type & 15);
  if (type < 0xa0) return readArray(reader, type & 15);
  if (type < 0xc0) return readText(reader, type & 31);
  if (type >= 0xe0) return type - 0x100;
  switch (type) {
    case 0xc0:
      return null;
    case 0xc2:
      return false;
    case 0xc3:
      return true;
    case 0xc4:
    case 0xc5:
    case 0xc6:
      return reader.take(size(reader, type - 0xc4));
    case 0xc7:
    case 0xc8:
    case 0xc9:
      return readExtension(reader, size(reader, type - 0xc7));
    case 0xca:
      return shortFloat(bytes.readFloatBE(reader.skip(4)));
    case 0xcb:
      return bytes.readDoubleBE(reader.skip(8));
    case 0xcc:
    case 0xcd:
    case 0xce:
      return size(reader, type - 0xcc);
    case 0xcf:
      return exactInteger(bytes.readBigUInt64BE(reader.skip(8)));
    case 0xd0:
      return bytes.readInt8(reader.skip(1));
    case 0xd1:
      return bytes.readInt16BE(reader.skip(2));
    case 0xd2:
      return bytes.readInt32BE(reader.skip(4));
    case 0xd3:
      return exactInteger(bytes.readBigInt64BE(reader.skip(8)));
    case 0xd4:
    case 0xd5:
    case 0xd6:
    case 0xd7:
    case 0xd8:
      return readExtension(reader, 1 << (type - 0xd4));
    case 0xd9:
    case 0xda:
    case 0xdb:
      return readText(reader, size(reader, type - 0xd9));
    case 0xdc:
    case 0xdd:
      return readArray(reader, size(reader, type - 0xdb));
    case 0xde:
    case 0xdf:
      return readMap(reader, size(reader, type - 0xdd));
    default:
      throw new DecodeError('0xc1 begins no value');
  }
}

/** An unsigned integer of 1, 2 or 4 bytes. */
function size(reader: ByteReader, power: number): number {
  const length = 1 << power;
  return reader.bytes.readUIntBE(reader.skip(length), length);
}

function readText(reader: ByteReader, length: number): string {
  const bytes = reader.take(length);
  if (!isUtf8(bytes)) throw new DecodeError('a text is no UTF-8');
  return bytes.toString('utf8');
}

function readArray(reader: ByteReader, length: number): unknown[] {
  reader.enter();
  const values: unknown[] = [];
  for (let index = 0; index < length; index++) values.push(readMessagePack(reader));
  reader.leave();
  return values;
}

function readMap(reader: ByteReader, length: number): Record<string, unknown> {
  reader.enter();
  const fields: Record<string, unknown> = {};
  for (let index = 0; index < length; index++) {
    const name = readMessagePack(reader);
    setField(fields, fieldName(name), readMessagePack(reader));
  }
  reader.leave();
  return fields;
}

const TIMESTAMP = -1;

function readExtension(reader: ByteReader, length: number): unknown {
  const type = reader.bytes.readInt8(reader.skip(1));
  const data = reader.take(length);
  return (type === TIMESTAMP ? timestamp(data) : undefined) ?? { type, data };
}

function timestamp(data: Buffer): unknown {
  if (data.length === 4) return momentText(data.readUInt32BE() * 1_000, 1_000);
  let [seconds, nanos] = [0n, 0n];
  if (data.length === 8) {
    const both = data.readBigUInt64BE();
    [seconds, nanos] = [both & 0x3ffffffffn, both >> 34n];
  } else if (data.length === 12) [nanos, seconds] = [BigInt(data.readUInt32BE()), data.readBigInt64BE(4)];
  else return undefined;
  return momentText(seconds * 1_000_000_000n + nanos, 1_000_000_000);
}
