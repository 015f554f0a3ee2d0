// The rows on the screen as a file. Running the query again would give other rows while records arrive.
import { csvCell } from '../../../../src/web/api/csv.ts';
import { withoutNoise } from './numbers.ts';
import { isNumberType, isTimeType } from './series.ts';

interface Shown {
  readonly options: { readonly time_zone: string };
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  readonly rows: readonly { readonly cells: readonly (string | null)[] }[];
}

/** The cells of these types are JSON text. */
const NESTED = /^(?:JSON|STRUCT|TUPLE|MAP|UNION|BOOLEAN)\b|\]$/;
const NUMBER = /^-?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i;

/** With a byte-order mark, without which spreadsheets assume another encoding. */
export function csvOf(shown: Shown): string {
  const mayBeNumber = shown.columns.map(({ type }) => isNumberType(type) || type === 'JSON');
  const rows = cellsOf(shown).map((cells) =>
    cells.map((text, at) => csvCell(text, mayBeNumber[at] && NUMBER.test(text ?? ''))),
  );
  return `\ufeff${[shown.columns.map(({ name }) => csvCell(name)), ...rows].map((cells) => `${cells.join(',')}\r\n`).join('')}`;
}

export function jsonLinesOf(shown: Shown): string {
  const member = (text: string | null, at: number): string => {
    const { name, type } = shown.columns[at]!;
    const isBare = text !== null && (NESTED.test(type) || isNumberType(type)) && isJson(text);
    return `${JSON.stringify(name)}:${isBare ? text.replace(/[\r\n]/g, ' ') : JSON.stringify(text)}`;
  };
  return cellsOf(shown)
    .map((cells) => `{${cells.map(member).join(',')}}\n`)
    .join('');
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function cellsOf({ options: { time_zone: timeZone }, columns, rows }: Shown): (string | null)[][] {
  const offsets = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  const isInstant = columns.map(({ type }) => isTimeType(type) && timeZone !== 'UTC');
  return rows.map(({ cells }) =>
    cells.map((text, at) => {
      if (text === null) return null;
      return isInstant[at] ? inZone(text, offsets) : columns[at]!.type === 'DOUBLE' ? withoutNoise(text) : text;
    }),
  );
}

/** `2027-01-06T06:00:00.5Z` becomes `2027-01-06T07:00:00.5+01:00`. Other texts stay. */
function inZone(text: string, offsets: Intl.DateTimeFormat): string {
  const [, seconds, fraction] = /^(\d{4}-[\d-]{5}T[\d:]{8})([.\d]*)Z$/.exec(text) ?? [];
  const offset = seconds && /[+-]\d\d:\d\d$/.exec(offsets.format(Date.parse(text)))?.[0];
  if (offset === undefined) return text;
  const wallMs = 2 * Date.parse(`${seconds}Z`) - Date.parse(seconds + offset);
  return new Date(wallMs).toISOString().slice(0, -5) + fraction + offset;
}
