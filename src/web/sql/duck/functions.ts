import { timePattern } from '../types/times.ts';
import { INSTANT_MACRO, UTC_SQL } from './zone.ts';

/**
 * SQL functions in addition to the engine's: those of the original Chronik Stream, and those with which topic views
 * convert a field's JSON text to a typed value. If a value does not fit exactly, the conversion fails with WIDEN and
 * the record's partition and offset, and the query restarts with a wider type.
 */
export const WIDEN = 'chronik-widen';
export const WIDEN_MACRO = 'chronik_widen';
/** A WIDEN error identifies a check as view number * COLUMNS_MAX + check number. */
export const COLUMNS_MAX = 100_000;

/** `t` is the field's JSON text, `c` the number of the check, `p` and `o` are partition and offset. */
const macro = (name: string, cases: string): string =>
  `create macro chronik_${name}(t, c, p, o) as case when t is null then null ${cases} else ${WIDEN_MACRO}(c, p, o) end;`;

const exact = (type: string): string => `when try_cast(t as ${type})::varchar = t then try_cast(t as ${type})`;
/** Binary formats have non-finite numbers, which JSON represents as strings. */
const NOT_FINITE = `when t in ('"NaN"', '"Infinity"', '"-Infinity"') then (t ->> '$')::double`;
const time = (fraction: string, type: string, value: string): string =>
  `when regexp_full_match(t, '${timePattern(fraction)}') and try_cast(t as ${type}) is not null then ${INSTANT_MACRO}(${value})`;
/** A cast to TIMESTAMP would drop the UTC offset, and a cast to TIMESTAMPTZ is slower. */
const micros = (fraction: string): string =>
  time(
    fraction,
    'timestamp',
    "case when ends_with(t, 'Z') then t::timestamp else make_timestamp(epoch_us(t::timestamptz)) end",
  );
/** A cast to TIMESTAMP_NS applies the UTC offset in DuckDB 1.5, and drops it in 2.0. */
const NANOS = `case when ends_with(t, 'Z') then t::timestamp_ns
  else make_timestamp_ns(epoch_us(t::timestamptz) * 1000 + (epoch_ns(t::timestamp_ns) % 1000 + 1000) % 1000) end`;

export const functionsSql = `
create schema chronik;
${UTC_SQL}
create macro ${WIDEN_MACRO}(c, p, o) as error('${WIDEN} ' || c || ' ' || p || ' ' || o);
${macro('null', 'when false then t')}
${macro('bigint', exact('bigint'))}
${macro('hugeint', exact('hugeint'))}
${macro('date', exact('date'))}
${macro(
  'double',
  `when abs(try_cast(t as double)) < 9007199254740992 then try_cast(t as double)
  when isfinite(try_cast(t as double)) and (contains(t, '.') or contains(t, 'e')) then try_cast(t as double) ${NOT_FINITE}`,
)}
${macro('rounded', `when isfinite(try_cast(t as double)) then try_cast(t as double) ${NOT_FINITE}`)}
${macro('boolean', "when t = 'true' then true when t = 'false' then false")}
${macro('string', `when starts_with(t, '"') then t ->> '$'`)}
${macro('timestamp', micros(String.raw`\d{1,6}0{0,3}`))}
${macro('cut_timestamp', micros(String.raw`\d{1,9}`))}
${macro('timestamp_ns', time(String.raw`\d{1,9}`, 'timestamp_ns', NANOS))}
create macro decode_utf8(x) as case when typeof(x) = 'BLOB' then try(decode(x::blob)) else x::varchar end;
create macro decode_base64(x) as try(from_base64(x));
create macro json_extract_int(x, path) as try_cast(json_extract_string(x, path) as bigint);
create macro json_extract_float(x, path) as try_cast(json_extract_string(x, path) as double);
create macro vector_distance(a, b, metric) as case metric
  when 'cosine' then list_cosine_distance(a::double[], b::double[])
  when 'euclidean' then list_distance(a::double[], b::double[])
  when 'dot' then list_inner_product(a::double[], b::double[]) end;
`;
