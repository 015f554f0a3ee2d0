import { counted, HttpError } from '../../base/index.ts';
import { Column } from './column.ts';
import { type Layout, type LayoutOptions, layoutOf } from './layout.ts';
import { hasContent, type Row, rowsOf } from './rows.ts';

export interface CsvOptions extends LayoutOptions {
  /** The column that is also the key of the records. */
  readonly key?: string | undefined;
  /** The names of the columns. The file then has no heading, unless `heading` gives its line. */
  readonly columns?: readonly string[] | undefined;
  /** Columns that are text even if they have only numbers. */
  readonly text?: readonly string[] | undefined;
  /** Columns that must have only numbers, even if they look like codes. */
  readonly number?: readonly string[] | undefined;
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
  /** The name of the column with the keys. */
  readonly keyColumn: string | undefined;
  /** Which line is the heading, what the separator is, and which columns are converted. */
  readonly notes: readonly string[];
  /** What was left out, and which numbers stay text. */
  readonly warnings: readonly string[];
  /** Each row as a JSON object, some at a time. */
  records(): AsyncGenerator<readonly CsvRecord[], void>;
}

/** As many as a sheet of Excel has. */
const COLUMNS_MAX = 16_384;
const NAMES_SHOWN = 50;
const EXPORT_HEADING = 'partition,offset,timestamp,key,value,headers';
const TOTAL = /^\s*(?:grand )?(?:total|sum|summe|gesamt)\W*$/i;

/** Reads CSV in UTF-8, as spreadsheets save it. Throws HttpError, which names the line. */
export async function readCsv(bytes: Buffer, options: CsvOptions): Promise<CsvFile> {
  const headingLine = options.heading ?? (options.columns === undefined ? undefined : 0);
  const layout = await layoutOf(bytes, { ...options, heading: headingLine });
  const { separator, heading } = layout;
  const hasHeading = headingLine !== 0;
  const given = options.columns ?? (hasHeading ? heading.cells : heading.cells.map(() => ''));
  const headingText = `${hasHeading ? 'the heading in ' : ''}line ${heading.line}`;
  const source = options.columns === undefined ? headingText : 'the option columns';
  const names = namesIn(given, source);
  if (headingLine === undefined && names.join() === EXPORT_HEADING)
    throw new HttpError(
      400,
      `an export in CSV does not keep records exactly: export them as JSON. To store its rows as objects, set the option heading to ${heading.line}`,
    );
  const keyAt = options.key === undefined ? -1 : positionOf(options.key, names);
  const columns = columnsOf(names, separator, options);
  const named = (options.columns ?? heading.cells).findLastIndex(hasContent) + 1;
  // Files that were joined have the heading several times.
  const repeatsHeading = ({ cells }: Row): boolean =>
    named !== 1 && heading.cells.every((name, at) => name.trim() === cells[at]?.trim());
  const isData = (row: Row): boolean =>
    hasHeading ? row.line > heading.line && !repeatsHeading(row) : row.line >= heading.line;
  const seen: Seen = {
    count: 0,
    repeated: 0,
    keyless: new Lines(),
    blank: new Lines(),
    short: new Lines(),
    last: heading,
  };
  // Editors trim tabs at the ends of lines. But two rows that fit into one may be the parts of a cell with a line end.
  const isTrimmed = ({ cells }: Row): boolean =>
    separator === '\t' && Math.min(seen.last.cells.length, names.length) + cells.length - 1 > names.length;
  for await (const rows of rowsOf(bytes, layout, (line) => seen.blank.add(line)))
    for (const row of rows) {
      const { line, cells } = row;
      if (line > heading.line && !isData(row)) seen.repeated++;
      if (!isData(row)) continue;
      const isShort = cells.length < named;
      if ((isShort && !isTrimmed(row)) || cells.findLastIndex(hasContent) >= names.length)
        throw wrongWidth(row, cells.length > names.length, `${source} has ${names.length}`, separator);
      if (isShort) seen.short.add(line);
      for (let at = 0; at < columns.length; at++) columns[at]!.see(cells[at] ?? '', line);
      if (keyAt >= 0 && !cells[keyAt]) seen.keyless.add(line);
      seen.count++;
      seen.last = row;
    }
  if (seen.count === 0) throw new HttpError(400, `the file has no rows after its heading in line ${heading.line}`);
  // Without a line end, the file may be cut off.
  if (seen.last.cells.length < named && bytes.at(-1) !== 0x0a && bytes.at(-1) !== 0x0d)
    throw wrongWidth(seen.last, false, `${source} has ${names.length}`, separator);
  const kept = [...columns.entries()].filter(([at, { isEmpty }]) => !isEmpty || hasContent(given[at]!));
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
  const keptNames = kept.map(([, { name }]) => name);
  const start = hasHeading ? `Line ${heading.line} is the heading` : 'The file has no heading';
  const separatorText = names.length === 1 ? 'none' : separator === '\t' ? 'tab' : JSON.stringify(separator);
  return {
    count: seen.count,
    columns: keptNames,
    keyColumn: names[keyAt],
    notes: [`${start}. Separator: ${separatorText}. Columns: ${namesText(keptNames)}.`, ...conversions(columns)],
    warnings: warningsOf(layout, seen, columns),
    async *records() {
      for await (const rows of rowsOf(bytes, layout)) yield rows.filter(isData).map(recordOf);
    },
  };
}

