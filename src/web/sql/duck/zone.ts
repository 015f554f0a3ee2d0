/**
 * Every timestamp column of a topic passes through this macro, whose argument is a TIMESTAMP in UTC. In a query with a
 * time zone it returns a TIMESTAMPTZ, so that the engine reads literals and computes days in that zone.
 */
export const INSTANT_MACRO = 'chronik_instant';

/** Defines the macro for queries without a zone, whose columns are plain timestamps in UTC. */
export const UTC_SQL = `set TimeZone='UTC';
create or replace macro ${INSTANT_MACRO}(t) as t;
drop macro if exists temp.epoch_ms;
drop macro if exists temp.time_bucket;
drop macro if exists temp.date_trunc;
drop macro if exists temp.datetrunc;`;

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
 * The statements that switch to a zone. Some functions are replaced: `epoch_ms(number)` would return a plain timestamp
 * in UTC, which comparisons take for local time, and buckets must begin at the same local times all year.
 */
export function zoneSql(zone: string): string {
  const name = `'${zone.replaceAll("'", "''")}'`;
  const plain = ['timestamp', 'date'];
  const bucket = (more: string): string =>
    `chronik_start(t, system.main.time_bucket(width, t::timestamp${more}), width::interval >= interval 1 day)`;
  const truncation = (own: string): string => `create or replace temp macro ${own}(part, t timestamptz) as
  chronik_start(t, system.main.date_trunc(part, t::timestamp)::timestamp, system.main.date_trunc(part, timestamp '2000-01-01 12:00') <= timestamp '2000-01-01'),
  ${overloads([...plain, 'interval'], (type) => `(part, t ${type}) as system.main.date_trunc(part, t)`)};`;
  return `set TimeZone=${name};
${START_HELPERS}
${START_MACRO}
${truncation('date_trunc')}
${truncation('datetrunc')}
create or replace macro ${INSTANT_MACRO}(t) as make_timestamptz(epoch_us(t));
create or replace temp macro epoch_ms(t bigint) as make_timestamptz(t * 1000),
  ${overloads([...plain, 'timestamptz', 'interval', 'time'], (type) => `(t ${type}) as system.main.epoch_ms(t)`)};
create or replace temp macro time_bucket(width, t timestamptz) as ${bucket('')},
  (width, t timestamptz, shift interval) as ${bucket(', shift')},
  ${overloads(plain, (type) => `(width, t ${type}) as system.main.time_bucket(width, t)`)},
  (width, t, origin) as system.main.time_bucket(width, t, origin);`;
}
