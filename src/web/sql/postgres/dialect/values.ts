// The PostgreSQL types of translated expressions, and templates that combine expressions.
import { literal } from '../../engine/typed-values.ts';
import { itemType } from '../../translation/expressions.ts';
import { UNKNOWN, type Value } from '../../translation/value.ts';
import { postgresType, type ScalarName, typeFor } from '../types.ts';

/** A type that only DuckDB has, such as a struct. */
export const OTHER = 'other';
/** A longer operand is computed once where a template has it twice, so that nested templates do not multiply. */
const REPEATED_LENGTH_MAX = 200;
const VOLATILE = /random|uuid|nextval/i;

/** PostgreSQL's name for the type of a value, such as `int8` or `text[]`. */
export function typeOf({ own, forms }: Pick<Value, 'own' | 'forms'>): string {
  if (own === UNKNOWN) return UNKNOWN;
  if (forms?.json !== undefined) return 'jsonb';
  if (itemType(own) !== '') return own.endsWith('][]') ? `${OTHER}[]` : `${typeOf({ own: itemType(own) })}[]`;
  const { scalar, own: usual } = typeFor(own);
  return (scalar === 'text' || scalar === 'json') && own !== usual ? OTHER : scalar;
}

/** DuckDB's type for one of PostgreSQL's, except numeric. */
export function ownOf(type: string): string {
  return type.endsWith('[]') ? `${ownOf(type.slice(0, -2))}[]` : postgresType(type as ScalarName).own;
}

export function textValue(text: string | null): Value {
  return { sql: text === null ? 'NULL::VARCHAR' : literal(text), own: 'VARCHAR', literal: text };
}

/** Replaces `$1`, `$2` and so on with the operands. */
export function filled(template: string, ...operands: readonly (Value | string)[]): string {
  const texts = operands.map((each) => (typeof each === 'string' ? each : each.sql));
  const fill = (parts: readonly string[]): string =>
    `(${template.replaceAll(/\$(\d+)/g, (_, at) => `(${parts[at - 1]})`)})`;
  const isCostly = (text: string, at: number): boolean =>
    (text.length > REPEATED_LENGTH_MAX || VOLATILE.test(text)) && template.split(`$${at + 1}`).length > 2;
  if (!texts.some(isCostly)) return fill(texts);
  // Only a lambda can name a value, and its body can have no subquery or aggregate.
  const isLiteral = (at: number): boolean => (operands[at] as Value).literal !== undefined;
  const fields = texts.flatMap((text, at) => (isLiteral(at) ? [] : `v${at} := ${text}`));
  const body = fill(texts.map((text, at) => (isLiteral(at) ? text : `chronik_let.v${at}`)));
  return fields.length === 0
    ? body
    : `(list_transform([struct_pack(${fields.join(', ')})], lambda chronik_let: ${body})[1])`;
}
