// The rules of the table that are more than a template.
import { literal } from '../../engine/typed-values.ts';
import { UNKNOWN, type Value } from '../../translation/value.ts';
import type { Rounding } from '../computed/decimals.ts';
import { unsupported } from '../computed/failures.ts';
import { COMPUTED, computed } from '../computed/index.ts';
import { readPattern } from '../computed/patterns.ts';
import { type Casts, CLOCK_MICROS, jsonb, MONTHS } from './casts.ts';
import type { Call, Rule } from './rules.ts';
import { filled, typeOf } from './values.ts';

/** Null if one of the arguments is, although the template would have a value. */
export function strict(template: string): string {
  const tests = [...new Set(template.match(/\$\d/g))].map((each) => `${each} is null`);
  return `case when ${tests.join(' or ')} then null else ${template} end`;
}

export function list(json: string, item = '"VARCHAR"'): string {
  return `from_json(${json}, '[${item}]')`;
}

export const arithmetic: Rule = ([a, b], { name, casts }) =>
  casts.numerics.arithmetic(name === 'mod' ? '%' : name, a!, b!);

export const rounded: Rule = ([value, places], { name, casts }) =>
  casts.numerics.rounded(name.replace('ceiling', 'ceil') as Rounding, value!, places);

/** Computes with doubles, so the result has 15 significant digits. */
export const approximated: Rule = (values, { name, casts, invoke }) =>
  casts.numerics.ofFloat(invoke(name === '^' ? 'pow' : name, ...values.map((each) => casts.cast(each, 'float8').sql)));

export const summed: Rule = ([value], { casts, invoke }) => casts.numerics.summed(invoke('sum', value!.sql), value!);

export const averaged: Rule = ([value], { casts: { numerics }, invoke }) =>
  numerics.arithmetic('/', numerics.summed(invoke('sum', value!.sql), value!), {
    sql: invoke('count', value!.sql),
    own: 'BIGINT',
  });

/** PostgreSQL adds the fields of intervals separately. */
export const summedIntervals: Rule = ([value], { name, invoke }) => {
  const total = (field: string, type: string): string => `${invoke('sum', filled(field, value!))}::${type}`;
  const sum = `(to_months(${total(MONTHS, 'INTEGER')}) + to_days(${total('day($1)', 'INTEGER')}) + to_microseconds(${total(CLOCK_MICROS, 'BIGINT')}))`;
  return {
    sql: name === 'sum' ? sum : `(${sum} / nullif(${invoke('count', value!.sql)}, 0)::DOUBLE)`,
    own: 'INTERVAL',
  };
};

/** For a statistic that the engine gives as NaN if the values do not vary. */
export const nullIfUndefined: Rule = ([y, x], { name, invoke }) => ({
  sql: `nullif(${invoke(name, y!.sql, x!.sql)}, 'NaN'::DOUBLE)`,
  own: 'DOUBLE',
});

/** PostgreSQL would take the number from the first row, and the engine from each. */
export const tiles: Rule = ([count], { invoke }) => {
  if (count!.literal === undefined) throw unsupported('ntile of a number that is no constant');
  return { sql: `${invoke('ntile', count!.sql)}::INTEGER`, own: 'INTEGER' };
};

/** A constant pattern without a backslash keeps the engine's faster forms. */
export const like: Rule = ([, pattern], { name }) => {
  const isPlain = typeof pattern!.literal === 'string' && !pattern!.literal.includes('\\');
  const call = `${name.startsWith('!') ? 'not_' : ''}${name.endsWith('*') ? 'i' : ''}like_escape($1, $2, '\\')`;
  return isPlain ? `$1 ${name} $2` : call;
};

export const matches: Rule = ([text, pattern, given], { name }) => {
  const flags = given?.sql ?? (name.endsWith('*') ? "'i'" : "''");
  const [source, letters] = [pattern!.literal, given === undefined ? flags.slice(1, -1) : given.literal];
  const isKnown = typeof source === 'string' && typeof letters === 'string';
  const test =
    isKnown && readPattern(source, letters).fitsRe2
      ? `regexp_matches(${text!.sql}, ${literal(COMPUTED.re2(source, letters))})`
      : `${computed('test', text!.sql, pattern!.sql, flags)}::BOOLEAN`;
  return { sql: name.startsWith('!') ? `(not ${test})` : test, own: 'BOOLEAN' };
};

