import { queryError, type SqlError } from './sql-error.ts';

/** Checks the zone of a request; undefined for UTC. Throws SqlError. */
export function readTimeZone(name: string | undefined): string | undefined {
  if (name === undefined || /^(Etc\/)?(UTC|GMT)$/i.test(name)) return undefined;
  // The engine would read the sign of an offset such as UTC+2 the other way round.
  if (!/^[A-Za-z_]+(\/[\w+-]+)*$/.test(name)) throw unknownZone(name);
  return name;
}

export function unknownZone(name: string): SqlError {
  return queryError(`there is no time zone ${name}`, { hint: 'use a name such as Europe/Berlin or UTC' });
}
