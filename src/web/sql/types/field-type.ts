import type { TimeUnit } from '../../../config/index.ts';

/** The type of a field in record values. Types are immutable: a value that does not fit yields a new, wider type. */
export type FieldType =
  /** No value was seen yet. */
  | { readonly kind: 'null' }
  | { readonly kind: 'boolean' }
  /** `bits` is 53 while a double holds every value. */
  | { readonly kind: 'integer'; readonly bits: 53 | 64 | 128 }
  /**
   * `isRounded`: some values have more digits than a double or a decimal holds. `isLarge`: some are doubles beyond 2^53,
   * whose JSON looks like an integer.
   */
  | { readonly kind: 'double'; readonly isRounded?: boolean; readonly isLarge?: boolean }
  /** Digits before and after the point. */
  | { readonly kind: 'decimal'; readonly whole: number; readonly scale: number }
  /** `isRewritten`: some values are in another notation than ISO 8601, which takes longer to read. */
  | { readonly kind: 'date'; readonly isRewritten?: boolean }
  | TimestampType
  /**
   * Holds any value: strings unchanged, everything else as JSON text. But `isNumeral` holds only strings: those that
   * were seen are numbers in quotes, so a number among them makes the field numeric.
   */
  | { readonly kind: 'text'; readonly isMixed?: boolean; readonly isNumeral?: boolean }
  /** A mix of objects and arrays, or a value that exceeds the limits. */
  | { readonly kind: 'json' }
  | StructType
  | { readonly kind: 'list' | 'map'; readonly item: FieldType };

export interface TimestampType {
  readonly kind: 'timestamp';
  readonly hasNanos: boolean;
  /** Some values are outside the range of nanosecond timestamps. */
  readonly isFar: boolean;
  /** No value names its zone. */
  readonly isLocal: boolean;
  /** Some values are days, numbers, or in another notation than ISO 8601. */
  readonly isRewritten?: boolean | undefined;
  /** Numbers are times in this unit. */
  readonly unit?: TimeUnit | undefined;
}

export interface StructType {
  readonly kind: 'struct';
  readonly fields: ReadonlyMap<string, FieldType>;
}

export const NULL: FieldType = { kind: 'null' };
export const BOOLEAN: FieldType = { kind: 'boolean' };
export const INTEGER: FieldType = { kind: 'integer', bits: 53 };
export const DOUBLE: FieldType = { kind: 'double' };
export const ROUNDED: FieldType = { kind: 'double', isRounded: true };
export const DATE: FieldType = { kind: 'date' };
export const TIMESTAMP: TimestampType = { kind: 'timestamp', hasNanos: false, isFar: false, isLocal: false };
export const LOCAL_TIMESTAMP: FieldType = { ...TIMESTAMP, isLocal: true };
export const NUMERAL: FieldType = { kind: 'text', isNumeral: true };
export const TEXT: FieldType = { kind: 'text' };
export const MIXED: FieldType = { kind: 'text', isMixed: true };
export const JSON_TEXT: FieldType = { kind: 'json' };

/** An object with more fields is typed as a map. */
export const FIELDS_MAX = 500;
/** Values nested deeper than this have the type JSON. */
export const DEPTH_MAX = 12;
const DECIMAL_DIGITS_MAX = 38;
const INTEGER_DIGITS = { 53: 16, 64: 19, 128: 39 };

export function decimalType(whole: number, scale: number): FieldType {
  return whole + scale > DECIMAL_DIGITS_MAX ? ROUNDED : { kind: 'decimal', whole, scale };
}

export function isNested(type: FieldType): boolean {
  return type.kind === 'struct' || type.kind === 'list' || type.kind === 'map' || type.kind === 'json';
}

/** The narrowest type that holds the values of both types. Returns `a` itself if `b` adds nothing. */
export function commonType(a: FieldType, b: FieldType): FieldType {
  if (a === b || b.kind === 'null') return a;
  if (a.kind === 'null') return b;
  const common = isNested(a) && isNested(b) ? commonNested(a, b) : commonScalar(a, b);
  return !isNested(a) && JSON.stringify(common) === JSON.stringify(a) ? a : common;
}

function commonScalar(a: FieldType, b: FieldType): FieldType {
  if (isNumber(a) && isNumber(b)) return commonNumber(a, b);
  if (isNumeral(a) && isNumber(b)) return b;
  if (isNumber(a) && isNumeral(b)) return a;
  if (a.kind === 'date' && b.kind === 'date') return b.isRewritten === true ? b : a;
  const [first, second] = [asTimestamp(a, b), asTimestamp(b, a)];
  if (first !== undefined && second !== undefined) return commonTimestamp(first, second);
  if (isString(a) && isString(b)) return a.kind === b.kind && isNumeral(a) === isNumeral(b) ? a : TEXT;
  return a.kind === b.kind && a.kind !== 'text' ? a : MIXED;
}