/** Calls the engine's function with the texts of all arguments. */
export const printed: Rule = (values, { name, casts, invoke }) => ({
  sql: invoke(name, ...values.map((each) => casts.output(each).sql)),
  own: 'VARCHAR',
});

export const formatted: Rule = ([pattern, ...values], { casts }) => {
  const texts = values.map((each) => casts.output(each).sql).join(', ');
  return { sql: computed('format', pattern!.sql, `to_json([${texts}]::VARCHAR[])::VARCHAR`), own: 'VARCHAR' };
};

function unitOf({ literal: unit }: Value, name: string): string {
  if (unit === undefined) throw unsupported(`${name} with a unit that is no constant`);
  // The description of a query has no values for its parameters.
  const word = (unit ?? 'day').toLowerCase();
  return UNIT_NAMES[word] ?? word.replace(/s$/, '');
}

const UNIT_NAMES: Readonly<Record<string, string>> = {
  ms: 'millisecond',
  us: 'microsecond',
  min: 'minute',
  sec: 'second',
  mon: 'month',
};
const WHOLE_PARTS = /^(minute|hour|day|month|quarter|microsecond)$/;
const CALENDAR_PARTS = /^(dow|isodow|doy|week|century|millennium|timezone(_hour|_minute)?)$/;
const MICROS: Readonly<Record<string, readonly [string, number]>> = {
  second: ['0.000001', 6],
  millisecond: ['0.001', 3],
};
/** PostgreSQL counts a year as 365.25 days, and a month as 30. */
const INTERVAL_MICROS = 'epoch_us($1) + year($1) * 453600000000';

/** `extract` returns a numeric, and `date_part` a double. */
export const datePart: Rule = ([given, time], { name, casts }) => {
  const [unit, type] = [unitOf(given!, name), typeOf(time!)];
  const part = (template: string, scale = 0): Value => {
    const own = `DECIMAL(${type === 'interval' ? 24 : 18},${scale})`;
    const sql = filled(template, time!);
    return name === 'extract' ? { sql: `${sql}::${own}`, own } : casts.cast({ sql: `${sql}::${own}`, own }, 'float8');
  };
  const isYear = /^(iso)?year$/.test(unit);
  if (unit === 'epoch' && type === 'date' && name === 'extract') return part('epoch($1)');
  if (unit === 'epoch') {
    const micros = type === 'interval' ? INTERVAL_MICROS : 'epoch_us($1)';
    return name === 'extract'
      ? part(`(${micros})::DECIMAL(19,0) * 0.000001`, 6)
      : { sql: filled(`(${micros}) / 1e6`, time!), own: 'DOUBLE' };
  }
  if (unit in MICROS) return part(`microsecond($1)::INTEGER * ${MICROS[unit]![0]}`, MICROS[unit]![1]);
  const plain = `date_part('${unit}', $1)`;
  // The engine has a year 0.
  if (isYear && type !== 'interval') return part(`${plain} - (${plain} <= 0)::INTEGER`);
  const isEqual =
    type === 'interval'
      ? unit !== 'quarter' && (isYear || WHOLE_PARTS.test(unit))
      : WHOLE_PARTS.test(unit) || CALENDAR_PARTS.test(unit);
  if (isEqual) return part(plain);
  throw unsupported(`${name} of ${given!.literal} from ${type}`);
};

function truncatedUnit(given: Value): string {
  const unit = unitOf(given, 'date_trunc');
  if (/^(microsecond|millisecond|second|minute|hour|day|week|month|quarter|year|decade)$/.test(unit)) return unit;
  throw unsupported(`date_trunc to ${given.literal}`);
}

export const dateTrunc: Rule = ([given]) => `date_trunc('${truncatedUnit(given!)}', $2)`;

