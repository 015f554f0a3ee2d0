// Exact versions of the JSON Schema keywords that compare numbers. Ajv uses doubles, so it finds that 19.99 is not a
// multiple of 0.01, and that 2^63 equals 2^63 - 1.

import { isIPv4, isIPv6 } from 'node:net';
import type { FuncKeywordDefinition, SchemaValidateFunction } from 'ajv';
import { parseIsoDate } from '../../base/index.ts';
import { isNumber, isObject } from '../values/byte-writer.ts';
import { type ExactNumber, normalized } from '../values/decimal.ts';
import { toJson } from '../values/json.ts';
import { parseUuid } from '../values/moments.ts';

/** Maps the objects and arrays that `withDoubles` has created to their originals. */
const originals = new WeakMap<object, Record<string, unknown>>();
/** Numbers further apart than this many digits are not written out to be compared. */
const SHIFT_MAX = 2_000;

/** Copies a value with doubles, for Ajv. A fractional number stays fractional, so it does not pass as an integer. */
export function withDoubles(value: unknown): unknown {
  if (typeof value !== 'object' && typeof value !== 'bigint') return value;
  if (isNumber(value)) {
    const double = Math.min(Math.max(Number(value), -Number.MAX_VALUE), Number.MAX_VALUE);
    return Number.isInteger(double) && partsOf(value).exponent < 0 ? 0.5 : double;
  }
  if (value === null) return null;
  const copy = Array.isArray(value)
    ? value.map(withDoubles)
    : Object.fromEntries(Object.entries(value).map(([name, each]) => [name, withDoubles(each)]));
  originals.set(copy, value as Record<string, unknown>);
  return copy;
}

function partsOf(number: ExactNumber): { readonly digits: bigint; readonly exponent: number } {
  const [digits = '', exponent = '0'] = normalized(String(number)).split('e');
  // Converting takes more than linear time, and the first digits decide a comparison.
  const dropped = Math.max(0, digits.length - SHIFT_MAX / 2);
  return { digits: BigInt(digits.slice(0, digits.length - dropped)), exponent: Number(exponent) + dropped };
}

/** Converts both numbers to integers of the same scale. */
function aligned(a: ExactNumber, b: ExactNumber): [bigint, bigint] {
  const [first, second] = [partsOf(a), partsOf(b)];
  const shift = (by: number): bigint => 10n ** BigInt(Math.min(Math.max(by, 0), SHIFT_MAX));
  return [
    first.digits * shift(first.exponent - second.exponent),
    second.digits * shift(second.exponent - first.exponent),
  ];
}

/** Returns identical text for values that JSON Schema considers equal. */
function canonical(value: unknown): string {
  if (isNumber(value)) return normalized(String(value));
  if (Array.isArray(value)) return `[${value.map(canonical)}]`;
  if (!isObject(value)) return JSON.stringify(value);
  const names = Object.keys(value).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${canonical(value[name])}`)}}`;
}

type Definition = FuncKeywordDefinition & { readonly keyword: string };

/**
 * Defines a keyword that compares exact numbers. `problem` receives the exact value and schema, and returns the
 * violated requirement, or false.
 */
function exact(
  keyword: string,
  problem: (value: unknown, schema: Record<string, unknown>) => string | false,
): Definition {
  const validate: SchemaValidateFunction = (_, data, schema, where) => {
    // Property names are validated as values too, but cannot be looked up in their parent.
    const value = typeof data === 'string' ? data : originals.get(where!.parentData)![where!.parentDataProperty];
    const found = problem(value, originals.get(schema!) ?? schema!);
    validate.errors = found === false ? [] : [{ keyword, message: `must ${found}`, params: {} }];
    return found === false;
  };
  return { keyword, validate };
}

/** In draft 4, `exclusive` is a boolean beside the limit. */
function limit(keyword: string, exclusive: string, sign: bigint): Definition {
  return exact(keyword, (value, schema) => {
    const bound = schema[keyword];
    if (!isNumber(value) || !isNumber(bound)) return false;
    const [a, b] = aligned(value, bound);
    if (keyword === exclusive || schema[exclusive] === true)
      return sign * a <= sign * b && `be ${sign > 0 ? 'more' : 'less'} than ${bound}`;
    return sign * a < sign * b && `be at ${sign > 0 ? 'least' : 'most'} ${bound}`;
  });
}

export const exactKeywords: readonly Definition[] = [
  limit('minimum', 'exclusiveMinimum', 1n),
  limit('exclusiveMinimum', 'exclusiveMinimum', 1n),
  limit('maximum', 'exclusiveMaximum', -1n),
  limit('exclusiveMaximum', 'exclusiveMaximum', -1n),
  exact('multipleOf', (value, { multipleOf }) => {
    if (!isNumber(value) || !isNumber(multipleOf)) return false;
    const [a, b] = aligned(value, multipleOf);
    return (b === 0n || a % b !== 0n) && `be a multiple of ${multipleOf}`;
  }),
  exact('const', (value, schema) => canonical(value) !== canonical(schema['const']) && `be ${toJson(schema['const'])}`),
  exact('enum', (value, schema) => {
    const [allowed, text] = [schema['enum'] as unknown[], canonical(value)];
    return (
      !allowed.some((each) => canonical(each) === text) && `be one of ${toJson(allowed.slice(0, 20)).slice(1, -1)}`
    );
  }),
  exact('uniqueItems', (value, { uniqueItems }) => {
    const isChecked = uniqueItems === true && Array.isArray(value);
    return isChecked && new Set(value.map(canonical)).size < value.length && 'not have an item twice';
  }),
];

const isDate = (text: string): boolean => text.length === 10 && parseIsoDate(text) !== undefined;
const isTime = (text: string): boolean =>
  /^([01]\d|2[0-3]):[0-5]\d:([0-5]\d|60)(\.\d+)?(Z|[+-]([01]\d|2[0-3]):[0-5]\d)$/i.test(text);

/** The formats that are validated; all others are only annotations. */
export const FORMAT_CHECKS: Record<string, (text: string) => boolean> = {
  date: isDate,
  time: isTime,
  'date-time': (text) => isDate(text.slice(0, 10)) && /^t$/i.test(text.charAt(10)) && isTime(text.slice(11)),
  email: (text) => text.includes('@'),
  uuid: (text) => parseUuid(text) !== undefined,
  ipv4: isIPv4,
  ipv6: isIPv6,
};
