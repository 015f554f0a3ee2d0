/**
 * Every timestamp column of a topic passes through this macro, whose argument is a TIMESTAMP in UTC. In a query with a
 * time zone it returns a TIMESTAMPTZ, so that the engine reads literals and computes days in that zone.
 */
export const INSTANT_MACRO = 'chronik_instant';

const OWN_BUCKETS = ['time_bucket', 'date_trunc', 'datetrunc']
  .map((name) => `drop macro if exists temp.${name};`)
  .join('\n');

/** Defines the macro for queries without a zone, whose columns are plain timestamps in UTC. */
export const UTC_SQL = `set TimeZone='UTC';
create or replace macro ${INSTANT_MACRO}(t) as t;
drop macro if exists temp.epoch_ms;
${OWN_BUCKETS}`;

const overloads = (types: readonly string[], write: (type: string) => string): string => types.map(write).join(', ');

/**
 * The instant at which the bucket of `t` begins, given its local time `start`. The engine's own buckets ignore that the
 * offset changes. An hour that the clocks repeat is two buckets; a day whose midnight they repeat is one.
 */
const START_MACRO = `create or replace temp macro chronik_start(t, start, is_long) as
  chronik_start_near(chronik_at_offset_of(t, start), start, is_long);`;
const START_HELPERS = `create or replace temp macro chronik_at_offset_of(t, clock) as
  make_timestamptz(epoch_us(t) - epoch_us(t::timestamp) + epoch_us(clock));
create or replace temp macro chronik_start_near(near, start, is_long) as case
  when not is_long and near::timestamp = start then near
  when chronik_at_offset_of(make_timestamptz(epoch_us(near) - 10800000000), start)::timestamp = start
    then chronik_at_offset_of(make_timestamptz(epoch_us(near) - 10800000000), start)
  when start::timestamptz::timestamp = start then start::timestamptz
  else system.main.date_trunc('hour', start)::timestamptz end;`;

/**
 * Moves the engine's own result to that start, if `t` has a zone. Overloads by type cannot do this, since the type of
 * an aggregate is unknown when one is chosen.
 */
function corrected(call: (time: string) => string, isLong: string): string {
  const zoned = 'try_cast(t as timestamptz)';
  const start = `chronik_start(${zoned}, ${call(`${zoned}::timestamp`)}::timestamp, ${isLong})`;
  const shift = `epoch_us(${start}) - epoch_us(${call(zoned)})`;
  const micros = `case when typeof(t) = 'TIMESTAMP WITH TIME ZONE' and isfinite(${zoned}) then ${shift} else 0 end`;
  return `cast_to_type(${call('t')} + to_microseconds(${micros}), ${call('t')})`;
}

const TRUNCATED = corrected(
  (time) => `system.main.date_trunc(part, ${time})`,
  "system.main.date_trunc(part, timestamp '2000-01-01 12:00') <= timestamp '2000-01-01'",
);
const bucket = (more: string): string =>
  corrected((time) => `system.main.time_bucket(width, ${time}${more})`, 'width::interval >= interval 1 day');

/**
 * The statements that switch to a zone. Some functions are replaced: `epoch_ms(number)` would return a plain timestamp
 * in UTC, which comparisons take for local time, and buckets must begin at the same local times all year.
 */
export function zoneSql(zone: string): string {
  const name = `'${zone.replaceAll("'", "''")}'`;
  const buckets = `${START_HELPERS}
${START_MACRO}
${['date_trunc', 'datetrunc'].map((own) => `create or replace temp macro ${own}(part, t) as ${TRUNCATED};`).join('\n')}
create or replace temp macro time_bucket(width, t) as ${bucket('')},
  (width, t, shift interval) as ${bucket(', shift')},
  (width, t, origin) as system.main.time_bucket(width, t, origin);`;
  return `set TimeZone=${name};
${zone === 'UTC' ? OWN_BUCKETS : buckets}
create or replace macro ${INSTANT_MACRO}(t) as make_timestamptz(epoch_us(t));
create or replace temp macro epoch_ms(t bigint) as make_timestamptz(t * 1000),
  ${overloads(['timestamp', 'date', 'timestamptz', 'interval', 'time'], (type) => `(t ${type}) as system.main.epoch_ms(t)`)};`;
}
