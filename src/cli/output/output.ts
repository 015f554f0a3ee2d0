import { displayLines, displayText } from './display-text.ts';
import { tableLines } from './table.ts';
import { terminal } from './terminal.ts';

/** Output format of a command: a table for people, or JSON (one document, or one line per record) for programs. */
export type OutputFormat = 'table' | 'json';

export type Cell = string | number | bigint | boolean | null | undefined;

/** Returns the colour of a cell; undefined for the default. */
export type Paint = (row: number, column: number) => Colour | undefined;
export type Colour = 'red' | 'green' | 'yellow';

const COLOURS: Readonly<Record<Colour, string>> = { red: '31', green: '32', yellow: '33' };

/** Width of a terminal that does not report one. */
const COLUMNS_DEFAULT = 80;

/**
 * Prints a table to standard output, with numbers right-aligned; only the headings if there are no rows. On a terminal
 * the table is fitted to the width; elsewhere each row is one line.
 */
export function printTable(
  headings: readonly string[],
  rows: readonly (readonly Cell[])[],
  paint: Paint = () => undefined,
): void {
  printTexts(
    headings,
    rows.map((row) => headings.map((_, column) => cellText(row[column]))),
    headings.map(
      (_, column) => rows.some((row) => isNumber(row[column])) && rows.every((row) => isNumberOrNone(row[column])),
    ),
    paint,
  );
}

/** Like {@link printTable}, for strings; the caller says which columns are right-aligned. */
export function printTexts(
  headings: readonly string[],
  rows: readonly (readonly string[])[],
  rightAligned: readonly boolean[],
  paint: Paint = () => undefined,
): void {
  const { stdout } = terminal();
  const table = {
    headings: headings.map(displayText),
    rows: rows.map((row) => row.map(displayText)),
    rightAligned,
    // Some terminals report a width of 0.
    widthMax: stdout.isTTY === true ? stdout.columns || COLUMNS_DEFAULT : Number.POSITIVE_INFINITY,
  };
  const lines = tableLines(table, (text, row, column) =>
    row < 0 ? bold(text) : colored(text, text === '' ? undefined : paint(row, column)),
  );
  write(`${lines.join('\n')}\n`);
}

/** Writes a line of text to standard output, its control characters escaped. */
export function printLine(text = ''): void {
  write(`${displayText(text)}\n`);
}

/** Prints a heading, preceded by an empty line. */
export function printHeading(text: string): void {
  write(`\n${colored(displayText(text), 'yellow')}\n`);
}

/** Writes one JSON document; big integers become numbers where exact, else strings. */
export function printJson(value: unknown): void {
  write(`${toJson(value, 2)}\n`);
}

/** One line of JSON. */
export function jsonLine(value: unknown): string {
  return `${toJson(value)}\n`;
}

/** Prints records as a table of the given fields, or as JSON. */
export function printRecords<Column extends string>(
  format: OutputFormat,
  records: readonly { readonly [Name in Column]?: Cell }[],
  columns: readonly Column[],
): void {
  if (format === 'json') printJson(records);
  else {
    printTable(
      columns.map((column) => column.replace(/([A-Z])/g, ' $1').toUpperCase()),
      records.map((record) => columns.map((column) => record[column])),
    );
  }
}

/** A note for a person, on standard error so that it never mixes with a result. */
export function note(text: string): void {
  terminal().stderr.write(`${displayLines(text)}\n`);
}

/** Reports a completed action: `text` for a person, or `result` as JSON for a program. */
export function report(format: OutputFormat, result: unknown, text: string): void {
  if (format === 'json') printJson(result);
  else note(text);
}

function write(text: string): void {
  terminal().stdout.write(text);
}

function toJson(value: unknown, indent?: number): string {
  const text = JSON.stringify(
    value,
    (_key, each: unknown) => (typeof each === 'bigint' ? exactNumber(each) : each),
    indent,
  );
  // JSON allows these control characters unescaped, but terminals interpret them.
  return text.replace(/[\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g, unicodeEscape);
}

function unicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

function exactNumber(value: bigint): number | string {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value.toString();
}

function cellText(cell: Cell): string {
  return cell === null || cell === undefined ? '-' : String(cell);
}

function isNumber(cell: Cell): boolean {
  return typeof cell === 'number' || typeof cell === 'bigint';
}

function isNumberOrNone(cell: Cell): boolean {
  return isNumber(cell) || cell === null || cell === undefined;
}

function bold(text: string): string {
  return escaped(text, '1');
}

/** The text in a colour, on a terminal only. */
function colored(text: string, colour: Colour | undefined): string {
  return colour === undefined ? text : escaped(text, COLOURS[colour]);
}

function escaped(text: string, code: string): string {
  const { stdout, environment } = terminal();
  const isColoured = text !== '' && stdout.isTTY === true && environment['NO_COLOR'] === undefined;
  return isColoured ? `\u001b[${code}m${text}\u001b[0m` : text;
}