/** PostgreSQL adds months, days and time in this order, and finds the zone's offset after each. */
export const shifted: Rule = (values, { name }) => {
  const at = values.findIndex((each) => typeOf(each) === 'interval');
  const [time, span, sign] = [`$${2 - at}`, `$${at + 1}`, name === '-' ? '-' : '+'];
  if ((values[at]!.literal?.match(/[1-9]\d*/g)?.length ?? 2) < 2) return `${time} ${sign} ${span}`;
  const steps = [`to_months((${MONTHS})::INTEGER)`, 'to_days(day($1)::INTEGER)', `to_microseconds(${CLOCK_MICROS})`];
  return [time, ...steps.map((step) => step.replaceAll('$1', () => span))].join(` ${sign} `);
};

/** A part of a day keeps the offset that the time has. */
export const dateTruncInZone: Rule = ([given, , zone]) => {
  const [unit, name] = [truncatedUnit(given!), zoneName(zone!, '$3')];
  const [local, cut] = [`timezone(${name}, $2)`, `date_trunc('${unit}', timezone(${name}, $2))`];
  return /second|minute|hour/.test(unit)
    ? `make_timestamptz(epoch_us($2) - epoch_us(${local}) + epoch_us(${cut}))`
    : `timezone(${name}, ${cut})`;
};

export const dateBin: Rule = ([, time]) => {
  const rest = '((epoch_us($2) - epoch_us($3)) % epoch_us($1) + epoch_us($1)) % epoch_us($1)';
  return `make_${typeOf(time!)}(epoch_us($2) - ${rest})`;
};

export const atZone: Rule = ([zone]) => {
  if (typeOf(zone!) === 'interval') return `timezone(${computed('fixed_zone', 'epoch($1)::VARCHAR')}, $2)`;
  return `timezone(${zoneName(zone!, '$1')}, $2)`;
};

function zoneName({ literal: name }: Value, place: string): string {
  return typeof name === 'string' ? literal(COMPUTED.zone(name)) : computed('zone', place);
}

const LOCAL_MICROS = 'epoch_us($1::TIMESTAMP)';
export const TIME_TEXT = computed(
  'format_time',
  `${LOCAL_MICROS}::VARCHAR`,
  `((${LOCAL_MICROS} - epoch_us($1)) // 1000000)::VARCHAR`,
  '$2',
);

export const encoded: Rule = ([, format], { name }) => {
  const templates: Readonly<Record<string, string>> = {
    'encode hex': 'lower(hex($1))',
    'decode hex': String.raw`unhex(regexp_replace($1, '\s', '', 'g'))`,
    'encode base64': String.raw`regexp_replace(to_base64($1), '.{76}', '\0' || chr(10), 'g')`,
    'decode base64': String.raw`from_base64(regexp_replace($1, '\s', '', 'g'))`,
    'convert_from utf8': 'decode($1)',
    'convert_to utf8': 'encode($1)',
  };
  const template = templates[`${name} ${format!.literal?.toLowerCase().replace('-', '')}`];
  if (template === undefined) throw unsupported(`${name} with ${format!.literal ?? 'a format that is no constant'}`);
  return template;
};

const SCALAR_AS_ARRAY = "case when json_type($1) in ('OBJECT', 'ARRAY') then $1 else ('[' || $1 || ']')::JSON end";
const sourceOf = (json: Value): string => json.forms?.json ?? json.sql;
const POINTER = `array_to_string(list_transform($1, lambda step: '/' || replace(replace(step, '~', '~0'), '/', '~1')), '')`;

