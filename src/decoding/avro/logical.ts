// Converts the numbers and bytes of Avro's logical types to and from JSON.
import { parseIsoDate } from '../../base/index.ts';
import type { Logical } from '../../schemas/index.ts';
import {
  decimalParts,
  POWERS_OF_TEN,
  SCALE_MAX,
  scaled,
  signedBytes,
  signedInteger,
  unscaled,
} from '../values/big-numbers.ts';
import { ByteReader } from '../values/byte-reader.ts';
import { ByteWriter, integerOf, isObject, numberText } from '../values/byte-writer.ts';
import {
  dateText,
  momentText,
  parseLocalMoment,
  parseMoment,
  parseTime,
  parseUuid,
  timeText,
  uuidText,
} from '../values/moments.ts';

const DURATION_PARTS = ['months', 'days', 'millis'];

export function fromInteger(value: number | bigint, { kind, units }: Logical): unknown {
  if (kind === 'date') return dateText(value);
  if (kind === 'time') return timeText(value, units);
  return momentText(value, units, kind === 'timestamp' ? 'Z' : '');
}

/** Returns undefined if the text is not a valid date or time of this kind. */
export function toInteger(text: string, { kind, units }: Logical): number | bigint | undefined {
  if (kind === 'date') return parseIsoDate(text);
  if (kind === 'time') return parseTime(text, units);
  return kind === 'timestamp' ? parseMoment(text, units) : parseLocalMoment(text, units);
}

export function fromBytes(bytes: Buffer, logical: Logical | undefined): unknown {
  if (logical === undefined) return bytes;
  if (logical.kind === 'uuid') return uuidText(bytes);
  if (logical.kind === 'duration')
    return { months: bytes.readUInt32LE(0), days: bytes.readUInt32LE(4), millis: bytes.readUInt32LE(8) };
  if (logical.kind === 'decimal') return decimalOfBytes(bytes, logical.scale) ?? bytes;
  const reader = new ByteReader(bytes);
  return decimalOfBytes(reader.take(reader.safeZigzag()), reader.safeZigzag()) ?? bytes;
}

export function decimalOfBytes(bytes: Buffer, scale: number): unknown {
  // Six bytes have at most 15 digits, which a double keeps.
  if (bytes.length > 0 && bytes.length <= 6 && scale >= 0 && scale < POWERS_OF_TEN.length)
    return bytes.readIntBE(0, bytes.length) / POWERS_OF_TEN[scale]!;
  const digits = signedInteger(bytes);
  return digits === undefined || Math.abs(scale) > SCALE_MAX ? undefined : scaled(digits, scale);
}

/** Returns undefined if the value is not valid for the logical type. `size`: the length of a fixed type. */
export function toBytes(value: unknown, logical: Logical, size?: number): Buffer | undefined {
  if (logical.kind === 'uuid') return typeof value === 'string' ? parseUuid(value) : undefined;
  if (logical.kind === 'duration') return durationBytes(value);
  const text = numberText(value) ?? '';
  if (logical.kind === 'decimal') {
    const digits = unscaled(text, logical.scale);
    const fits = digits !== undefined && String(digits).replace('-', '').length <= logical.precision!;
    return fits ? signedBytes(digits, size) : undefined;
  }
  const parts = decimalParts(text);
  if (parts === undefined) return undefined;
  const writer = new ByteWriter();
  const digits = signedBytes(parts.digits)!;
  writer.zigzag(digits.length);
  writer.bytes(digits);
  writer.zigzag(parts.scale);
  return writer.finish();
}

function durationBytes(value: unknown): Buffer | undefined {
  if (!isObject(value) || Object.keys(value).some((name) => !DURATION_PARTS.includes(name))) return undefined;
  const bytes = Buffer.alloc(12);
  for (const [index, name] of DURATION_PARTS.entries()) {
    const part = integerOf(value[name] ?? 0, 32, true);
    if (part === undefined) return undefined;
    bytes.writeUInt32LE(Number(part), 4 * index);
  }
  return bytes;
}

/** Describes the valid values of a logical type, for error messages. */
export function expectation({ kind, units, scale, precision }: Logical): string {
  const decimals = `with at most ${Math.log10(units)} decimals`;
  return {
    date: 'a date such as 2026-01-31',
    time: `a time of day such as 12:30:00, ${decimals}`,
    timestamp: `a time such as 2026-01-31T12:30:00Z, ${decimals}`,
    'local-timestamp': `a time without a zone such as 2026-01-31T12:30:00, ${decimals}`,
    decimal: `a number with at most ${precision! - scale} digits before the point and ${scale} after it`,
    'big-decimal': 'a number',
    uuid: 'a UUID',
    duration: 'an object with the whole numbers months, days and millis',
  }[kind];
}
