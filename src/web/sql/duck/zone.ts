/**
 * Every timestamp column of a topic passes through this macro, whose argument is a TIMESTAMP in UTC. In a query with a
 * time zone it returns a TIMESTAMPTZ, so that the engine reads literals and computes days in that zone.
 */
export const INSTANT_MACRO = 'chronik_instant';

/** Defines the macro for queries without a zone, whose columns are plain timestamps in UTC. */
export const UTC_SQL = `set TimeZone='UTC';
create or replace macro ${INSTANT_MACRO}(t) as t;
drop macro if exists temp.epoch_ms;
drop macro if exists temp.time_bucket;`;

const overloads = (types: readonly string[], write: (type: string) => string): string => types.map(write).join(', ');

/**
 * The statements that switch to a zone. Two functions are replaced: `epoch_ms(number)` would return a plain timestamp
 * in UTC, which comparisons take for local time, and `time_bucket` would begin days at midnight in UTC.
 */
export function zoneSql(zone: string): string {
  const name = `'${zone.replaceAll("'", "''")}'`;
  const plain = ['timestamp', 'date'];
  return `set TimeZone=${name};
create or replace macro ${INSTANT_MACRO}(t) as make_timestamptz(epoch_us(t));
create or replace temp macro epoch_ms(t bigint) as make_timestamptz(t * 1000),
  ${overloads([...plain, 'timestamptz', 'interval', 'time'], (type) => `(t ${type}) as system.main.epoch_ms(t)`)};
create or replace temp macro time_bucket(width, t timestamptz) as system.main.time_bucket(width, t, ${name}),
  ${overloads(plain, (type) => `(width, t ${type}) as system.main.time_bucket(width, t)`)},
  (width, t, origin) as system.main.time_bucket(width, t, origin);`;
}
