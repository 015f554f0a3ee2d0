import { dateOf, type Leaf, numberOf } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import { type Field, forOrder } from '../document/field.ts';
import type { QueryContext } from '../query/context.ts';
import { isObject, type Options } from '../request/json-object.ts';
import type { Table } from '../table/table.ts';
import type { Vector } from '../table/vector.ts';
import { type DateStyle, dateStyleIn } from '../time/date-style.ts';

/** The field that an aggregation reads, and the value for documents that lack it. */
export interface ValueSource {
  readonly field: Field;
  readonly dates: DateStyle;
  readonly missing: Leaf | undefined;
  readonly leaves: (document: Document) => readonly Leaf[];
  /** All values in a table; undefined if they have to be taken from each document. */
  readonly vectors: (table: Table) => readonly Vector[] | undefined;
  /** The time of a leaf that is a date, unless the field is asked for as `.keyword`. */
  readonly dateOf: (leaf: Leaf) => number | undefined;
  /** Whether the field's numbers are timestamps, even if none of its values is a date. */
  readonly isTime: boolean;
}

export function valueSource(options: Options, { nowMs, fields }: QueryContext, needsTimes: boolean): ValueSource {
  const asked = options.string('field');
  if (asked === undefined) throw options.wrong('field', 'a name');
  const field = fields.need(forOrder(fields.find(asked)));
  if (needsTimes) fields.compared.asTimes.add(asked);
  const missing = (options.any('missing') ?? undefined) as Leaf | undefined;
  if (isObject(missing) || Array.isArray(missing)) throw options.wrong('missing', 'a single value');
  const dates = dateStyleIn(options, nowMs);
  const leaves = (document: Document): readonly Leaf[] => {
    const own = field.leaves(document);
    return own.length > 0 || missing === undefined ? own : [missing];
  };
  return {
    field,
    dates,
    missing,
    leaves,
    vectors: (table) => (missing === undefined ? table.vectorsOf(field) : undefined),
    dateOf: field.isKeyword ? () => undefined : dateOf,
    isTime: field.isTime || dates.hasFormat,
  };
}

/** The numeric value of a leaf. Numeric strings are parsed, and booleans are 0 and 1. */
export function amountOf(leaf: Leaf): number | undefined {
  if (typeof leaf === 'number') return Number.isFinite(leaf) ? leaf : undefined;
  const number = typeof leaf === 'boolean' ? leaf : numberOf(leaf);
  return number === undefined ? undefined : Number(number);
}

/** Milliseconds, or a date. */
export function timeIn(leaf: Leaf): number | undefined {
  return dateOf(leaf) ?? amountOf(leaf);
}

/** A number as Java writes doubles, which is how Elasticsearch names buckets. */
export function doubleText(number: number): string {
  const size = Math.abs(number);
  const isPlain = size === 0 || (size >= 1e-3 && size < 1e7);
  const [digits = '', exponent] = (isPlain ? String(number) : number.toExponential()).split('e');
  return `${digits}${digits.includes('.') ? '' : '.0'}${exponent === undefined ? '' : `E${Number(exponent)}`}`;
}
