/** Only times with a zone: others depend on what their author meant. The engine uses this pattern too. */
export const timePattern = (fraction: string): string =>
  String.raw`(\d{4}-\d\d-\d\d)[T ]((?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d)(?:\.(${fraction}))?(?:Z|([+-])([01]\d)(?::?([0-5]\d))?)`;

const TIME = new RegExp(`^${timePattern(String.raw`\d{1,9}`)}$`);

/** A time with a zone, in UTC; `fraction` has the digits of its second. Undefined for other texts. */
export function parseTime(text: string): { readonly ms: number; readonly fraction: string } | undefined {
  const [, date, time, fraction = '', sign, hours = '0', minutes = '0'] = TIME.exec(text) ?? [];
  if (date === undefined || !isDate(date)) return undefined;
  const offsetMs = (sign === '-' ? -60_000 : 60_000) * (60 * Number(hours) + Number(minutes));
  return { ms: Date.parse(`${date}T${time}Z`) - offsetMs, fraction };
}

export function isDate(text: string): boolean {
  // JavaScript takes 30 February for a day in March.
  const ms = /^\d{4}-\d\d-\d\d$/.test(text) ? Date.parse(text) : Number.NaN;
  return !Number.isNaN(ms) && new Date(ms).getUTCDate() === Number(text.slice(8));
}
