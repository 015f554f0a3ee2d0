import { isUtf8 } from 'node:buffer';
import { scaled, unsignedInteger } from '../values/big-numbers.ts';
import { type ByteReader, DecodeError, exactInteger, fieldName, setField, shortFloat } from '../values/byte-reader.ts';
import { momentText, uuidText } from '../values/moments.ts';

/** CBOR (RFC 8949). */

const BREAK = Symbol('break');
const INDEFINITE = 31;

export function readCbor(reader: ByteReader): unknown {
  const value = readItem(reader);
  if (value === BREAK) throw new DecodeError('a break stands outside of any value');
  return value;
}

function readItem(reader: ByteReader): unknown {
  reader.count();
  const initial = reader.byte();
  const [major, info] = [initial >> 5, initial & 31];
  if (major === 7) return readSimple(reader, info);
  const isIndefinite = info === INDEFINITE;
  if (isIndefinite && (major < 2 || major === 6)) throw new DecodeError(`0x${initial.toString(16)} begins no value`);
  const argument = isIndefinite ? -1 : readArgument(reader, info);
  switch (major) {
    case 0:
      return argument;
    case 1:
      return typeof argument === 'number' && argument < Number.MAX_SAFE_INTEGER
        ? -1 - argument
        : -1n - BigInt(argument);
    case 2:
      return isIndefinite ? Buffer.concat(chunks(reader, 2)) : reader.take(Number(argument));
    case 3:
      return text(isIndefinite ? Buffer.concat(chunks(reader, 3)) : reader.take(Number(argument)));
    case 6:
      return readTagged(reader, argument);
    default:
      return nested(reader, () => (major === 4 ? readArray(reader, argument) : readMap(reader, argument)));
  }
}

function nested<Result>(reader: ByteReader, read: () => Result): Result {
  reader.enter();
  const result = read();
  reader.leave();
  return result;
}

function readArgument(reader: ByteReader, info: number): number | bigint {
  if (info < 24) return info;
  if (info > 27) throw new DecodeError(`a length of kind ${info} does not exist`);
  const size = 1 << (info - 24);
  const at = reader.skip(size);
  return size === 8 ? exactInteger(reader.bytes.readBigUInt64BE(at)) : reader.bytes.readUIntBE(at, size);
}

/** Reads the chunks of an indefinite-length string. */
function chunks(reader: ByteReader, major: number): Buffer[] {
  const parts: Buffer[] = [];
  for (let initial = reader.byte(); initial !== 0xff; initial = reader.byte()) {
    reader.count();
    if (initial >> 5 !== major || (initial & 31) === INDEFINITE)
      throw new DecodeError('a string has parts of another type');
    parts.push(reader.take(Number(readArgument(reader, initial & 31))));
  }
  return parts;
}

function text(bytes: Buffer): string {
  if (!isUtf8(bytes)) throw new DecodeError('a text is no UTF-8');
  return bytes.toString('utf8');
}

function readArray(reader: ByteReader, length: number | bigint): unknown[] {
  const values: unknown[] = [];
  while (length === -1 || values.length < length) {
    const value = readItem(reader);
    if (value === BREAK && length === -1) break;
    if (value === BREAK) throw new DecodeError('an array ends too early');
    values.push(value);
  }
  return values;
}

function readMap(reader: ByteReader, length: number | bigint): Record<string, unknown> {
  const fields: Record<string, unknown> = {};
  for (let count = 0; length === -1 || count < length; count++) {
    const name = readItem(reader);
    if (name === BREAK && length === -1) break;
    const value = name === BREAK ? BREAK : readItem(reader);
    if (value === BREAK) throw new DecodeError('a map ends too early');
    setField(fields, fieldName(name), value);
  }
  return fields;
}

function readSimple(reader: ByteReader, info: number): unknown {
  switch (info) {
    case 20:
      return false;
    case 21:
      return true;
    case 22:
    case 23:
      return null;
    case 24:
      return reader.byte();
    case 25:
      return halfFloat(reader.bytes.readUInt16BE(reader.skip(2)));
    case 26:
      return shortFloat(reader.bytes.readFloatBE(reader.skip(4)));
    case 27:
      return reader.bytes.readDoubleBE(reader.skip(8));
    case INDEFINITE:
      return BREAK;
    default:
      throw new DecodeError(`the simple value ${info} does not exist`);
  }
}

function halfFloat(bits: number): number {
  const [exponent, fraction] = [(bits >> 10) & 31, bits & 1023];
  const size = exponent === 0 ? fraction * 2 ** -24 : (1024 + fraction) * 2 ** (exponent - 25);
  const value = exponent === 31 ? (fraction === 0 ? Number.POSITIVE_INFINITY : Number.NaN) : size;
  return bits & 0x8000 ? -value : value;
}

/** Applies the tags that change a value's meaning; purely descriptive tags are ignored. */
function readTagged(reader: ByteReader, tag: number | bigint): unknown {
  const content = nested(reader, () => readCbor(reader));
  switch (tag) {
    case 1: {
      const isTime = typeof content === 'number' && Number.isFinite(content);
      return isTime ? momentText(Math.round(content * 1_000), 1_000) : content;
    }
    case 2:
      return Buffer.isBuffer(content) ? (unsignedInteger(content) ?? content) : content;
    case 3: {
      const value = Buffer.isBuffer(content) ? unsignedInteger(content) : undefined;
      return value === undefined ? content : -1n - value;
    }
    case 4: {
      const [exponent, mantissa] = Array.isArray(content) ? content : [];
      const isDecimal =
        Number.isInteger(exponent) && Math.abs(exponent) < 1_000 && /^(number|bigint)$/.test(typeof mantissa);
      return isDecimal ? scaled(BigInt(mantissa), -exponent) : content;
    }
    case 37:
      return Buffer.isBuffer(content) && content.length === 16 ? uuidText(content) : content;
    default:
      return content;
  }
}
