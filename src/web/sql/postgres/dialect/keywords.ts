// The keywords and calls that are syntax in PostgreSQL, and so have no signature.
import type { PostgresSession } from '../../messages.ts';
import { type Value, ZONED } from '../../translation/value.ts';
import { unsupported } from '../computed/failures.ts';
import type { Casts } from './casts.ts';
import { textValue, typeOf } from './values.ts';

const CLOCKS: Readonly<Record<string, Value>> = {
  current_timestamp: { sql: 'now()', own: ZONED },
  current_date: { sql: 'now()::DATE', own: 'DATE' },
  localtimestamp: { sql: 'now()::TIMESTAMP', own: 'TIMESTAMP' },
  localtime: { sql: 'now()::TIMESTAMP::TIME', own: 'TIME' },
};

/** Undefined if the word is no such keyword. Throws SqlError. */
export function keywordValue(word: string, { user, database }: PostgresSession): Value | undefined {
  if (/^(current_user|current_role|session_user)$/.test(word)) return textValue(user);
  if (/^current_(catalog|database)$/.test(word)) return textValue(database);
  if (word === 'current_schema') return textValue('public');
  if (word === 'user')
    throw unsupported('the keyword user in a query of topics', 'write "user" for a field, or current_user');
  if (word === 'current_time') throw unsupported('current_time', 'use localtime');
  return Object.hasOwn(CLOCKS, word) ? CLOCKS[word] : undefined;
}

const TYPE_TITLES: Readonly<Record<string, string>> = {
  int2: 'smallint',
  int4: 'integer',
  int8: 'bigint',
  float4: 'real',
  float8: 'double precision',
  bool: 'boolean',
  time: 'time without time zone',
  timestamp: 'timestamp without time zone',
  timestamptz: 'timestamp with time zone',
};

/** `pg_typeof`. */
export function typeTitle(value: Value): Value {
  return textValue(
    typeOf(value)
      .replace(/^(other|json\[).*/, 'json')
      .replace(/^\w+/, (type) => TYPE_TITLES[type] ?? type),
  );
}

const INTERVAL_FIELDS = ['years', 'months', 'weeks', 'days', 'hours', 'mins', 'secs'];

/** `make_interval`. `names` are those of the arguments, and empty for the ones that have none. */
export function madeInterval(values: readonly Value[], names: readonly string[], casts: Casts): Value {
  const parts = values.map((value, at) => {
    const field = names[at]!.toLowerCase() || INTERVAL_FIELDS[at]!;
    if (!INTERVAL_FIELDS.includes(field)) throw unsupported(`make_interval with ${field ?? 'so many arguments'}`);
    if (field === 'secs') return `to_microseconds((${casts.cast(value, 'float8').sql} * 1e6)::BIGINT)`;
    return `to_${field.replace('mins', 'minutes')}(${casts.cast(value, 'int4').sql})`;
  });
  return { sql: `(${parts.join(' + ') || 'to_days(0)'})`, own: 'INTERVAL' };
}
