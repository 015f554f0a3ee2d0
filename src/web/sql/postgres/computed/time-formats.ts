// The formats of `to_char`, `to_timestamp` and `to_date`.
import { stateError } from '../../sql-error.ts';
import { unsupported } from './failures.ts';
import { localText } from './input.ts';

const MONTHS = 'January February March April May June July August September October November December'.split(' ');
const DAYS = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
const DAY_MS = 86_400_000;

/** A local time. The fields of `date` are read in UTC. */
interface Moment {
  readonly date: Date;
  readonly micros: number;
  readonly offsetSeconds: number;
}

const dayOfYear = (date: Date): number => Math.floor((+date - new Date(date).setUTCMonth(0, 1)) / DAY_MS) + 1;
const isoDay = (date: Date): number => date.getUTCDay() || 7;
/** A week belongs to the year of its Thursday. */
const thursday = (date: Date): Date => new Date(+date + (4 - isoDay(date)) * DAY_MS);
const hour12 = ({ date }: Moment): number => date.getUTCHours() % 12 || 12;
const year = ({ date }: Moment): number => date.getUTCFullYear();

/** The numeric fields, each with its width. */
const NUMBERS: Readonly<Record<string, readonly [number, (moment: Moment) => number]>> = {
  YYYY: [4, year],
  YYY: [3, (moment) => year(moment) % 1_000],
  YY: [2, (moment) => year(moment) % 100],
  Y: [1, (moment) => year(moment) % 10],
  CC: [2, (moment) => Math.ceil(year(moment) / 100)],
  IYYY: [4, ({ date }) => thursday(date).getUTCFullYear()],
  IW: [2, ({ date }) => Math.ceil(dayOfYear(thursday(date)) / 7)],
  ID: [1, ({ date }) => isoDay(date)],
  Q: [1, ({ date }) => Math.floor(date.getUTCMonth() / 3) + 1],
  MM: [2, ({ date }) => date.getUTCMonth() + 1],
  WW: [2, ({ date }) => Math.ceil(dayOfYear(date) / 7)],
  W: [1, ({ date }) => Math.ceil(date.getUTCDate() / 7)],
  DDD: [3, ({ date }) => dayOfYear(date)],
  DD: [2, ({ date }) => date.getUTCDate()],
  D: [1, ({ date }) => date.getUTCDay() + 1],
  HH24: [2, ({ date }) => date.getUTCHours()],
  HH12: [2, hour12],
  HH: [2, hour12],
  MI: [2, ({ date }) => date.getUTCMinutes()],
  SS: [2, ({ date }) => date.getUTCSeconds()],
};
const FRACTIONS: Readonly<Record<string, number>> = { MS: 3, US: 6, FF1: 1, FF2: 2, FF3: 3, FF4: 4, FF5: 5, FF6: 6 };
const OTHERS = 'MONTH MON DAY DY AM PM TZH TZM OF';
const REFUSED = 'Y,YYY IYY IY IDDD I SSSSS SSSS J RM TZ FX BC AD A.M. P.M. B.C. A.D.'.split(' ');
const KEYS = [...Object.keys(NUMBERS), ...Object.keys(FRACTIONS), ...OTHERS.split(' '), ...REFUSED]
  .flatMap((key) => [key, key.toLowerCase()])
  .concat('Month', 'Mon', 'Day', 'Dy')
  .sort((a, b) => b.length - a.length);
const PART = new RegExp(
  String.raw`(FM|fm|TM|tm)?(${KEYS.map(RegExp.escape).join('|')})(TH|th|SP)?|"((?:[^"\\]|\\.)*)"?|\\(")|FM|fm|(.)`,
  'gs',
);

type Part =
  | { readonly text: string }
  | { readonly key: string; readonly written: string; readonly isBare: boolean; readonly suffix: string | undefined };

let last: { readonly format: string; readonly parts: readonly Part[] } | undefined;

function partsOf(format: string): readonly Part[] {
  if (last?.format === format) return last.parts;
  const parts = [...format.matchAll(PART)].map(([all, prefix, written, suffix, quoted, quote, other]): Part => {
    if (written === undefined) return { text: quoted?.replaceAll(/\\(.)/gs, '$1') ?? quote ?? other ?? '' };
    const key = written.toUpperCase();
    if (REFUSED.includes(key) || /tm/i.test(prefix ?? '') || suffix === 'SP') throw unsupported(`the format ${all}`);
    return { key, written, isBare: prefix !== undefined, suffix };
  });
  last = { format, parts };
  return parts;
}

const padded = (number: number, width: number): string => String(number).padStart(width, '0');

function ordinal(number: number): string {
  return (Math.floor(number / 10) % 10 === 1 ? undefined : ['th', 'st', 'nd', 'rd'][number % 10]) ?? 'th';
}

