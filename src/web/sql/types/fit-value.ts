import { Decimal, quotedNumber } from '../../../decoding/index.ts';
import { EpochTime, epochTime, type WrittenTime, writtenTime } from '../../values/index.ts';
import {
  BOOLEAN,
  commonType,
  DATE,
  DEPTH_MAX,
  DOUBLE,
  decimalType,
  type FieldType,
  INTEGER,
  isNumber,
  isNumeral,
  JSON_TEXT,
  MIXED,
  NULL,
  NUMERAL,
  objectType,
  TEXT,
  type TimestampType,
} from './field-type.ts';

const INT64_MAX = 2n ** 63n - 1n;
const INT128_MAX = 2n ** 127n - 1n;
/** Programs print a double with up to this many digits. */
const DOUBLE_DIGITS = 17;
/** The range of years that 64-bit nanosecond timestamps cover. */
const NANOS_FROM_MS = Date.UTC(1678, 0);
const NANOS_TO_MS = Date.UTC(2262, 0);
const NO_FIELDS: FieldType = { kind: 'struct', fields: new Map() };
const NO_ITEMS: FieldType = { kind: 'list', item: NULL };

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) return false;
  return !(Array.isArray(value) || value instanceof Uint8Array || value instanceof Decimal);
}

export function isNumeric(value: unknown): value is number | bigint | Decimal {
  return Number.isFinite(value) || typeof value === 'bigint' || value instanceof Decimal;
}

/** The narrowest type for a decoded value and all values of `type`. Returns `type` itself if the value fits. */
export function fitValue(type: FieldType, value: unknown, depth = 1): FieldType {
  if (value === null || value === undefined) return type;
  const isArray = Array.isArray(value);
  if (!isArray && !isObject(value)) return commonType(type, scalarType(value, type));
  const own = commonType(type, depth > DEPTH_MAX ? JSON_TEXT : isArray ? NO_ITEMS : NO_FIELDS);
  if ('item' in own) {
    const item = Object.values(value).reduce<FieldType>((all, each) => fitValue(all, each, depth + 1), own.item);
    return item === own.item ? own : { kind: own.kind, item };
  }
  if (own.kind !== 'struct') return own;
  let fields: Map<string, FieldType> | undefined;
  for (const [name, each] of Object.entries(value)) {
    const old = own.fields.get(name);
    const fitted = fitValue(old ?? NULL, each, depth + 1);
    if (fitted === old) continue;
    fields ??= new Map(own.fields);
    fields.set(name, fitted);
  }
  return fields === undefined ? own : objectType(fields);
}

/**
 * Infers the type of a scalar. Some types apply only if `known`, the type from earlier values or a schema, has them.
 */
function scalarType(value: unknown, known: FieldType): FieldType {
  if (typeof value === 'boolean') return BOOLEAN;
  const unit = value instanceof EpochTime ? value.unit : known.kind === 'timestamp' ? known.unit : undefined;
  if (unit !== undefined) {
    const time = epochTime(value, unit);
    if (time !== undefined) return { ...timestampType({ ...time, hasZone: true }), isRewritten: true, unit };
    if (typeof value !== 'string' || quotedNumber(value) !== undefined) return MIXED;
  }
  if (typeof value === 'string') return stringType(value, known);
  if (!isNumeric(value)) return typeof value === 'number' ? DOUBLE : TEXT;
  if (known.kind !== 'decimal') {
    if (typeof value === 'number') return Number.isSafeInteger(value) ? INTEGER : DOUBLE;
    if (typeof value === 'bigint') return integerType(value);
  }
  if (!Number.isFinite(Number(value))) return MIXED;
  const { whole, scale, significant } = digitsOf(value);
  return known.kind !== 'decimal' && significant.length <= DOUBLE_DIGITS ? DOUBLE : decimalType(whole, scale);
}

function integerType(value: bigint): FieldType {
  if (Number.isSafeInteger(Number(value))) return INTEGER;
  if (value <= INT64_MAX && value >= -INT64_MAX - 1n) return { kind: 'integer', bits: 64 };
  return value <= INT128_MAX && value >= -INT128_MAX ? { kind: 'integer', bits: 128 } : MIXED;
}

function stringType(text: string, known: FieldType): FieldType {
  if (known.kind === 'text' && !isNumeral(known)) return TEXT;
  const number = quotedNumber(text);
  if (number !== undefined) return isNumber(known) ? scalarType(number, known) : NUMERAL;
  if (known.kind === 'double' && /^(NaN|-?Infinity)$/.test(text)) return DOUBLE;
  // The engine reads only years of four digits.
  if (!/^\d/.test(text)) return TEXT;
  const time = writtenTime(text);
  if (time === undefined) return TEXT;
  if (time.isDay && known.kind !== 'timestamp') return time.isIso ? DATE : { kind: 'date', isRewritten: true };
  return time.isIso && !time.isDay ? timestampType(time) : { ...timestampType(time), isRewritten: true };
}

function timestampType({ ms, nanos, hasZone }: Pick<WrittenTime, 'ms' | 'nanos' | 'hasZone'>): TimestampType {
  const isFar = ms < NANOS_FROM_MS || ms >= NANOS_TO_MS;
  return { kind: 'timestamp', hasNanos: nanos % 1_000 > 0, isFar, isLocal: !hasZone };
}

export interface Digits {
  /** The digits without leading and trailing zeros. */
  readonly significant: string;
  /** Position of the decimal point in `significant`; may be negative or beyond its end. */
  readonly point: number;
  /** How many digits the number needs before and after the point. */
  readonly whole: number;
  readonly scale: number;
}

export function digitsOf(value: number | bigint | Decimal): Digits {
  const [, whole = '', fraction = '', exponent = '0'] =
    /^-?(\d*)\.?(\d*)(?:[eE]([+-]?\d+))?$/.exec(String(value)) ?? [];
  const digits = `${whole}${fraction}`;
  const first = digits.search(/[1-9]/);
  if (first < 0) return { significant: '', point: 0, whole: 0, scale: 0 };
  let end = digits.length;
  while (digits[end - 1] === '0') end--;
  const point = whole.length + Number(exponent) - first;
  return {
    significant: digits.slice(first, end),
    point,
    whole: Math.max(0, point),
    scale: Math.max(0, end - first - point),
  };
}
