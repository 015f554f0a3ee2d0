import { clockPattern, ZONE_PATTERN } from '../../../base/index.ts';
import { NUMBER_PATTERN } from '../../../decoding/index.ts';
import { TIME_NANOS_SQL, TIME_TEXTS_SQL } from './time-texts.ts';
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

/** `cases` for a number, and then for one in quotes. */
const number = (cases: (text: string) => string): string =>
  `${cases('t')} ${cases(`(case when regexp_full_match(t, '"${NUMBER_PATTERN}"') then trim(t, '"') end)`)}`;
const exact = (type: string) => (text: string) =>
  `when try_cast(${text} as ${type})::varchar = ${text} then try_cast(${text} as ${type})`;
const double = (text: string): string => `try_cast(${text} as double)`;
/** Binary formats have non-finite numbers, which JSON represents as strings. */
const NOT_FINITE = `when t in ('"NaN"', '"Infinity"', '"-Infinity"') then (t ->> '$')::double`;

const DATE = String.raw`\d{4}-\d\d-\d\d`;
const AFTER_CLOCK = String.raw`^.{16}[\d:.,]* ?`;
/** The engine's casts differ between its versions, and read only some of the notations, so they never see a zone. */
const CLOCK = String.raw`left(t, 10) || ' ' || replace(regexp_extract(t, '^.{11}([\d:.,]+)', 1), ',', '.')`;
const offsetPart = (pattern: string): string =>
  `coalesce(try_cast(regexp_extract(t, '${AFTER_CLOCK}${pattern}', 1) as bigint), 0)`;
const OFFSET_MINUTES = `(60 * ${offsetPart(String.raw`[+-](\d\d)`)} + ${offsetPart(String.raw`[+-]\d\d:?(\d\d)`)})
  * case when regexp_matches(t, '${AFTER_CLOCK}-') then -1 else 1 end`;

/** The macros for times with any zone, and for those without one. Most times are in UTC, which a cast reads faster. */
function times(name: string, fraction: string, type: 'timestamp' | 'timestamp_ns'): string {
  const clock = `try_cast(${CLOCK} as ${type})`;
  const inUtc =
    type === 'timestamp'
      ? `make_timestamp(epoch_us(${clock}) - 60000000 * ${OFFSET_MINUTES})`
      : `make_timestamp_ns(epoch_ns(${clock}) - 60000000000 * ${OFFSET_MINUTES})`;
  const cases = (plainZone: string, zone: string, typed: (time: string) => string): string =>
    String.raw`when regexp_full_match(t, '${DATE}[T ](?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.${fraction})?${plainZone}')
      and try_cast(t as ${type}) is not null then ${typed(`t::${type}`)}
    when regexp_full_match(t, '${DATE}${clockPattern(fraction)}${zone}') and ${clock} is not null then ${typed(inUtc)}`;
  return `${macro(
    name,
    cases('Z?', `(?:${ZONE_PATTERN})?`, (time) => `${INSTANT_MACRO}(${time})`),
  )}
${macro(
  `local_${name}`,
  cases('', '', (time) => time),
)}`;
}

/** IP addresses get the numbers that they have in searches: version 4 is within ::ffff:0:0/96. Other text gives NULL. */
const ADDRESSES = String.raw`
create macro chronik_join_digits(digits, base) as list_reduce(digits::uhugeint[], lambda a, b: a * base::uhugeint + b);
create macro chronik_groups(t) as list_transform(regexp_extract_all(t, '[^:]+'), lambda g: try_cast('0x' || g as usmallint));
create macro chronik_fill(head, tail) as list_concat(list_resize(head, greatest(8 - len(tail), 0), 0), tail);
create macro ip_number(t) as case
  when regexp_full_match(t, '(?i:::ffff:)?(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.|$)){4}') and not ends_with(t, '.')
    then chronik_join_digits(list_concat([255, 255], try_cast(regexp_extract_all(replace(lower(t), 'ffff', ''), '\d+') as int[])), 256)
  when regexp_full_match(t, '(?i)(?:[\da-f]{1,4}:){7}[\da-f]{1,4}|(?:[\da-f]{1,4}(?::[\da-f]{1,4})*)?::(?:[\da-f]{1,4}(?::[\da-f]{1,4})*)?') and len(chronik_groups(t)) <= 8
    then chronik_join_digits(chronik_fill(chronik_groups(split_part(t, '::', 1)), chronik_groups(split_part(t, '::', 2))), 65536) end;
create macro chronik_host_bits(network) as
  try_cast(case when contains(network, ':') then 128 else 32 end - try_cast(split_part(network, '/', 2) as utinyint) as uhugeint);
create macro ip_in(t, network) as case when ip_number(split_part(network, '/', 1)) is null then error(network || ' is no network, such as 10.0.0.0/8')
  when not regexp_full_match(network, '[^/]+(?:/(?:[0-2]?\d|3[0-2]))?|[^/]*:[^/]*/(?:\d\d|1[01]\d|12[0-8])')
    then error(network || ' is no network: the number after the slash can be at most 32, or 128 for IPv6')
  else xor(ip_number(t), ip_number(split_part(network, '/', 1))) >> coalesce(chronik_host_bits(network), 0::uhugeint) = 0::uhugeint end;`;

export const functionsSql = `
create schema chronik;
${UTC_SQL}
create macro ${WIDEN_MACRO}(c, p, o) as error('${WIDEN} ' || c || ' ' || p || ' ' || o);
${macro('null', 'when false then t')}
${macro('bigint', number(exact('bigint')))}
${macro('hugeint', number(exact('hugeint')))}
${macro('date', exact('date')('t'))}
${macro(
  'double',
  `${number(
    (text) => `when abs(${double(text)}) < 9007199254740992 then ${double(text)}
    when isfinite(${double(text)}) and regexp_matches(${text}, '[.eE]') then ${double(text)}`,
  )} ${NOT_FINITE}`,
)}
${macro('rounded', `${number((text) => `when isfinite(${double(text)}) then ${double(text)}`)} ${NOT_FINITE}`)}
${macro('boolean', "when t = 'true' then true when t = 'false' then false")}
${macro('string', `when starts_with(t, '"') then t ->> '$'`)}
${times('timestamp', String.raw`\d{1,6}0{0,3}`, 'timestamp')}
${times('cut_timestamp', String.raw`\d{1,9}`, 'timestamp')}
${times('timestamp_ns', String.raw`\d{1,9}`, 'timestamp_ns')}
${TIME_TEXTS_SQL}
${TIME_NANOS_SQL}
${ADDRESSES}
create macro decode_utf8(x) as case when typeof(x) = 'BLOB' then try(decode(x::blob)) else x::varchar end;
create macro decode_base64(x) as try(from_base64(x));
create macro json_extract_int(x, path) as try_cast(json_extract_string(x, path) as bigint);
create macro json_extract_float(x, path) as try_cast(json_extract_string(x, path) as double);
create macro vector_distance(a, b, metric) as case metric
  when 'cosine' then list_cosine_distance(a::double[], b::double[])
  when 'euclidean' then list_distance(a::double[], b::double[])
  when 'dot' then list_inner_product(a::double[], b::double[]) end;
`;
