/** Matches only times with a zone, since others are ambiguous. The engine uses this pattern too. */
export const timePattern = (fraction: string): string =>
  String.raw`(\d{4}-\d\d-\d\d)[T ]((?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d)(?:\.(${fraction}))?(?:Z|([+-])([01]\d)(?::?([0-5]\d))?)`;

const TIME = new RegExp(`^${timePattern(String.raw`\d{1,9}`)}$`);

/** Converts a time with a zone to UTC; `fraction` has the fractional seconds. Undefined for any other text. */
export function parseTime(text: string): { readonly ms: number; readonly fraction: string } | undefined {
  const [, date, time, fraction = '', sign, hours = '0', minutes = '0'] = TIME.exec(text) ?? [];
  if (date === undefined || !isDate(date)) return undefined;
  const offsetMs = (sign === '-' ? -60_000 : 60_000) * (60 * Number(hours) + Number(minutes));
  return { ms: Date.parse(`${date}T${time}Z`) - offsetMs, fraction };
}

export function isDate(text: string): boolean {
  // JavaScript parses 30 February as a day in March.
  const ms = /^\d{4}-\d\d-\d\d$/.test(text) ? Date.parse(text) : Number.NaN;
  return !Number.isNaN(ms) && new Date(ms).getUTCDate() === Number(text.slice(8));
}
