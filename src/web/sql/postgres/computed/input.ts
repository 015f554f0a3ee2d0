// Reads values in PostgreSQL's input formats, and returns texts that DuckDB casts to the same values.
// A format that is not known here is refused, since DuckDB might read it differently.
import { decimalText, readDecimal } from './decimals.ts';
import { invalidInput } from './failures.ts';
import { ABBREVIATIONS, engineZone } from './zones.ts';

const CLOCK = String.raw`(\d\d?):(\d\d?)(?::(\d\d?)(\.\d*)?)?\s*([ap]m\b)?`;
const ZONE = String.raw`(?:([+-])(\d\d?)(?::?(\d\d)(?::(\d\d))?)?|([a-z][\w/+-]*?))??`;
const DATE = String.raw`(?:(\d{4,6})[-/](\d\d?)[-/](\d\d?)|(\d{4})(\d\d)(\d\d))`;
const TIMESTAMP = new RegExp(String.raw`^${DATE}(?:(?:T|\s+)${CLOCK})?\s*${ZONE}(\s+BC|\s+AD)?$`, 'i');
const TIME = new RegExp(String.raw`^(?:${DATE}\s+)?${CLOCK}\s*(?:[+-][\d:]+|z)?$`, 'i');
const DAY_MICROS = 86_400e6;

/** Rounds a half to the even number, as C's `rint` does. */
function nearest(number: number): number {
  const up = Math.round(number);
  return up - number === 0.5 && up % 2 !== 0 ? up - 1 : up;
}

/** NaN if a field is out of range. */
function microsOfDay([hours = '0', minutes = '0', seconds = '0', fraction = '', half]: readonly (
  | string
  | undefined
)[]): number {
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0);
  const micros = ((hour * 60 + Number(minutes)) * 60 + Number(seconds)) * 1e6 + nearest(Number(`0${fraction}`) * 1e6);
  return Number(minutes) > 59 || Number(seconds) > 60 || micros > DAY_MICROS ? Number.NaN : micros;
}

/** DuckDB's text for a local time. Throws RangeError for a day that does not exist. */
export function localText(year: number, month: number, day: number, micros: number): string {
  const time = new Temporal.PlainDateTime(year, month, day).add({ microseconds: micros });
  const date = `${String(time.year > 0 ? time.year : 1 - time.year).padStart(4, '0')}-${time.month}-${time.day}`;
  return `${date}${time.year > 0 ? '' : ' (BC)'} ${time.toPlainTime()}`;
}

function timestampText(type: 'date' | 'timestamp' | 'timestamptz', given: string): string {
  const text = given.trim();
  if (/^[+-]?infinity$/i.test(text)) return text.replace('+', '');
  const match = TIMESTAMP.exec(/^epoch$/i.test(text) ? '1970-01-01 00:00Z' : text);
  const [year, month, day] = (match?.slice(1, 7) ?? []).filter((each) => each !== undefined).map(Number);
  const [sign, hours, minutes = 0, seconds = 0, name, era] = match?.slice(12) ?? [];
  const micros = microsOfDay(match?.slice(7, 12) ?? []);
  const invalid = (): Error => invalidInput(type, given, '2026-03-10 18:30:00+01');
  if (!year || Number.isNaN(micros)) throw invalid();
  const east = (sign === '-' ? -1 : 1) * (60 * Number(hours) + Number(minutes) + Number(seconds) / 60);
  const offset = name === undefined ? sign && east : ABBREVIATIONS[name.toUpperCase()];
  if (name !== undefined && offset === undefined && !name.includes('/')) throw invalid();
  const zone = typeof offset === 'number' ? '+00' : name === undefined ? '' : ` ${engineZone(name)}`;
  const shift = type === 'date' ? -micros : type === 'timestamptz' ? -Math.round(6e7 * Number(offset ?? 0)) : 0;
  try {
    const local = localText(/BC/i.test(era ?? '') ? 1 - year : year, month!, day!, micros + shift);
    return type === 'timestamptz' ? local + zone : local;
  } catch (error) {
    throw error instanceof RangeError ? invalid() : error;
  }
}

function timeText(text: string): string {
  const micros = microsOfDay(TIME.exec(text.trim())?.slice(7) ?? ['NaN']);
  if (Number.isNaN(micros)) throw invalidInput('time', text, '18:30:00');
  return micros === DAY_MICROS ? '24:00:00' : new Temporal.PlainTime().add({ microseconds: micros }).toString();
}

/** Each unit of an interval in months, days and microseconds. */
const UNITS: readonly (readonly [RegExp, number, number, number])[] = [
  [/^(us|usecs?|microseconds?)$/, 0, 0, 1],
  [/^(ms|msecs?|milliseconds?)$/, 0, 0, 1e3],
  [/^(s|secs?|seconds?)?$/, 0, 0, 1e6],
  [/^(m|mins?|minutes?)$/, 0, 0, 60e6],
  [/^(h|hrs?|hours?)$/, 0, 0, 3_600e6],
  [/^(d|days?)$/, 0, 1, 0],
  [/^(w|weeks?)$/, 0, 7, 0],
  [/^(mons?|months?)$/, 1, 0, 0],
  [/^(y|yrs?|years?)$/, 12, 0, 0],
  [/^decades?$/, 120, 0, 0],
  [/^centur(y|ies)$/, 1_200, 0, 0],
];
const INTERVAL_PART = /\s*(?:([+-]?)(\d+):(\d\d?)(?::(\d\d?(?:\.\d*)?))?|([+-]?)\s*(\d+\.?\d*|\.\d+)\s*([a-z]*)),?/y;

