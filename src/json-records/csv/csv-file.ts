import { counted, HttpError } from '../../base/index.ts';
import { Column, type DecimalMark } from './column.ts';
import { layoutOf } from './layout.ts';
import { hasContent, type Row, rowsOf } from './rows.ts';

export interface CsvOptions {
  /** The column that is also the key of the records. */
  readonly key?: string | undefined;
  readonly separator?: string | undefined;
  readonly decimal?: DecimalMark | undefined;
  /** The line that names the columns, from 1. */
  readonly heading?: number | undefined;
  /** Columns that are text even if they have only numbers. */
  readonly text?: readonly string[] | undefined;
}

export interface CsvRecord {
  readonly line: number;
  readonly key: Buffer | null;
  readonly value: Buffer;
}

/** A file whose rows have all been checked. */
export interface CsvFile {
  readonly count: number;
  readonly columns: readonly string[];
  /** What was left out, and which numbers stay text. */
  readonly warnings: readonly string[];
  /** Each row as a JSON object, some at a time. */
  records(): AsyncGenerator<readonly CsvRecord[], void>;
}

/** As many as a sheet of Excel has. */
const COLUMNS_MAX = 16_384;
const TOTAL = /^\s*(?:grand )?(?:total|sum|summe|gesamt)\W*$/i;

/** Reads CSV in UTF-8, as spreadsheets save it. Throws HttpError, which names the line. */
export async function readCsv(bytes: Buffer, options: CsvOptions): Promise<CsvFile> {
  const layout = await layoutOf(bytes, options);
  const { separator, heading, titles } = layout;
  const names = namesIn(heading);
  const keyAt = options.key === undefined ? -1 : positionOf(options.key, names);
  const texts = new Set(options.text?.map((name) => positionOf(name, names)));
  const columns = names.map(
    (name, at) => new Column(name, { decimal: options.decimal, separator, isText: texts.has(at) }),
  );
  const named = heading.cells.findLastIndex(hasContent) + 1;
  const isData = ({ line, cells }: Row): boolean =>
    // Files that were joined have the heading several times.
    line > heading.line && (named === 1 || !heading.cells.every((name, at) => name.trim() === cells[at]?.trim()));
  let [count, repeated, last] = [0, 0, heading];
  for await (const rows of rowsOf(bytes, layout))
    for (const row of rows) {
      const { line, cells } = row;
      if (line > heading.line && !isData(row)) repeated++;
      if (!isData(row)) continue;
      if (cells.length < named || cells.findLastIndex(hasContent) >= names.length)
        throw wrongWidth(row, heading, separator);
      for (let at = 0; at < columns.length; at++) columns[at]!.see(cells[at] ?? '', line);
      count++;
      last = row;
    }
  if (count === 0) throw new HttpError(400, `the file has no rows after its heading in line ${heading.line}`);
  const kept = [...columns.entries()].filter(([at, { isEmpty }]) => !isEmpty || hasContent(heading.cells[at]!));
  const members = kept.map(([at, column]) => ({
    at,
    start: `,${JSON.stringify(column.name)}:`,
    write: column.writer(),
  }));
  const recordOf = ({ line, cells }: Row): CsvRecord => {
    let json = '';
    for (const { at, start, write } of members) json += start + write(cells[at] ?? '');
    const key = cells[keyAt] ?? '';
    return { line, key: key === '' ? null : Buffer.from(key), value: Buffer.from(`{${json.slice(1)}}`) };
  };
  const warnings = [
    titles > 0 &&
      `The heading is in line ${heading.line}. ${counted(titles, 'row')} before it ${titles === 1 ? 'is' : 'are'} left out.`,
    repeated > 0 &&
      `${counted(repeated, 'row repeats', 'rows repeat')} the heading, and ${repeated === 1 ? 'is' : 'are'} left out.`,
    TOTAL.test(last.cells.find(hasContent)!) && `Line ${last.line} seems to be a total, but becomes a record too.`,
    ...columns.map(({ warning }) => warning),
  ];
  return {
    count,
    columns: kept.map(([, { name }]) => name),
    warnings: warnings.filter((warning) => typeof warning === 'string'),
    async *records() {
      for await (const rows of rowsOf(bytes, layout)) yield rows.filter(isData).map(recordOf);
    },
  };
}

/** A column without a name is called after its position. */
function namesIn({ line, cells }: Row): readonly string[] {
  if (cells.length > COLUMNS_MAX) throw new HttpError(400, `line ${line} has more than ${COLUMNS_MAX} columns`);
  const names = cells.map((cell, at) => cell.trim() || `column${at + 1}`);
  const seen = new Set<string>();
  const twice = names.find((name) => seen.has(name) || !seen.add(name));
  if (twice !== undefined) throw new HttpError(400, `line ${line} names two columns ${twice}: rename one of them`);
  return names;
}

function positionOf(name: string, names: readonly string[]): number {
  const at = names.includes(name)
    ? names.indexOf(name)
    : names.findIndex((each) => each.toLowerCase() === name.toLowerCase());
  if (at < 0) throw new HttpError(400, `the file has no column ${name}; it has ${names.slice(0, 50).join(', ')}`);
  return at;
}

function wrongWidth({ line, cells }: Row, heading: Row, separator: string): HttpError {
  const shown = JSON.stringify(separator);
  const advice =
    cells.length > heading.cells.length
      ? `a cell with ${shown} needs quotes, unless the option separator or heading has to be set`
      : 'complete the line or remove it';
  return new HttpError(
    400,
    `line ${line} has ${counted(cells.length, 'cell')}, but the heading in line ${heading.line} has ${heading.cells.length}: ${advice}`,
  );
}
