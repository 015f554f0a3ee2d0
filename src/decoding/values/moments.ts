/** Converts dates and times of binary formats to and from ISO 8601 text, keeping their precision. */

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

const DATE = String.raw`(\d{4}|[+-]\d{4,6})-(\d\d)-(\d\d)`;
const TIME = String.raw`([01]\d|2[0-3]):([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,9}))?)?`;
const ONLY_DATE = new RegExp(`^${DATE}$`);
const ONLY_TIME = new RegExp(`^${TIME}$`);
const MOMENT = /^([^Tt]+)[Tt]([\d:.]+)(?:[Zz]|([+-])([01]\d|2[0-3]):([0-5]\d))?$/;

/**
 * Parses an ISO 8601 timestamp; undefined if the text is invalid or more precise than the unit. A time without a zone
 * is in UTC.
 */
export function parseMoment(text: string, unitsPerSecond: number): bigint | undefined {
  const [, date = '', time = '', sign, hours = '0', minutes = '0'] = MOMENT.exec(text) ?? [];
  const [days, units] = [parseDate(date), parseTime(time, unitsPerSecond)];
  if (days === undefined || units === undefined) return undefined;
  const offset = (sign === '-' ? -60 : 60) * (60 * Number(hours) + Number(minutes));
  return BigInt((days * DAY_MS) / 1_000 - offset) * BigInt(unitsPerSecond) + units;
}

export function parseLocalMoment(text: string, unitsPerSecond: number): bigint | undefined {
  return /[Tt][\d:.]+$/.test(text.slice(-30)) ? parseMoment(text, unitsPerSecond) : undefined;
}

/** Days since 1970. */
export function parseDate(text: string): number | undefined {
  const [, year, month, day] = (ONLY_DATE.exec(text) ?? []).map(Number);
  const date = new Date(0);
  date.setUTCFullYear(year!, month! - 1, day);
  // An invalid day overflows into the next month.
  return date.getUTCMonth() === month! - 1 ? date.getTime() / DAY_MS : undefined;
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