function intervalText(given: string): string {
  const [, date, time = ''] = /^P((?:-?[\d.]+[YMWD])*)(?:T((?:-?[\d.]+[HMS])+))?$/.exec(given.trim()) ?? [];
  const spelled = date === undefined ? given : (date.replace('M', 'MON') + time).replaceAll(/[A-Z]+/g, '$& ');
  const [, text, ago] = /^\s*@?(.*?)(\s+ago)?\s*$/s.exec(spelled.toLowerCase())!;
  const invalid = (): Error => invalidInput('interval', given, '1 day 2 hours');
  let [months, days, micros] = [0, 0, 0n];
  INTERVAL_PART.lastIndex = 0;
  do {
    const part = INTERVAL_PART.exec(text!);
    if (part === null) throw invalid();
    const [, clockSign, hours, minutes, seconds = 0, sign, number, name] = part;
    const isLast = INTERVAL_PART.lastIndex === text!.length;
    if (hours !== undefined) {
      const size = BigInt(Number(hours) * 60 + Number(minutes)) * 60_000_000n + BigInt(nearest(Number(seconds) * 1e6));
      micros += clockSign === '-' ? -size : size;
      continue;
    }
    // A number without a unit counts days before a time, and seconds at the end.
    const isDays = name === '' && /^\s*[+-]?\d+:/.test(text!.slice(INTERVAL_PART.lastIndex));
    const [, perMonth, perDay, perMicro] = UNITS.find(([names]) => names.test(isDays ? 'd' : name!)) ?? [];
    if (perMonth === undefined || (name === '' && !isDays && (!isLast || part.index > 0))) throw invalid();
    const [whole, fraction] = [
      BigInt(`${sign}0${number!.split('.')[0]}`),
      Number(`${sign}0.${number!.split('.')[1] ?? 0}`),
    ];
    // A fraction of a year becomes whole months. That of a month or a week becomes days and a time.
    const spilled = fraction * (perMonth === 1 ? 30 : perDay!);
    months += Number(whole) * perMonth + (perMonth > 1 ? nearest(fraction * perMonth) : 0);
    days += Number(whole) * perDay! + Math.trunc(spilled);
    micros += whole * BigInt(perMicro!) + BigInt(nearest(fraction * perMicro! + (spilled % 1) * DAY_MICROS));
  } while (INTERVAL_PART.lastIndex < text!.length);
  if (ago !== undefined) [months, days, micros] = [-months, -days, -micros];
  return `${months} months ${days} days ${micros} microseconds`;
}

function bytesOf(text: string): Buffer {
  if (/^\\x(\s*[\da-f]{2})*\s*$/i.test(text)) return Buffer.from(text.slice(2).replaceAll(/\s/g, ''), 'hex');
  const raw = Buffer.from(text).toString('latin1');
  const unescaped = raw.replaceAll(/\\(\\|[0-3][0-7]{2})?/g, (_, code: string | undefined) => {
    if (code === undefined) throw invalidInput('bytea', text, String.raw`\x00ff`);
    return code === '\\' ? code : String.fromCharCode(Number.parseInt(code, 8));
  });
  return Buffer.from(unescaped, 'latin1');
}

function integerText(type: string, text: string): string {
  const [, sign, digits] = /^\s*([+-]?)(\d[\d_]*|0x[\da-f_]+|0o[0-7_]+|0b[01_]+)\s*$/i.exec(text) ?? [];
  if (digits === undefined) throw invalidInput(type, text);
  return `${sign === '-' ? '-' : ''}${BigInt(digits.replaceAll('_', ''))}`;
}

function booleanText(text: string): string {
  if (/^\s*(t|tr|tru|true|y|ye|yes|on|1)\s*$/i.test(text)) return 'true';
  if (/^\s*(f|fa|fal|fals|false|n|no|of|off|0)\s*$/i.test(text)) return 'false';
  throw invalidInput('boolean', text);
}

/** Throws SqlError. */
export function engineText(type: string, text: string): string {
  switch (type) {
    case 'bool':
      return booleanText(text);
    case 'int2':
    case 'int4':
    case 'int8':
      return integerText(type, text);
    case 'numeric':
      return decimalText(readDecimal(text));
    case 'date':
    case 'timestamp':
    case 'timestamptz':
      return timestampText(type, text);
    case 'time':
      return timeText(text);
    case 'interval':
      return intervalText(text);
    case 'bytea':
      return bytesOf(text).toString('hex').replaceAll(/../g, '\\x$&');
    default:
      return text;
  }
}

/** The items of an array of one dimension. Throws SqlError. */
export function arrayItems(text: string): (string | null)[] {
  const inner = /^\s*\{(.*)\}\s*$/s.exec(text)?.[1]?.trim();
  const pattern = /\s*(?:"([^"\\]*(?:\\.[^"\\]*)*)"\s*|([^"{},\\\s][^"{},\\]*))(?:,|$)/sy;
  const items: (string | null)[] = [];
  while (pattern.lastIndex !== inner?.length) {
    const match = pattern.exec(inner ?? '');
    if (match === null) throw invalidInput('array', text, '{1,2}');
    const item = match[1]?.replaceAll(/\\(.)/gs, '$1') ?? match[2]!.trimEnd();
    items.push(match[1] === undefined && item.toUpperCase() === 'NULL' ? null : item);
  }
  return items;
}

export function arrayText(items: readonly (string | null)[]): string {
  const quoted = (text: string): string =>
    /^(null)?$|[{},"\\ \t\n\r\v\f]/i.test(text) ? `"${text.replaceAll(/["\\]/g, '\\$&')}"` : text;
  return `{${items.map((each) => (each === null ? 'NULL' : quoted(each))).join(',')}}`;
}
