// Macros that rewrite the other notations of times in ISO 8601, which the macros for typed values then read.
import { NUMBER_PATTERN } from '../../../decoding/index.ts';
import { MONTHS, NOTATIONS } from '../../values/index.ts';

function rewritten({ pattern, parts }: (typeof NOTATIONS)[number]): string {
  const part = (name: (typeof parts)[number], absent: string): string =>
    parts.includes(name) ? `coalesce(nullif(g['${name}'], ''), ${absent})` : absent;
  const named = `lpad(list_position(${JSON.stringify(MONTHS).replaceAll('"', "'")}, g['month'])::varchar, 2, '0')`;
  const clock = (['hour', 'minute', 'second'] as const).map((name) => part(name, "'00'")).join(" || ':' || ");
  const text = `g['year'] || '-' || coalesce(${named}, g['month']) || '-' || g['day']
    || 'T' || ${clock} || '.' || ${part('fraction', "'0'")} || ${part('offset', "''")}`;
  const groups = `regexp_extract(t, '${pattern.source}', [${parts.map((name) => `'${name}'`).join(', ')}])`;
  return `when regexp_matches(t, '${pattern.source}') then list_transform([${groups}], lambda g: ${text})[1]`;
}

/** Other texts stay as they are. `digits`: how many digits of a number's fraction make it nanoseconds. */
export const TIME_TEXTS_SQL = `
create macro chronik_time_text(t) as case ${NOTATIONS.map(rewritten).join('\n')} else t end;
create macro chronik_day_text(t) as case when length(t) = 10 then left(chronik_time_text(t), 10) else t end;
create macro chronik_nanos_text(n) as list_transform([(n % 1000 + 1000) % 1000], lambda rest:
  strftime(try(make_timestamp(((n - rest) // 1000)::bigint)), '%Y-%m-%dT%H:%M:%S.%f') || lpad(rest::varchar, 3, '0') || 'Z')[1];
create macro chronik_epoch_text(t, digits) as case when regexp_full_match(t, '${NUMBER_PATTERN}')
  then coalesce(list_transform(
    [try_cast(regexp_replace(try_cast(t as decimal(38, 17))::varchar, '\\.(\\d{' || digits || '}).*', '\\1') as hugeint)],
    lambda nanos: chronik_nanos_text(nanos))[1], '')
  else chronik_time_text(t) end;`;

/** Nanoseconds since 1970 of the most common values, several times faster than by their text. NULL for any other. */
export const TIME_NANOS_SQL = String.raw`
create macro chronik_log_nanos(t) as
  case when regexp_full_match(t, '\d\d/[A-Z][a-z]{2}/2[01]\d\d:[0-2]\d:[0-5]\d:[0-5]\d [+-](?:0\d|1[0-4])[0-5]\d')
  then 1000 * epoch_us(try_strptime(t[:20], '%d/%b/%Y:%H:%M:%S'))
    - 60000000000 * (t[22:]::bigint - 40 * (t[22:]::bigint // 100)) end;
create macro chronik_epoch_nanos(t, digits) as
  case when regexp_full_match(t, '[1-8]\d{0,' || (18 - digits) || '}(?:\.\d{1,30})?')
  then (split_part(t, '.', 1) || left(split_part(t, '.', 2) || '000000000', digits))::bigint end;`;
