import { Decimal, isObject, quotedNumber } from '../../../decoding/index.ts';
import { EpochTime, writtenTime } from '../../values/index.ts';
import { DECIMAL_DIGITS, decimal, type Primitive, scaleOf } from '../format/schema.ts';
import { microsOf } from './conversions.ts';

/** The type that a schema or some values call for, without field ids. Undefined: nothing is known yet. */
export type Shape =
  Primitive | Quoted | StructShape | { readonly kind: 'list' | 'map'; readonly item: Shape } | undefined;

/** Numbers in quotes. Alone they are strings, such as ids; beside numbers they are numbers. */
type Quoted = `"${Primitive}"`;

/** The type of the numbers in quotes; any other shape as it is. */
export function unquoted<Other extends Shape>(shape: Other | Quoted): Other | Primitive {
  return (typeof shape === 'string' ? shape.replaceAll('"', '') : shape) as Other | Primitive;
}

export function isQuoted(shape: Shape): shape is Quoted {
  return typeof shape === 'string' && shape.startsWith('"');
}

export interface StructShape {
  readonly kind: 'struct';
  readonly fields: Map<string, Shape>;
  /** The names come from a schema, so they are never the keys of a map. */
  readonly isDeclared: boolean;
}

/** Values that are nested more deeply become JSON text. */
export const DEPTH_MAX = 12;
/** For decimals whose schema gives no scale. */
export const ANY_DECIMAL = decimal(18);
/** Programs print a double with up to this many digits. */
const DOUBLE_DIGITS = 17;
/** An escape, a quote, or a number without its sign. */
const JSON_TOKEN = /\\.|"|\d[\d.eE+-]*/g;

/** The shape of a decoded value that has no schema. */
export function shapeOf(value: unknown, depth = 0): Shape {
  if (value === null || value === undefined) return undefined;
  if (!Array.isArray(value) && !isObject(value)) return scalarShape(value);
  if (depth > DEPTH_MAX) return 'string';
  if (Array.isArray(value))
    return { kind: 'list', item: value.reduce<Shape>((all, each) => common(all, shapeOf(each, depth + 1)), undefined) };
  const fields = new Map(Object.entries(value).map(([name, each]) => [name, shapeOf(each, depth + 1)]));
  return { kind: 'struct', fields, isDeclared: false };
}

function scalarShape(value: unknown): Primitive | Quoted {
  if (typeof value === 'boolean') return 'boolean';
  if (typeof value === 'number') return Number.isSafeInteger(value) ? 'long' : 'double';
  if (typeof value === 'string') {
    const number = quotedNumber(value);
    if (number !== undefined) return `"${scalarShape(number) as Primitive}"`;
    if (microsOf(value) === undefined) return 'string';
    const { isDay, hasZone } = writtenTime(value)!;
    return isDay ? 'date' : hasZone ? 'timestamptz' : 'timestamp';
  }
  if (value instanceof EpochTime) return 'timestamptz';
  if (typeof value === 'bigint') {
    if (BigInt.asIntN(64, value) === value) return 'long';
    return String(value).length <= DECIMAL_DIGITS ? decimal(0) : 'string';
  }
  if (!(value instanceof Decimal)) return value instanceof Uint8Array ? 'binary' : 'string';
  if (isDouble(value)) return 'double';
  return /^-?\d{1,20}\.\d{1,18}$/.test(value.text) ? ANY_DECIMAL : 'string';
}

export function isNumeric(shape: Shape): boolean {
  return (
    shape === 'long' ||
    shape === 'double' ||
    (typeof shape === 'string' && !isQuoted(shape) && scaleOf(shape) !== undefined)
  );
}

function isTime(shape: Shape): boolean {
  return shape === 'date' || shape === 'timestamp' || shape === 'timestamptz';
}

/** Whether a number is the text of a double, only not the shortest one. */
export function isDouble({ text }: Decimal): boolean {
  const digits = text.replace(/[eE].*|\D/g, '').replace(/^0+|0+$/g, '');
  return digits.length <= DOUBLE_DIGITS && Number.isFinite(Number(text)) && Number(text) !== 0;
}

/**
 * JSON text from which types are inferred. Python and Java print a whole double as `10.0` or `1.0E7`, which decodes to
 * an integer; such numbers are replaced by a fraction.
 */
export function withFractions(json: string): string {
  const isWholeDouble = (token: string): boolean =>
    token.length <= DOUBLE_DIGITS + 5 && /[.e]/i.test(token) && Number.isSafeInteger(Number(token));
  let isInString = false;
  return json.replace(JSON_TOKEN, (token) => {
    if (token === '"') isInString = !isInString;
    return !isInString && isWholeDouble(token) ? '0.5' : token;
  });
}

/** A shape that takes the values of both. Strings take everything. May change `a`, and use parts of `b`. */
export function common(a: Shape, b: Shape): Shape {
  if (a === undefined || b === undefined || a === b) return a ?? b;
  if (isQuoted(a) || isQuoted(b)) {
    const both = common(unquoted(a), unquoted(b));
    return isQuoted(a) && isQuoted(b) ? `"${both as Primitive}"` : both;
  }
  if (isTime(a) && isTime(b)) return a === 'timestamptz' || b === 'timestamptz' ? 'timestamptz' : 'timestamp';
  if (typeof a === 'string' || typeof b === 'string') return commonNumber(a, b) ?? commonNumber(b, a) ?? 'string';
  if (a.kind === 'struct' && b.kind === 'struct') {
    for (const [name, shape] of b.fields) a.fields.set(name, common(a.fields.get(name), shape));
    return a;
  }
  if ((a.kind === 'list') !== (b.kind === 'list')) return 'string';
  return { kind: a.kind === 'list' ? 'list' : 'map', item: common(itemOf(a), itemOf(b)) };
}

function commonNumber(narrow: Exclude<Shape, Quoted>, wide: Exclude<Shape, Quoted>): Primitive | undefined {
  if (typeof narrow !== 'string' || typeof wide !== 'string') return undefined;
  const scale = scaleOf(wide);
  if (narrow === 'long') return wide === 'double' || scale !== undefined ? wide : undefined;
  return narrow === 'double' && wide === ANY_DECIMAL ? wide : undefined;
}

/** The shape of the items of a list, or of the values of an object that is taken as a map. */
export function itemOf(shape: Shape & object): Shape {
  return shape.kind === 'struct' ? [...shape.fields.values()].reduce(common, undefined) : shape.item;
}

/** Whether a value has no content from which a column could get a type, such as null or an empty list. */
export function isVoid(value: unknown): boolean {
  if (value === null || value === undefined) return true;
  return (Array.isArray(value) || isObject(value)) && Object.values(value).every(isVoid);
}
