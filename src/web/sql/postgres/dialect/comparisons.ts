import { UNKNOWN, type Value } from '../../translation/value.ts';
import { unsupported } from '../computed/failures.ts';
import { computed } from '../computed/index.ts';
import { type Casts, commonType } from './casts.ts';
import { typeOf } from './values.ts';

export const COMPARISONS: Readonly<Record<string, string>> = {
  COMPARE_EQUAL: '=',
  COMPARE_NOTEQUAL: '<>',
  COMPARE_LESSTHAN: '<',
  COMPARE_LESSTHANOREQUALTO: '<=',
  COMPARE_GREATERTHAN: '>',
  COMPARE_GREATERTHANOREQUALTO: '>=',
  COMPARE_DISTINCT_FROM: 'is distinct from',
  COMPARE_NOT_DISTINCT_FROM: 'is not distinct from',
};

function comparedType(values: readonly Value[]): string | undefined {
  const types = values.map(typeOf);
  const common = commonType(types);
  // Beside another type, a float4 is compared as a float8.
  return common === 'float4' && types.some((type) => /^(int|numeric)/.test(type)) ? 'float8' : common;
}

/** The SQL of values that are compared with each other. Those without a common type stay as they are. */
export function comparable(values: readonly Value[], casts: Casts, isOrdered: boolean): string[] {
  const type = comparedType(values);
  if (type === 'json' || type === 'jsonb') {
    if (isOrdered) throw unsupported('the order of JSON values', 'compare their texts or numbers, with ->> and a cast');
    return values.map((value) => computed('jsonb_key', casts.cast(casts.cast(value, 'jsonb'), 'text').sql));
  }
  const unify = casts.unifier(values, type);
  return values.map((value) => {
    const converted = unify?.(value) ?? value;
    // Integers of all sizes compare alike, and plain ones narrow the offsets that are read.
    if (!/^int\d$/.test(type ?? '')) return converted.sql;
    return typeof converted.literal === 'string'
      ? converted.literal
      : value.literal === undefined
        ? value.sql
        : converted.sql;
  });
}

/** Rows are compared field by field, and a null makes the result null only if it decides. */
export function compared(operator: string, left: Value, right: Value, casts: Casts): string {
  const [as, bs] = [left.forms?.fields, right.forms?.fields];
  if (as === undefined || bs?.length !== as.length) {
    const [a, b] = comparable([left, right], casts, /^[<>]=?$/.test(operator));
    return `(${a} ${operator} ${b})`;
  }
  const field = (own: string, at: number): string => compared(own, as[at]!, bs[at]!, casts);
  if (!/^[<>]=?$/.test(operator))
    return `(${as.map((_, at) => field(operator, at)).join(/^(=|is not)/.test(operator) ? ' and ' : ' or ')})`;
  const from = (at: number): string =>
    at === as.length - 1
      ? field(operator, at)
      : `case when ${field('=', at)} then ${from(at + 1)} else ${field(operator[0]!, at)} end`;
  return `(${from(0)})`;
}

/** `value IN (items)`. */
export function among(value: Value, items: readonly Value[], casts: Casts): string {
  if (value.forms?.fields !== undefined)
    return `(${items.map((item) => compared('=', value, item, casts)).join(' or ')})`;
  const isReal = commonType([value, ...items].map(typeOf)) === 'float4';
  const typed = items.map((item) => (isReal && item.own === UNKNOWN ? casts.cast(item, 'float4') : item));
  const [first, ...rest] = comparable([value, ...typed], casts, false);
  return `(${first} in (${rest.join(', ')}))`;
}

/** `value = ANY (array)`, with any comparison. */
export function comparedWithAny(operator: string, value: Value, given: Value, casts: Casts): string {
  const own = typeOf(value) === UNKNOWN ? 'text' : typeOf(value);
  const array = typeOf(given) === UNKNOWN ? casts.cast(given, `${own.startsWith('other') ? 'text' : own}[]`) : given;
  const items = array.forms?.items;
  if (items?.length === 0) return 'false';
  if (items !== undefined && operator === '=') return among(value, items, casts);
  const item = { sql: 'chronik_item', own: array.own.replace(/\[\d*\]$/, '') };
  const [a, b] = comparable([value, item], casts, false);
  return anyItem(a!, array.sql, `pair.a ${operator} ${b}`);
}

/** Whether a test holds for an item of an array. In it, `pair.a` is the value and `chronik_item` the item. */
export function anyItem(value: string, array: string, test: string): string {
  const results = `list_transform(pair.b, lambda chronik_item: ${test})`;
  // A null among the results makes `false` unknown.
  const outcome = 'case when list_contains(found, true) then true when list_count(found) = len(found) then false end';
  const found = `list_transform([struct_pack(a := ${value}, b := ${array})], lambda pair: ${results})`;
  return `list_transform(${found}, lambda found: ${outcome})[1]`;
}

/** NULLIF. Its result keeps the type of the first value if PostgreSQL has an operator for both types as they are. */
export function nullIfEqual(first: Value, second: Value, casts: Casts): Value {
  const type = comparedType([first, second]);
  const isKept =
    type === undefined ||
    /^(float|date|timestamp)/.test(typeOf(first)) ||
    (first.own !== UNKNOWN && type.startsWith('int'));
  const value = isKept ? first : casts.cast(first, type);
  const [a, b] = comparable([value, second], casts, false);
  const write = (text: string): string => `(case when ${a} = ${b} then null else ${text} end)`;
  const sql = a === value.sql ? `nullif(${a}, ${b})` : write(value.sql);
  const { digits, json } = value.forms ?? {};
  if (json !== undefined) return { sql, own: value.own, forms: { json: sql } };
  return { sql, own: value.own, forms: digits === undefined ? undefined : { digits: write(digits) } };
}
