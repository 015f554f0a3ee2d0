// Reads the parameters of PostgreSQL's clients. Each becomes a literal of the query.
import { literal } from '../engine/typed-values.ts';
import type { PostgresRequest } from '../messages.ts';
import { stateError } from '../sql-error.ts';
import { UNKNOWN, type Value } from '../translation/value.ts';
import { arrayText } from './computed/input.ts';
import type { Casts } from './dialect/casts.ts';
import { doubleText, floatText, numericText } from './numbers.ts';
import { DAY_MICROS, dateParts, EPOCH_DAYS, intervalText, Timestamps, timeText } from './times.ts';
import { type PostgresType, type ScalarName, typeOfOid } from './types.ts';
import { Fields, isBinaryAt, utf8 } from './wire.ts';

/** The types with which a client leaves the choice to the server. */
export const isUntyped = (oid: number): boolean => oid === 0 || oid === 705;

/** Throws SqlError. A parameter without a value is null. */
export function parameterValue(request: PostgresRequest, number: number, casts: Casts): Value {
  const oid = request.types[number - 1];
  if (oid === undefined) throw stateError('42601', 'write parameters as $1, $2 and so on');
  const type = typeOfOid(oid);
  if (type === undefined && !isUntyped(oid))
    throw stateError('0A000', `parameter $${number} has the unsupported type ${oid}`, 'send it as text');
  const text = readText(request, number, type);
  if (text?.includes('\0')) throw stateError('22021', `parameter $${number} has a zero byte`, 'send it as bytea');
  const value = { sql: text === null ? 'NULL' : literal(text), own: UNKNOWN, literal: text };
  if (type === undefined) return { ...value, parameter: number - 1 };
  const scalar = type.own === 'VARCHAR' ? 'text' : type.scalar;
  return casts.cast(value, type.isArray ? `${scalar}[]` : scalar);
}

function readText(
  { values, valueFormats }: PostgresRequest,
  number: number,
  type: PostgresType | undefined,
): string | null {
  const given = values[number - 1] ?? null;
  if (given === null) return null;
  const bytes = Buffer.from(given.buffer, given.byteOffset, given.length);
  if (type === undefined || !isBinaryAt(valueFormats, number - 1)) return utf8(bytes);
  const { scalar, isArray, size } = type;
  try {
    if (size > 0 && bytes.length !== size) throw new Error(`it has ${bytes.length} bytes`);
    return isArray ? arrayText(binaryItems(scalar, bytes)) : fromBinary(scalar, bytes);
  } catch (error) {
    throw stateError(
      '22P03',
      `parameter $${number} is no valid ${scalar}${isArray ? '[]' : ''}: ${(error as Error).message}`,
    );
  }
}

function fromBinary(scalar: ScalarName, bytes: Buffer): string {
  switch (scalar) {
    case 'bool':
      return String(bytes.readUint8() !== 0);
    case 'int2':
    case 'int4':
      return String(bytes.readIntBE(0, bytes.length));
    case 'int8':
      return String(bytes.readBigInt64BE());
    case 'float4':
      return floatText(bytes.readFloatBE());
    case 'float8':
      return doubleText(bytes.readDoubleBE());
    case 'numeric':
      return numericText(bytes);
    case 'bytea':
      return `\\x${bytes.toString('hex')}`;
    case 'uuid':
      return bytes.toString('hex');
    case 'time':
      return timeText(bytes.readBigInt64BE());
    case 'interval':
      return intervalText(bytes.readInt32BE(12), bytes.readInt32BE(8), bytes.readBigInt64BE());
    case 'date':
      return infinityIn(bytes) ?? dateParts(bytes.readInt32BE() + EPOCH_DAYS).join('');
    case 'timestamp':
    case 'timestamptz': {
      const micros = bytes.readBigInt64BE() + BigInt(EPOCH_DAYS * DAY_MICROS);
      const timestamps = new Timestamps(scalar === 'timestamp' ? undefined : 'UTC');
      return infinityIn(bytes) ?? timestamps.text(micros);
    }
    default:
      // The first byte of jsonb is its version.
      return utf8(scalar === 'jsonb' ? bytes.subarray(1) : bytes);
  }
}

/** The highest and the lowest integer mean infinity. */
function infinityIn(bytes: Buffer): string | undefined {
  const hex = bytes.toString('hex');
  if (/^7f+$/.test(hex)) return 'infinity';
  return /^80+$/.test(hex) ? '-infinity' : undefined;
}

function binaryItems(scalar: ScalarName, bytes: Buffer): (string | null)[] {
  const fields = new Fields(bytes);
  const dimensions = fields.int32();
  if (dimensions > 1) throw new Error('it has several dimensions');
  // Whether there is a null, the type, and the dimension's length and first index.
  fields.bytes(8 + 8 * dimensions);
  const items: (string | null)[] = [];
  while (fields.left > 0) {
    const item = fields.sized();
    items.push(item && fromBinary(scalar, item));
  }
  return items;
}
