/** Dates and times of binary formats as text in ISO 8601, to the precision that they have. */

const DAY_MS = 86_400_000;
const DATE_MS_MAX = 8.64e15;

/** A time since 1970 in `unitsPerSecond`; without the Z if it is in no time zone. The plain number if it is no possible date. */
export function momentText(value: number | bigint, unitsPerSecond: number, zone = 'Z'): string | number | bigint {
  const units = BigInt(value);
  const perSecond = BigInt(unitsPerSecond);
  const rest = ((units % perSecond) + perSecond) % perSecond;
  const ms = Number((units - rest) / perSecond) * 1_000;
  if (Math.abs(ms) > DATE_MS_MAX) return value;
  return `${new Date(ms).toISOString().slice(0, -5)}${fraction(Number(rest), unitsPerSecond)}${zone}`;
}

export function dateText(days: number | bigint): string | number | bigint {
  const ms = Number(days) * DAY_MS;
  return Math.abs(ms) > DATE_MS_MAX ? days : new Date(ms).toISOString().split('T')[0]!;
}

export function timeText(value: number | bigint, unitsPerSecond: number): string | number | bigint {
  const text = momentText(value, unitsPerSecond, '');
  return typeof text === 'string' && text.startsWith('1970-01-01T') ? text.slice(11) : value;
}

function fraction(value: number, unitsPerSecond: number): string {
  return `.${String(value).padStart(String(unitsPerSecond).length - 1, '0')}`;
}

/** The opposite of the three above; undefined if the text is no such time. Numbers are taken as they are. */
export function parseMoment(text: string, unitsPerSecond: number): bigint | undefined {
  const [, date = '', , digits = '', zone = ''] =
    /^(\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d)?)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)?$/.exec(text) ?? [];
  const ms = Date.parse(`${date}${zone || 'Z'}`);
  if (Number.isNaN(ms)) return undefined;
  const decimals = String(unitsPerSecond).length - 1;
  return BigInt(ms / 1_000) * BigInt(unitsPerSecond) + BigInt(digits.padEnd(9, '0').slice(0, decimals) || '0');
}

export function parseDate(text: string): number | undefined {
  const ms = /^\d{4}-\d\d-\d\d$/.test(text) ? Date.parse(`${text}T00:00:00Z`) : Number.NaN;
  return Number.isNaN(ms) ? undefined : ms / DAY_MS;
}

export function parseTime(text: string, unitsPerSecond: number): bigint | undefined {
  return parseMoment(`1970-01-01T${text}`, unitsPerSecond);
}

export function uuidText(bytes: Buffer): string {
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

export function parseUuid(text: string): Buffer | undefined {
  return /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text)
    ? Buffer.from(text.replaceAll('-', ''), 'hex')
    : undefined;
}