/** What the check of all rows has found. */
interface Seen {
  count: number;
  repeated: number;
  readonly keyless: Lines;
  readonly blank: Lines;
  readonly short: Lines;
  last: Row;
}

/** Counts the rows of one kind. */
class Lines {
  #count = 0;
  #first = 0;

  add(line: number): void {
    if (this.#count++ === 0) this.#first = line;
  }

  warning(one: string, several: string, rest: string): string | undefined {
    return this.#count === 0
      ? undefined
      : `${counted(this.#count, one, several)} ${rest}, first in line ${this.#first}.`;
  }
}

function columnsOf(names: readonly string[], separator: string, { decimal, text, number }: CsvOptions): Column[] {
  const positions = (some: readonly string[] = []) => new Set(some.map((name) => positionOf(name, names)));
  const [texts, numbers] = [positions(text), positions(number)];
  const [both] = texts.intersection(numbers);
  if (both !== undefined) throw new HttpError(400, `the column ${names[both]} cannot be both text and numbers`);
  return names.map(
    (name, at) => new Column(name, { decimal, separator, isText: texts.has(at), isNumber: numbers.has(at) }),
  );
}

function conversions(columns: readonly Column[]): string[] {
  return (['number', 'boolean'] as const).flatMap((wanted) => {
    const labels = columns.filter(({ type }) => type === wanted).map(({ label }) => label);
    return labels.length === 0 ? [] : `Stored as ${wanted}s: ${labels.join(', ')}.`;
  });
}

function warningsOf(
  { heading, titles, isSpaced, quoteNote }: Layout,
  seen: Seen,
  columns: readonly Column[],
): string[] {
  const { repeated, keyless, blank, short, last } = seen;
  return [
    titles > 0 &&
      `The heading is in line ${heading.line}. ${counted(titles, 'row')} before it ${titles === 1 ? 'is' : 'are'} left out.`,
    repeated > 0 &&
      `${counted(repeated, 'row repeats', 'rows repeat')} the heading, and ${repeated === 1 ? 'is' : 'are'} left out.`,
    TOTAL.test(last.cells.find(hasContent)!) && `Line ${last.line} seems to be a total, but becomes a record too.`,
    blank.warning('row is', 'rows are', 'left out, because all cells are empty'),
    short.warning('row gets', 'rows get', 'null for missing cells at the end'),
    keyless.warning('record gets', 'records get', 'no key, because the cell is empty'),
    isSpaced &&
      `Spaces before cells are removed, because line ${heading.line} has one after each separator. Spaces within quotes stay.`,
    quoteNote,
    ...columns.map(({ warning }) => warning),
  ].filter((warning) => typeof warning === 'string');
}

/** A column without a name is called after its position. */
function namesIn(cells: readonly string[], source: string): readonly string[] {
  if (cells.length > COLUMNS_MAX) throw new HttpError(400, `${source} has more than ${COLUMNS_MAX} columns`);
  const names = cells.map((cell, at) => cell.trim() || `column${at + 1}`);
  const seen = new Set<string>();
  const twice = names.find((name) => seen.has(name) || !seen.add(name));
  if (twice !== undefined) throw new HttpError(400, `${source} names two columns ${twice}: rename one of them`);
  return names;
}

function positionOf(name: string, names: readonly string[]): number {
  const at = names.includes(name)
    ? names.indexOf(name)
    : names.findIndex((each) => each.toLowerCase() === name.toLowerCase());
  if (at < 0) throw new HttpError(400, `the file has no column ${name}; it has ${namesText(names)}`);
  return at;
}

function namesText(names: readonly string[]): string {
  const more = names.length - NAMES_SHOWN;
  return `${names.slice(0, NAMES_SHOWN).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

function wrongWidth({ line, cells }: Row, isWider: boolean, expected: string, separator: string): HttpError {
  const shown = JSON.stringify(separator);
  const advice = isWider
    ? `a cell with ${shown} needs quotes, unless the option separator or the option heading has to be set`
    : 'complete the line or remove it';
  return new HttpError(400, `line ${line} has ${counted(cells.length, 'cell')}, but ${expected}: ${advice}`);
}
