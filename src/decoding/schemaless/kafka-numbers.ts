// Sizes in bytes of the numbers that Kafka's ShortSerializer, IntegerSerializer, LongSerializer, FloatSerializer and
// DoubleSerializer write: big-endian, without a type marker.

import type { Decoded, NumberFormat } from '../types.ts';
import { exactInteger, shortFloat } from '../values/byte-reader.ts';
import { describe, doubleOf, EncodeError, integerOf } from '../values/byte-writer.ts';

const SIZES: Readonly<Record<NumberFormat, number>> = { int16: 2, int32: 4, int64: 8, float32: 4, float64: 8 };

export function isNumberFormat(format: string | undefined): format is NumberFormat {
  return format !== undefined && Object.hasOwn(SIZES, format);
}

export function readNumber(format: NumberFormat, bytes: Buffer): Decoded {
  if (bytes.length === SIZES[format]) return { format, schemaId: null, value: numberIn(format, bytes) };
  const reason = `this is no ${format}: it has ${bytes.length} bytes, not ${SIZES[format]}`;
  return { format: 'binary', schemaId: null, value: bytes, reason };
}

function numberIn(format: NumberFormat, bytes: Buffer): number | bigint {
  if (format === 'int64') return exactInteger(bytes.readBigInt64BE());
  if (format === 'float64') return bytes.readDoubleBE();
  return format === 'float32' ? shortFloat(bytes.readFloatBE()) : bytes.readIntBE(0, bytes.length);
}

/**
 * Reads an otherwise unrecognized key as an integer. Counts, ids and times begin with a small byte, or with 0xff if
 * they are negative; floating-point numbers and most hashes do not.
 */
export function recognizeInteger(bytes: Buffer): Decoded | undefined {
  if (bytes[0]! >= 0x20 && bytes[0] !== 0xff) return undefined;
  if (bytes.length === 8) return readNumber('int64', bytes);
  return bytes.length === 4 ? readNumber('int32', bytes) : undefined;
}

/** Takes a number, or its text. Throws EncodeError. */
export function writeNumber(format: NumberFormat, value: unknown): Buffer {
  const bytes = Buffer.alloc(SIZES[format]);
  const isFloat = format === 'float32' || format === 'float64';
  const number = isFloat ? doubleOf(value, 8 * bytes.length) : integerOf(value, 8 * bytes.length);
  if (number === undefined) throw new EncodeError(`it must be a number that fits ${format}, not ${describe(value)}`);
  if (format === 'float32') bytes.writeFloatBE(Number(number));
  else if (format === 'float64') bytes.writeDoubleBE(Number(number));
  else if (format === 'int64') bytes.writeBigInt64BE(BigInt(number));
  else bytes.writeIntBE(Number(number), 0, bytes.length);
  return bytes;
}