function partText(part: Part, moment: Moment): string {
  if ('text' in part) return part.text;
  const { key, written, isBare, suffix } = part;
  const { date, micros, offsetSeconds } = moment;
  const inCase = (text: string, like: string): string =>
    like === like.toUpperCase() ? text.toUpperCase() : like === like.toLowerCase() ? text.toLowerCase() : text;
  if (key in NUMBERS) {
    const [width, read] = NUMBERS[key]!;
    return padded(read(moment), isBare ? 0 : width) + (suffix ? inCase(ordinal(read(moment)), suffix) : '');
  }
  if (key in FRACTIONS) return padded(micros, 6).slice(0, FRACTIONS[key]);
  if (key === 'AM' || key === 'PM') return inCase(date.getUTCHours() < 12 ? 'AM' : 'PM', written);
  const minutes = Math.floor(Math.abs(offsetSeconds) / 60);
  const hours = (offsetSeconds < 0 ? '-' : '+') + padded(Math.floor(minutes / 60), isBare && key === 'OF' ? 0 : 2);
  if (key === 'TZM') return padded(minutes % 60, 2);
  if (key === 'TZH' || key === 'OF')
    return key === 'TZH' || minutes % 60 === 0 ? hours : `${hours}:${padded(minutes % 60, 2)}`;
  const name = key.startsWith('M') ? MONTHS[date.getUTCMonth()]! : DAYS[date.getUTCDay()]!;
  return inCase(key === 'MON' || key === 'DY' ? name.slice(0, 3) : name.padEnd(isBare ? 0 : 9), written);
}

/** `localMicros` count from 1970 on the local clock. */
export function formatTime(localMicros: bigint, offsetSeconds: number, format: string): string | null {
  const micros = Number(((localMicros % 1_000_000n) + 1_000_000n) % 1_000_000n);
  const moment = { date: new Date(Number((localMicros - BigInt(micros)) / 1_000n)), micros, offsetSeconds };
  if (!(year(moment) > 0)) throw unsupported('to_char of a time before the year 1');
  let text = '';
  for (const part of partsOf(format)) text += partText(part, moment);
  return format === '' ? null : text;
}

/** The values of the fields in a text. PostgreSQL also takes texts that deviate from the format, which fail here. */
function fieldsIn(text: string, format: string): Map<string, string> {
  const fields = new Map<string, string>();
  const parts = partsOf(format);
  const mismatch = (): Error => stateError('22007', `"${text}" does not have the format "${format}"`);
  let rest = text.trim();
  for (const [at, part] of parts.entries()) {
    if (rest === '') break;
    let pattern: string;
    if ('text' in part) {
      // A sign before the hours of an offset is no separator.
      const isSigned = /^[+-]/.test(rest) && /^(TZH|OF)$/.test((parts[at + 1] as { key?: string })?.key ?? '');
      pattern = /^[^\p{L}\d]$/u.test(part.text) ? (isSigned ? '' : '[^\\p{L}\\d]?') : RegExp.escape(part.text);
    } else {
      const next = parts[at + 1];
      const width = FRACTIONS[part.key] ?? NUMBERS[part.key]?.[0];
      const isJoined = next !== undefined && 'key' in next && (next.key in NUMBERS || next.key in FRACTIONS);
      if (width !== undefined) pattern = isJoined ? `\\d{${width}}` : `\\d{1,${width}}(?!\\d)`;
      else pattern = NAMES[part.key]!;
      if (pattern === undefined || (width !== undefined && !READ.test(part.key)))
        throw unsupported(`reading the format ${part.written}`);
      pattern = `\\s*(${pattern})${part.suffix === undefined ? '' : '[a-z]{2}'}`;
    }
    const match = new RegExp(`^${pattern}`, 'iu').exec(rest);
    if (match === null) throw mismatch();
    if ('key' in part) fields.set(part.key, match[1]!);
    rest = rest.slice(match[0].length);
  }
  return fields;
}

const READ = /^(YYYY|YY|MM|DD|HH\d*|MI|SS|MS|US|FF\d)$/;
const NAMES: Readonly<Record<string, string>> = {
  MONTH: MONTHS.join('|'),
  MON: MONTHS.map((name) => name.slice(0, 3)).join('|'),
  DAY: DAYS.join('|'),
  DY: DAYS.map((name) => name.slice(0, 3)).join('|'),
  AM: '[ap]m',
  PM: '[ap]m',
  TZH: '[+-]\\d\\d?',
  TZM: '\\d\\d',
  OF: '[+-]\\d\\d(?::\\d\\d)?',
};

/** DuckDB's text for a time in a format. It has an offset if the format has one, unless only the date is wanted. */
export function parseTime(text: string, format: string, isDate: boolean): string {
  const fields = fieldsIn(text, format);
  const field = (...keys: string[]): string | undefined => keys.map((key) => fields.get(key)).find(Boolean);
  const number = (...keys: string[]): number => Number(field(...keys) ?? 0);
  const short = field('YY') === undefined ? 0 : number('YY') + (number('YY') < 70 ? 2_000 : 1_900);
  const name = field('MONTH', 'MON')?.slice(0, 3).toLowerCase();
  const month = number('MM') || MONTHS.findIndex((each) => each.slice(0, 3).toLowerCase() === name) + 1 || 1;
  const [half, clock] = [field('AM', 'PM'), number('HH24', 'HH12', 'HH')];
  const hour = field('HH12', 'HH', 'AM', 'PM') === undefined ? clock : (clock % 12) + (/p/i.test(half ?? '') ? 12 : 0);
  const fraction = Object.keys(FRACTIONS).reduce(
    (sum, key) => sum + Math.round(Number(`0.${field(key) ?? 0}`) * 1e6),
    0,
  );
  if (hour > 23 || number('MI') > 59 || number('SS') > 59)
    throw stateError('22008', `date/time field value out of range: "${text}"`);
  const micros = ((hour * 60 + number('MI')) * 60 + number('SS')) * 1e6 + fraction;
  const local = localText(number('YYYY') || short, month, number('DD') || 1, isDate ? 0 : micros);
  const hours = field('TZH')?.replace(/^(.)(\d)$/, '$10$2');
  return isDate ? local : local + (field('OF') ?? (hours === undefined ? '' : `${hours}:${field('TZM') ?? '00'}`));
}
