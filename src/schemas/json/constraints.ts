import { maxOf, minOf } from '../../base/index.ts';
import { isObject, type JsonObject, numberOf, sorted } from '../json-text.ts';

/** Kinds of values. Numbers are split, because an integer is a number but not the other way round. */
const KINDS = ['array', 'boolean', 'fraction', 'integer', 'null', 'object', 'string'] as const;
export type Kind = (typeof KINDS)[number];

/** The kinds of values that a schema's `type`, `enum` and `const` allow. */
export function kindsOf(node: JsonObject): ReadonlySet<Kind> {
  const values = valuesOf(node);
  return new Set(values === undefined ? typesOf(node) : values.map(kindOf));
}

function typesOf({ type }: JsonObject): readonly Kind[] {
  if (type === undefined) return KINDS;
  return [type].flat().flatMap((each) => (each === 'number' ? ['integer', 'fraction'] : [each])) as Kind[];
}

/** The kinds that all of the schemas allow. */
export function kindsOfAll(nodes: readonly JsonObject[]): readonly Kind[] {
  const kinds = nodes.map(kindsOf);
  return KINDS.filter((kind) => kinds.every((each) => each.has(kind)));
}

/** The values that all of the schemas allow; undefined unless they can be listed. */
export function valuesOfAll(nodes: readonly JsonObject[]): readonly unknown[] | undefined {
  const kinds = kindsOfAll(nodes);
  const lists = nodes.map(valuesOf).filter((each) => each !== undefined);
  const [first = kinds.every((kind) => kind === 'null' || kind === 'boolean') ? [null, true, false] : undefined] =
    lists;
  const others = lists.slice(1).map((each) => new Set(each.map(textOf)));
  return first?.filter((value) => kinds.includes(kindOf(value)) && others.every((each) => each.has(textOf(value))));
}

function kindOf(value: unknown): Kind {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  const number = numberOf(value);
  if (number !== undefined) return Number.isInteger(number) ? 'integer' : 'fraction';
  return isObject(value) ? 'object' : (typeof value as Kind);
}

/** The values of a schema's `enum` and `const`; undefined if it has neither. */
export function valuesOf(node: JsonObject): readonly unknown[] | undefined {
  const listed = Array.isArray(node['enum']) ? node['enum'] : undefined;
  const only = node['const'];
  const values = only === undefined ? listed : (listed ?? [only]).filter((each) => textOf(each) === textOf(only));
  const types = typesOf(node);
  return values?.filter((each) => types.includes(kindOf(each)));
}

export interface Bound {
  readonly value: number;
  readonly isExclusive: boolean;
}

/**
 * The `minimum` (sign 1) or `maximum` (sign -1) of a schema, in the syntax of any draft. For a writer, `enum` and
 * `const` also give a bound.
 */
export function boundOf(node: JsonObject, sign: 1 | -1, isWritten = false): Bound | undefined {
  const [keyword, exclusive] = sign === 1 ? ['minimum', 'exclusiveMinimum'] : ['maximum', 'exclusiveMaximum'];
  const value = numberOf(node[keyword]);
  const other = node[exclusive];
  // The exclusive keyword is a boolean in draft 4, and a number since draft 6.
  const strict = numberOf(other);
  if (strict !== undefined && (value === undefined || strict * sign >= value * sign))
    return { value: strict, isExclusive: true };
  if (value !== undefined) return { value, isExclusive: other === true };
  if (!isWritten) return undefined;
  const numbers =
    valuesOf(node)
      ?.map(numberOf)
      .filter((each) => each !== undefined) ?? [];
  if (numbers.length === 0) return undefined;
  return { value: sign === 1 ? minOf(numbers) : maxOf(numbers), isExclusive: false };
}

/** Whether everything within `inner` is within `outer`. */
export function isWithin(inner: Bound, outer: Bound, sign: 1 | -1): boolean {
  if (inner.value === outer.value) return inner.isExclusive || !outer.isExclusive;
  return inner.value * sign > outer.value * sign;
}

/** Reads a limit such as `maxLength`. String lengths are otherwise derived from `enum` and `const`. */
export function limitOf(node: JsonObject, keyword: string): number | undefined {
  const given = numberOf(node[keyword]);
  if (given !== undefined || !keyword.endsWith('Length')) return given;
  const lengths = valuesOf(node)
    ?.filter((each) => typeof each === 'string')
    .map((each) => [...each].length);
  if (lengths === undefined || lengths.length === 0) return undefined;
  return keyword.startsWith('max') ? maxOf(lengths) : minOf(lengths);
}

export function isMultiple(value: number, factor: number): boolean {
  const quotient = value / factor;
  return Math.abs(quotient - Math.round(quotient)) < 1e-9 && Math.round(quotient) !== 0;
}

/** Returns a canonical text, which is equal for equal values. */
export function textOf(value: unknown): string {
  const number = numberOf(value);
  return number === undefined ? JSON.stringify(sorted(value)) : String(number);
}
