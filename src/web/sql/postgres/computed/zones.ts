import { unsupported } from './failures.ts';

/** Minutes east of Greenwich. In PostgreSQL, an abbreviation has one offset all year, and comes before a zone's name. */
export const ABBREVIATIONS: Readonly<Record<string, number>> = {
  Z: 0,
  UTC: 0,
  GMT: 0,
  WET: 0,
  BST: 60,
  CET: 60,
  MET: 60,
  CEST: 120,
  EET: 120,
  EEST: 180,
  JST: 540,
  AEST: 600,
  AEDT: 660,
  EST: -300,
  EDT: -240,
  CST: -360,
  CDT: -300,
  MST: -420,
  MDT: -360,
  PST: -480,
  PDT: -420,
  HST: -600,
};

/** DuckDB's name for a fixed offset. */
export function fixedZone(minutesEast: number): string {
  if (minutesEast === 0) return 'UTC';
  const [hours, minutes] = [Math.floor(Math.abs(minutesEast) / 60), Math.abs(minutesEast) % 60];
  if (hours > 23 || minutes % 1 !== 0) throw unsupported('an offset with seconds, or of a day or more,');
  return `GMT${minutesEast < 0 ? '-' : '+'}${String(hours).padStart(2, '0')}:${String(minutes).padStart(2, '0')}`;
}

/** The minutes east of Greenwich of `UTC+2` or `+05:30`, which count westwards as in POSIX. */
export function posixOffset(name: string): number | undefined {
  const [, sign, hours, minutes = 0] = /^(?:UTC|GMT)?([+-]?)(\d\d?)(?::([0-5]\d))?$/i.exec(name) ?? [];
  return hours === undefined ? undefined : (sign === '-' ? 1 : -1) * (60 * Number(hours) + Number(minutes));
}

/** DuckDB's name for the value of the setting TimeZone. */
export function sessionZone(name: string): string {
  const offset = posixOffset(name);
  return offset === undefined ? name : fixedZone(offset);
}

/** DuckDB's name for the zone of AT TIME ZONE. It would take most abbreviations for other places. */
export function engineZone(name: string): string {
  const offset = ABBREVIATIONS[name.toUpperCase()] ?? posixOffset(name);
  if (offset !== undefined) return fixedZone(offset);
  if (/^\w+(\/[\w+-]+)+$/.test(name)) return name;
  throw unsupported(`the time zone "${name}"`, 'use a name such as Europe/Berlin');
}
