// Converts dates and times of binary formats to and from ISO 8601 text, keeping their precision.
import { parseIsoTime } from '../../base/index.ts';

const DAY_SECONDS = 86_400;
const DAY_MS = 86_400_000;
const DATE_MS_MAX = 8.64e15;

/**
 * Formats a time since 1970, given in `unitsPerSecond`; a local time has no Z. Returns the plain number if it is
 * outside the range of dates.
 */
export function momentText(value: number | bigint, unitsPerSecond: number, zone = 'Z'): string | number | bigint {
  let [seconds, rest] = [0, 0];
  if (typeof value === 'number' && Number.isSafeInteger(value)) {
    rest = value % unitsPerSecond;
    seconds = (value - rest) / unitsPerSecond;
  } else {
    rest = Number(BigInt(value) % BigInt(unitsPerSecond));
    seconds = Number(BigInt(value) / BigInt(unitsPerSecond));
  }
  if (rest < 0) [seconds, rest] = [seconds - 1, rest + unitsPerSecond];
  if (Math.abs(seconds * 1_000) > DATE_MS_MAX) return value;
  const days = Math.floor(seconds / DAY_SECONDS);
  return `${dateText(days)}T${clockText(seconds - days * DAY_SECONDS, rest, unitsPerSecond)}${zone}`;
}

export function dateText(days: number | bigint): string | number | bigint {
  const ms = Number(days) * DAY_MS;
  if (Math.abs(ms) > DATE_MS_MAX) return days;
  const date = new Date(ms);
  const year = date.getUTCFullYear();
  // toISOString takes several times as long.
  if (year < 1_000 || year > 9_999) return date.toISOString().split('T')[0]!;
  return `${year}-${twoDigits(date.getUTCMonth() + 1)}-${twoDigits(date.getUTCDate())}`;
}

/** Hours, minutes and seconds, with `rest` as their fraction. */
export function clockText(seconds: number, rest: number, unitsPerSecond: number): string {
  const [hours, minutes] = [Math.floor(seconds / 3_600), Math.floor(seconds / 60) % 60];
  const fraction = String(unitsPerSecond + rest).slice(1) || '0';
  return `${twoDigits(hours)}:${twoDigits(minutes)}:${twoDigits(seconds % 60)}.${fraction}`;
}

export function timeText(value: number | bigint, unitsPerSecond: number): string | number | bigint {
  const text = momentText(value, unitsPerSecond, '');
  return typeof text === 'string' && text.startsWith('1970-01-01T') ? text.slice(11) : value;
}

function twoDigits(value: number): string {
  return value < 10 ? `0${value}` : String(value);
}

const ONLY_TIME = /^([01]\d|2[0-3]):([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,9}))?)?$/;

/**
 * Parses an ISO 8601 timestamp; undefined if the text is invalid or more precise than the unit. A time without a zone
 * is in UTC.
 */
export function parseMoment(text: string, unitsPerSecond: number): bigint | undefined {
  const time = parseIsoTime(text);
  if (time === undefined) return undefined;
  const seconds = Math.floor(time.ms / 1_000);
  const units = ((time.ms - seconds * 1_000) * 1e6 + time.nanos) / (1e9 / unitsPerSecond);
  return Number.isInteger(units) ? BigInt(seconds) * BigInt(unitsPerSecond) + BigInt(units) : undefined;
}

export function parseLocalMoment(text: string, unitsPerSecond: number): bigint | undefined {
  return parseIsoTime(text)?.hasZone === false ? parseMoment(text, unitsPerSecond) : undefined;
}

export function parseTime(text: string, unitsPerSecond: number): bigint | undefined {
  const [, hours, minutes, seconds = '0', digits = ''] = ONLY_TIME.exec(text) ?? [];
  const decimals = String(unitsPerSecond).length - 1;
  if (hours === undefined || /[1-9]/.test(digits.slice(decimals))) return undefined;
  const whole = 3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds);
  return BigInt(whole) * BigInt(unitsPerSecond) + BigInt(digits.padEnd(9, '0').slice(0, decimals) || '0');
}

export function uuidText(bytes: Buffer): string {
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

export function parseUuid(text: string): Buffer | undefined {
  return /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text)
    ? Buffer.from(text.replaceAll('-', ''), 'hex')
    : undefined;
}