/** A day is its midnight beside a time, and a number is a time beside one that has a unit. */
function asTimestamp(type: FieldType, other: FieldType): TimestampType | undefined {
  if (type.kind === 'timestamp') return type;
  if (type.kind === 'date') return { ...TIMESTAMP, isLocal: true, isRewritten: true };
  return other.kind === 'timestamp' && other.unit !== undefined && (isNumber(type) || isNumeral(type))
    ? other
    : undefined;
}

function commonTimestamp(a: TimestampType, b: TimestampType): TimestampType {
  return {
    ...a,
    hasNanos: a.hasNanos || b.hasNanos,
    isFar: a.isFar || b.isFar,
    isLocal: a.isLocal && b.isLocal,
    isRewritten: a.isRewritten ?? b.isRewritten,
    unit: a.unit ?? b.unit,
  };
}

type NumberType = FieldType & { readonly kind: 'integer' | 'double' | 'decimal' };

export function isNumeral(type: FieldType): boolean {
  return type.kind === 'text' && type.isNumeral === true;
}

export function isNumber(type: FieldType): type is NumberType {
  return type.kind === 'integer' || type.kind === 'double' || type.kind === 'decimal';
}

function isString(type: FieldType): boolean {
  return type.kind === 'date' || type.kind === 'timestamp' || (type.kind === 'text' && type.isMixed !== true);
}

function commonNumber(a: NumberType, b: NumberType): FieldType {
  if (a.kind === 'integer' && b.kind === 'integer') return a.bits >= b.bits ? a : b;
  const both = [a, b];
  if (both.some((each) => each.kind === 'double' && each.isRounded === true)) return ROUNDED;
  if (both.every((each) => each.kind === 'double' || (each.kind === 'integer' && each.bits === 53)))
    return both.find((each) => each.kind === 'double' && each.isLarge === true) ?? DOUBLE;
  // The digits that doubles need are unknown here; the type is widened when their values are read.
  const whole = both.map((each) =>
    each.kind === 'integer' ? INTEGER_DIGITS[each.bits] : each.kind === 'decimal' ? each.whole : 1,
  );
  return decimalType(Math.max(...whole), Math.max(...both.map((each) => (each.kind === 'decimal' ? each.scale : 0))));
}

function commonNested(a: FieldType, b: FieldType): FieldType {
  if (a.kind === 'struct' && b.kind === 'struct') {
    let fields: Map<string, FieldType> | undefined;
    for (const [name, type] of b.fields) {
      const old = a.fields.get(name);
      const common = commonType(old ?? NULL, type);
      if (common === old) continue;
      fields ??= new Map(a.fields);
      fields.set(name, common);
    }
    return fields === undefined ? a : objectType(fields);
  }
  const [first, second] = [a, b].map((each) => (each.kind === 'struct' ? mapOf(each.fields) : each));
  if (!('item' in first!) || !('item' in second!) || first.kind !== second.kind) return JSON_TEXT;
  const item = commonType(first.item, second.item);
  return item === first.item ? first : { kind: first.kind, item };
}

/** The type of objects with these fields. */
export function objectType(fields: ReadonlyMap<string, FieldType>): FieldType {
  const hasNames = fields.size <= FIELDS_MAX && [...fields.keys()].every(isPossibleName);
  return hasNames ? { kind: 'struct', fields } : mapOf(fields);
}

/** A name in a statement must be well-formed Unicode without NUL, which would end the statement's text. */
export function isPossibleName(name: string): boolean {
  return !name.includes('\0') && name.isWellFormed();
}

function mapOf(fields: ReadonlyMap<string, FieldType>): FieldType {
  return { kind: 'map', item: [...fields.values()].reduce(commonType, NULL) };
}

/** Path to a part of a value: field names, and null for the items of a list or map. */
export type FieldPath = readonly (string | null)[];

/** Yields the type and all nested types, with their paths. */
export function* partsOf(type: FieldType, path: FieldPath = []): Generator<readonly [FieldPath, FieldType], void> {
  yield [path, type];
  if ('item' in type) yield* partsOf(type.item, [...path, null]);
  else if (type.kind === 'struct') for (const [name, each] of type.fields) yield* partsOf(each, [...path, name]);
}

/** `beyondDigits`: counts only decimals with more digits than this. */
export function hasDecimals(type: FieldType, beyondDigits = -1): boolean {
  return [...partsOf(type)].some(([, each]) => each.kind === 'decimal' && each.whole + each.scale > beyondDigits);
}

/** Returns the type with the part at `path` replaced. */
export function withPart(type: FieldType, path: FieldPath, change: (part: FieldType) => FieldType): FieldType {
  const [name, ...rest] = path;
  if (name === undefined) return change(type);
  if ('item' in type) return { kind: type.kind, item: withPart(type.item, rest, change) };
  if (type.kind !== 'struct' || name === null) return type;
  const fields = new Map(type.fields).set(name, withPart(type.fields.get(name) ?? NULL, rest, change));
  return { kind: 'struct', fields };
}
