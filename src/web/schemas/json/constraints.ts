import { isObject, type JsonObject, numberOf } from '../json-text.ts';

/** Kinds of values. Numbers are split, because an integer is a number but not the other way round. */
const KINDS = ['array', 'boolean', 'fraction', 'integer', 'null', 'object', 'string'] as const;
export type Kind = (typeof KINDS)[number];

/** The kinds of values that a schema's `type`, `enum` and `const` allow. */
export function kindsOf(node: JsonObject): ReadonlySet<Kind> {
  const { type } = node;
  const named =
    type === undefined
      ? KINDS
      : [type].flat().flatMap((each) => (each === 'number' ? ['integer', 'fraction'] : [each]));
  const values = valuesOf(node);
  if (values === undefined) return new Set(named as Kind[]);
  return new Set(values.map(kindOf).filter((kind) => named.includes(kind)));
}

function kindOf(value: unknown): Kind {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  const number = numberOf(value);
  if (number !== undefined) return Number.isInteger(number) ? 'integer' : 'fraction';
  return isObject(value) ? 'object' : (typeof value as Kind);
}

/** The values that a schema names; undefined if it names none. */
export function valuesOf(node: JsonObject): readonly unknown[] | undefined {
  if (node['const'] !== undefined) return [node['const']];
  return Array.isArray(node['enum']) ? node['enum'] : undefined;
}

export interface Bound {
  readonly value: number;
  readonly isExclusive: boolean;
}

/** The `minimum` (sign 1) or `maximum` (sign -1) of a schema, in all spellings. */
export function boundOf(node: JsonObject, sign: 1 | -1): Bound | undefined {
  const [keyword, exclusive] = sign === 1 ? ['minimum', 'exclusiveMinimum'] : ['maximum', 'exclusiveMaximum'];
  const value = numberOf(node[keyword]);
  const other = node[exclusive];
  // A flag in draft 4, a number since draft 6.
  const strict = numberOf(other);
  if (strict !== undefined && (value === undefined || strict * sign >= value * sign))
    return { value: strict, isExclusive: true };
  if (value !== undefined) return { value, isExclusive: other === true };
  const numbers =
    valuesOf(node)
      ?.map(numberOf)
      .filter((each) => each !== undefined) ?? [];
  if (numbers.length === 0) return undefined;
  return { value: sign === 1 ? Math.min(...numbers) : Math.max(...numbers), isExclusive: false };
}

/** Whether everything within `inner` is within `outer`. */
export function isWithin(inner: Bound, outer: Bound, sign: 1 | -1): boolean {
  if (inner.value === outer.value) return inner.isExclusive || !outer.isExclusive;
  return inner.value * sign > outer.value * sign;
}

/** A limit such as `maxLength`; for strings also that of the values that the schema names. */
export function limitOf(node: JsonObject, keyword: string): number | undefined {
  const given = numberOf(node[keyword]);
  if (given !== undefined || !keyword.endsWith('Length')) return given;
  const lengths = valuesOf(node)
    ?.filter((each) => typeof each === 'string')
    .map((each) => [...each].length);
  if (lengths === undefined || lengths.length === 0) return undefined;
  return keyword.startsWith('max') ? Math.max(...lengths) : Math.min(...lengths);
}
