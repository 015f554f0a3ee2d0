import { literal } from '../../engine/typed-values.ts';
import { itemType } from '../../translation/expressions.ts';
import { UNKNOWN, type Value } from '../../translation/value.ts';
import { unsupported } from '../computed/failures.ts';
import { computed } from '../computed/index.ts';
import { arrayItems, engineText } from '../computed/input.ts';
import { jsonbText } from '../computed/jsonb.ts';
import type { Numerics } from './numerics.ts';
import { filled, OTHER, ownOf, textValue, typeOf } from './values.ts';

/** Each type converts implicitly to the later ones of its list. */
const WIDENING = [
  ['int2', 'int4', 'int8', 'numeric', 'float4', 'float8'],
  ['date', 'timestamp', 'timestamptz'],
  // PostgreSQL has no such cast. But a jsonb is a json again in an outer query.
  ['json', 'jsonb'],
];

const DAY = String.raw`\d{4}-\d\d-\d\d`;
const CLOCK = String.raw`(?:[T ]\d\d:\d\d(?::[0-5]\d(?:\.\d{1,6})?)?)?`;
/** The texts that both read alike. Others are read by `input`, which is slower. */
const COMMON_INPUT: Readonly<Record<string, string>> = {
  bool: 'true|false',
  date: DAY,
  timestamp: DAY + CLOCK,
  timestamptz: String.raw`${DAY}[T ]\d\d:\d\d:[0-5]\d(?:\.\d{1,6})?(?:Z|[+-]\d\d(?::\d\d)?)?`,
  time: String.raw`\d\d:\d\d:[0-5]\d`,
};

const EQUAL = '$1::T';
/** The casts between scalars. `T` is the target, and the first match counts. Numerics and jsonb are converted before. */
const CASTS: readonly (readonly [from: RegExp, to: RegExp, template: string])[] = [
  [/^(int|float)/, /^(int|float)/, EQUAL],
  [/^bool/, /^int4/, EQUAL],
  [/^int4/, /^bool/, EQUAL],
  [/^(date|timestamp)/, /^(date|timestamp)/, EQUAL],
  [/^timestamp/, /^time$/, '$1::TIMESTAMP::T'],
  [/^json/, /^(bool|float|text)/, EQUAL],
  [/^(int|bool|uuid|date$|time)/, /^text/, EQUAL],
  [/^float4/, /^text/, computed('float4_text', '$1::VARCHAR')],
  [/^float8/, /^text/, computed('float8_text', '$1::VARCHAR')],
  [/^bytea/, /^text/, String.raw`'\x' || lower(hex($1))`],
  [/^text/, /^(int\d|float|uuid|json)/, EQUAL],
];
/** The fields of an interval, besides its days. */
export const MONTHS = '12 * year($1) + month($1)';
export const CLOCK_MICROS = '3600000000 * hour($1) + 60000000 * minute($1) + microsecond($1)';
const INTERVAL_TEXT = computed(
  'interval_text',
  `(${MONTHS})::VARCHAR`,
  'day($1)::VARCHAR',
  `(${CLOCK_MICROS})::VARCHAR`,
);

export function widens(from: string, to: string): boolean {
  if (from.endsWith('[]') && to.endsWith('[]')) return widens(from.slice(0, -2), to.slice(0, -2));
  return from === to || WIDENING.some((types) => types.includes(from) && types.indexOf(from) < types.indexOf(to));
}

/** The type that all of these convert to implicitly; undefined if PostgreSQL has none. */
export function commonType(types: readonly string[]): string | undefined {
  const known = [...new Set(types)].filter((type) => type !== UNKNOWN);
  return known.length === 0 ? 'text' : known.find((type) => known.every((other) => widens(other, type)));
}

export function jsonb(json: string): Value {
  return { sql: `${computed('jsonb', `(${json})::VARCHAR`)}::JSON`, own: 'JSON', forms: { json } };
}

/** Converts values as PostgreSQL does. Throws SqlError for a cast that is not known to give its result. */
export class Casts {
  readonly numerics: Numerics;
  /** The types that the query gives to its untyped parameters, by their indexes. */
  readonly parameterTypes = new Map<number, string>();

  constructor(numerics: Numerics) {
    this.numerics = numerics;
  }

