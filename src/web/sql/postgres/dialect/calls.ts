import { itemType } from '../../translation/expressions.ts';
import { UNKNOWN, type Value } from '../../translation/value.ts';
import { unsupported } from '../computed/failures.ts';
import { jsonb } from './casts.ts';
import { type Call, type Choice, choose, EQUAL, REFUSED } from './rules.ts';
import { ABOUT_SERVER, SIGNATURES } from './table.ts';
import { filled, ownOf, typeOf } from './values.ts';

const BY_NAME = Map.groupBy(SIGNATURES, ({ name }) => name);

/** The functions that return rows. */
export const ROW_FUNCTIONS = [
  ...new Set(SIGNATURES.flatMap(({ name, result }) => (result.startsWith('setof') ? name : []))),
];

/** The row of the table for a call; undefined if PostgreSQL has none. Throws SqlError if the call is refused. */
export function rowFor(name: string, values: readonly Value[]): Choice | undefined {
  const signatures = BY_NAME.get(name);
  const choice = signatures && choose(signatures, values);
  if (choice?.signature.rule !== REFUSED && !ABOUT_SERVER.test(name)) return choice;
  const kind = /^\w/.test(name) ? 'function' : 'operator';
  throw unsupported(`the ${kind} ${name}(${values.map(typeOf).join(', ')}) in a query of topics`);
}

export function applied({ signature, types, common }: Choice, call: Call): Value {
  const { casts, given, name } = call;
  const { rule, parameters } = signature;
  const isCommon = (at: number): boolean => parameters[at] === 'T';
  const unify =
    common === 'numeric'
      ? casts.unifier(
          given.filter((_, at) => isCommon(at)),
          common,
        )
      : undefined;
  const values = given.map((value, at) => {
    if (types[at] === 'any') return value;
    const converted = isCommon(at) && unify !== undefined ? unify(value) : casts.cast(value, types[at]!);
    // Only the keys and the output of a jsonb need its normal form.
    const isRaw = /^(binary_document|jsonb)$/.test(parameters[at] ?? '') && !name.endsWith('_keys');
    return isRaw ? { ...converted, sql: converted.forms!.json! } : converted;
  });
  const made = typeof rule === 'function' ? rule(values, call) : rule;
  if (typeof made === 'object') return made;
  const sql = made === EQUAL ? equalCall(values, call) : filled(made as string, ...values);
  const result = signature.result.replace('setof ', '');
  const own = result.startsWith('T') ? commonOwn(result, values, parameters) : ownOf(result);
  const typed = (text: string): string => (/^(T|text$|bool$)/.test(result) ? text : `(${text})::${own}`);
  if (signature.result.startsWith('setof')) return { sql: typed(`unnest(${sql})`), own, forms: { rows: sql } };
  return result === 'jsonb' ? jsonb(sql) : { sql: typed(sql), own };
}

function equalCall(values: readonly Value[], { name, invoke }: Call): string {
  if (/^\w/.test(name)) return invoke(name, ...values.map(({ sql }) => sql));
  return filled(values.length === 1 ? `${name} $1` : `$1 ${name} $2`, ...values);
}

function commonOwn(result: string, values: readonly Value[], parameters: readonly string[]): string {
  const at = parameters.findIndex((each, index) => each.startsWith('T') && values[index]!.own !== UNKNOWN);
  const item = parameters[at] === 'T' ? values[at]!.own : itemType(values[at]!.own);
  return item === '' || result === 'T' ? item : `${item}[]`;
}
