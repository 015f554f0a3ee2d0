import type { Value } from '../../translation/value.ts';
import { unsupported } from '../computed/failures.ts';
import type { Casts } from './casts.ts';
import { filled } from './values.ts';
import type { WrittenType } from './written.ts';

const SUPPORTED = /^(bool|int[248]|float[48]|numeric|text|bytea|jsonb?|date|time|timestamp(tz)?|interval|uuid)$/;
/** PostgreSQL's other types that DuckDB has with another meaning. It refuses the rest by itself. */
const REFUSED = /^(bpchar|n(ational )?char.*|oid|bit|varbit|timetz|inet|interval .*)$/;

/** Applies a cast of the query; undefined if only DuckDB has its type. Throws SqlError. */
export function writtenCast(value: Value, { name, modifiers, isArray }: WrittenType, casts: Casts): Value | undefined {
  const type = name === 'varchar' || name === 'name' ? 'text' : name;
  const [size, scale = 0] = modifiers;
  const refusal = (): Error =>
    unsupported(`the type ${name}${size === undefined ? '' : `(${modifiers})`}${isArray ? '[]' : ''}`);
  if (REFUSED.test(type)) throw refusal();
  if (!SUPPORTED.test(type)) return undefined;
  const plain = casts.cast(value, isArray ? `${type}[]` : type);
  if (size === undefined) return plain;
  if (isArray) throw refusal();
  if (type === 'text') return { sql: `left(${plain.sql}, ${size})`, own: plain.own };
  if (type === 'numeric' && scale <= size) return casts.numerics.withSize(plain, { whole: size - scale, scale });
  if (type !== 'timestamp') throw refusal();
  // PostgreSQL rounds a half away from the year 2000.
  const [micros, unit] = ['(epoch_us($1) - 946684800000000)', 10 ** Math.max(0, 6 - size)];
  const rounded = `(${micros} + sign(${micros})::BIGINT * ${Math.floor(unit / 2)}) // ${unit} * ${unit} + 946684800000000`;
  return { sql: filled(`make_timestamp(${rounded})`, plain), own: plain.own };
}