  cast(value: Value, to: string): Value {
    const from = typeOf(value);
    if (to.startsWith(OTHER) || (from === to && /^(numeric|jsonb)/.test(to))) return value;
    if (from === UNKNOWN) return this.#ofLiteral(value, to);
    if (to === 'jsonb') return jsonb(this.cast(value, 'json').sql);
    if (to === 'numeric') return this.#numeric(value, from);
    if (from.endsWith('[]') && to.endsWith('[]') && from !== to) return this.#items(value, to.slice(0, -2));
    if (to === 'numeric[]') throw unsupported(`the cast of ${from} to numeric[]`);
    const own = ownOf(to);
    if (value.own === own) return from === 'jsonb' ? { sql: value.sql, own } : value;
    // An integer keeps its literal for LIMIT, and for the places of `round`.
    const kept = /^int\d$/.test(from) && /^int\d$/.test(to) ? value.literal : undefined;
    return { sql: this.#sql(value, from, to, own), own, literal: kept };
  }

  /** The conversion of several values to their common type; undefined if they have none. */
  unifier(values: readonly Value[], type = commonType(values.map(typeOf))): ((value: Value) => Value) | undefined {
    if (type === undefined || type.startsWith(OTHER)) return undefined;
    if (type !== 'numeric') return (value) => this.cast(value, type);
    const unify = this.numerics.unifier(values.map((value) => this.cast(value, type)));
    return (value) => unify(this.cast(value, type));
  }

  /** The text of a value in a result, and in `concat`. */
  output(value: Value): Value {
    if (typeOf(value) !== 'bool') return this.cast(value, 'text');
    return { sql: `left((${value.sql})::VARCHAR, 1)`, own: 'VARCHAR' };
  }

  /** The SQL for the texts of an array's items. */
  outputs(array: Value): string {
    const item = this.output({ sql: 'chronik_item', own: itemType(array.own) });
    return `list_transform(${array.sql}, lambda chronik_item: ${item.sql})`;
  }

  #sql(value: Value, from: string, to: string, own: string): string {
    if (from === to || from.startsWith(OTHER) || (to === 'json' && from !== 'text')) return `(${value.sql})::${own}`;
    if (from === 'numeric' && to === 'text') return this.numerics.text(value);
    if (from === 'numeric' && /^(int\d|float\d)$/.test(to))
      return `(${to.startsWith('int') ? this.numerics.rounded('round', value).sql : this.numerics.source(value)})::${own}`;
    if (/^jsonb?$/.test(from) && /^int\d$/.test(to)) return this.cast(this.#numeric(value, from), to).sql;
    if (from === 'json[]' && to === 'text') return `(${value.sql})::JSON::VARCHAR`;
    if (from.endsWith('[]') && to === 'text') return computed('array_text', `to_json(${this.outputs(value)})::VARCHAR`);
    if (from === 'text' && to.endsWith('[]'))
      return `from_json(${computed('array_input', literal(to.slice(0, -2)), value.sql)}, '["VARCHAR"]')::${own}`;
    if (from === 'interval' && to === 'text') return filled(INTERVAL_TEXT, value);
    const isScalar = !(from + to).includes('[') && from !== 'interval' && to !== 'interval';
    const template = CASTS.find(([source, target]) => isScalar && source.test(from) && target.test(to))?.[2];
    if (template !== undefined) return filled(template.replace(/::T$/, `::${own}`), value);
    if (from !== 'text') throw unsupported(`the cast of ${from} to ${to}`);
    const read = computed('input', literal(to), '$1');
    const text =
      to in COMMON_INPUT ? `case when regexp_full_match($1, '${COMMON_INPUT[to]}') then $1 else ${read} end` : read;
    return `${filled(text, value)}::${own}`;
  }

  #numeric(value: Value, from: string): Value {
    if (/^int\d$/.test(from)) return this.numerics.ofInteger(value);
    if (/^float\d$/.test(from)) return this.numerics.ofFloat(value.sql, from === 'float4' ? 6 : undefined);
    if (/^(text|jsonb?|other)$/.test(from)) return this.numerics.ofDigits(`(${value.sql})::VARCHAR`);
    throw unsupported(`the cast of ${from} to numeric`);
  }

  #items(list: Value, to: string): Value {
    const item = this.cast({ sql: 'chronik_item', own: itemType(list.own) }, to);
    return { sql: `list_transform(${list.sql}, lambda chronik_item: ${item.sql})`, own: `${item.own}[]` };
  }

  #ofLiteral({ literal: text = null, parameter }: Value, to: string): Value {
    if (parameter !== undefined) this.parameterTypes.getOrInsert(parameter, to);
    if (to === 'text') return textValue(text);
    if (to === 'numeric') return this.numerics.literal(text === null ? null : engineText(to, text));
    if (to === 'jsonb') {
      const sql = `${textValue(text && jsonbText(text)).sql}::JSON`;
      return { sql, own: 'JSON', forms: { json: sql } };
    }
    if (to.endsWith('[]')) {
      const items = (text === null ? [] : arrayItems(text)).map((each) => ({ sql: '', own: UNKNOWN, literal: each }));
      const array = this.array(items, to.slice(0, -2));
      return text === null ? { sql: `NULL::${array.own}`, own: array.own, literal: null } : array;
    }
    const days = ['yesterday', 'today', 'tomorrow'].indexOf(text?.trim().toLowerCase() ?? '');
    if (/^(date|timestamp)/.test(to) && (days >= 0 || text?.trim().toLowerCase() === 'now'))
      return { sql: `${days < 0 ? 'now()' : `(now()::DATE + ${days - 1})`}::${ownOf(to)}`, own: ownOf(to) };
    const read = text === null ? null : engineText(to, text);
    return { sql: `${textValue(read).sql}::${ownOf(to)}`, own: ownOf(to), literal: read };
  }

  array(items: readonly Value[], type: string): Value {
    const unify = this.unifier(items, type)!;
    const converted = items.map(unify);
    const { own } = converted[0] ?? unify({ sql: 'NULL', own: UNKNOWN, literal: null });
    const sql = `[${converted.map(({ sql }) => sql).join(', ')}]::${own}[]`;
    return { sql, own: `${own}[]`, forms: { items: converted } };
  }
}