/** The operators `->`, `->>`, `#>` and `#>>`, and the functions for the last two. */
export const extracted: Rule = ([json, ...steps], { name, given, casts }) => {
  const step = /^\w/.test(name) ? casts.array(steps, 'text') : steps[0]!;
  const isPath = /^\$[.[]/.test(step.literal ?? '');
  if (isPath && /^json/.test(typeOf(given[0]!)))
    throw unsupported(`a JSONPath after ${name}`, 'use #>>, or json_extract_string(value, path)');
  if (step.forms?.items?.some((each) => /^-\d+$/.test(each.literal ?? '')))
    throw unsupported(`a negative index in ${name}`);
  const key = String.raw`'$."' || replace(replace($1, '\', '\\'), '"', '\"') || '"'`;
  const path = isPath || typeOf(step) === 'int4' ? step.sql : filled(typeOf(step) === 'text' ? key : POINTER, step);
  const isBinary = typeOf(json!) === 'jsonb';
  // A jsonb that is a scalar has itself as its only item.
  const whole = isBinary && typeOf(step) === 'int4' ? filled(SCALAR_AS_ARRAY, sourceOf(json!)) : sourceOf(json!);
  const part = `json_extract(${whole}, ${path})`;
  if (!/>>|text$/.test(name)) return isBinary ? jsonb(part) : { sql: part, own: 'JSON' };
  return {
    sql: isBinary ? filled(JSONB_ITEM_TEXT, part) : `json_extract_string(${sourceOf(json!)}, ${path})`,
    own: 'VARCHAR',
  };
};

export const JSONB_ITEM_TEXT = `case when json_type($1) in ('OBJECT', 'ARRAY') then ${computed('jsonb', '$1::VARCHAR')} else $1 ->> '$' end`;

export const JSON_TYPE = `case json_type($1) when 'VARCHAR' then 'string' when 'BIGINT' then 'number' when 'UBIGINT' then 'number'
  when 'DOUBLE' then 'number' else lower(json_type($1)) end`;

function jsonOf(value: Value, casts: Casts): string {
  const type = typeOf(value);
  const { fields, names } = value.forms ?? {};
  if (names !== undefined) {
    const pairs = fields!.map((field, at) => `${literal(names[at]!)}, ${jsonOf(field, casts)}`);
    return `(case when ${value.sql} is not null then json_object(${pairs.join(', ')}) end)`;
  }
  if (type === 'numeric' || type === 'float4') return `${casts.cast(value, 'text').sql}::JSON`;
  if (type === UNKNOWN || type === 'bytea' || type === 'interval') return `to_json(${casts.cast(value, 'text').sql})`;
  const time = String.raw`regexp_replace(replace($1::VARCHAR, ' ', 'T'), '(:\d\d[.\d]*[+-]\d\d)$', '\1:00')`;
  if (/^timestamp(tz)?$/.test(type)) return `to_json(${filled(time, value)})`;
  if (/\b(TIMESTAMP|INTERVAL|BLOB|TUPLE)/.test(value.own))
    throw unsupported('JSON of a row or an array that has times or bytes, or no names', 'use json_build_object');
  return `to_json(${value.sql})`;
}

function keyOf(value: Value, casts: Casts): string {
  return typeOf(value).startsWith('timestamp') ? `(${jsonOf(value, casts)} ->> '$')` : casts.cast(value, 'text').sql;
}

/** The functions that build JSON of their arguments. */
export const built: Rule = (values, { name, casts, invoke }: Call) => {
  const isObject = name.includes('object');
  const parts = values.map((each, at) => (isObject && at % 2 === 0 ? keyOf(each, casts) : jsonOf(each, casts)));
  let sql = parts[0]!;
  if (name.includes('build')) sql = `json_${isObject ? 'object' : 'array'}(${parts.join(', ')})`;
  else if (isObject) {
    const pairs = invoke(
      'string_agg',
      `to_json(${sql})::VARCHAR || ':' || coalesce((${parts[1]})::VARCHAR, 'null')`,
      "','",
    );
    sql = `('{' || ${pairs} || '}')::JSON`;
  } else if (name.endsWith('agg') && (values[0]!.forms !== undefined || values[0]!.own === UNKNOWN))
    sql = `to_json(${invoke('list', sql)})`;
  else if (name.endsWith('agg')) {
    // With DISTINCT, the values are sorted as they are.
    const item = jsonOf({ sql: 'chronik_item', own: values[0]!.own }, casts);
    sql = `to_json(list_transform(${invoke('list', values[0]!.sql)}, lambda chronik_item: ${item}))`;
  }
  return name.includes('jsonb') ? jsonb(sql) : { sql, own: 'JSON' };
};

/** PostgreSQL takes an array of arrays as one with several dimensions, and DuckDB as a list of lists. */
export function flat(template: string): Rule {
  return ([array], { name }) => {
    if (array!.own.endsWith('][]') && array!.forms?.items !== undefined)
      throw unsupported(`${name} of an array with several dimensions`);
    return template;
  };
}
