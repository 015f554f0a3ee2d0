import { setImmediate } from 'node:timers/promises';
import type { CsvError, Options } from 'csv-parse';
import { HttpError } from '../../base/index.ts';

/** The cells of a row, and the line in which it begins, from 1. */
export interface Row {
  readonly line: number;
  readonly cells: readonly string[];
}

export interface Dialect {
  readonly separator: string;
  /** The spaces after a separator are not part of the next cell. */
  readonly isSpaced: boolean;
  /** Otherwise quotes are text, and each line is a row. */
  readonly isQuoted: boolean;
}

/** Other work gets its turn after this many bytes. */
const CHUNK_BYTES = 64 * 1024;
const LINE_END = /\r\n?|\n/g;
const QUOTING = 'put the whole cell in quotes, and double the quotes within it';
const PROBLEMS: Readonly<Record<string, string>> = {
  CSV_QUOTE_NOT_CLOSED: 'a quote is not closed: is the file complete?',
  CSV_INVALID_CLOSING_QUOTE: `a cell goes on after its closing quote: ${QUOTING}`,
  INVALID_OPENING_QUOTE: `a cell has a quote in its middle: ${QUOTING}`,
};

/**
 * The rows of CSV in UTF-8 that have content, some at a time. `onBlank` gets the lines of the others, except for empty
 * lines. Throws HttpError after the rows before a wrong quote.
 */
export async function* rowsOf(
  bytes: Buffer,
  { separator, isSpaced, isQuoted }: Dialect,
  onBlank?: (line: number) => void,
): AsyncGenerator<readonly Row[], void> {
  const { parse } = await import('csv-parse');
  let rows: Row[] = [];
  // The parser counts the empty lines.
  let line = 1;
  const options: Options = {
    delimiter: separator,
    record_delimiter: ['\r\n', '\n', '\r'],
    relax_column_count: true,
    ltrim: isSpaced,
    quote: isQuoted ? '"' : false,
    skip_empty_lines: true,
    on_record: (cells, { empty_lines }) => {
      if (cells.some(hasContent)) rows.push({ line: line + empty_lines, cells });
      else onBlank?.(line + empty_lines);
      line++;
      for (const cell of cells) if (cell.includes('\n') || cell.includes('\r')) line += cell.match(LINE_END)!.length;
      return null;
    },
  };
  const parser = parse(options).resume();
  parser.on('error', () => undefined);
  for (let at = 0; !parser.destroyed; at += CHUNK_BYTES) {
    if (at < bytes.length) parser.write(bytes.subarray(at, at + CHUNK_BYTES));
    else parser.end();
    await setImmediate();
    yield rows;
    rows = [];
  }
  const error = parser.errored as CsvError | null;
  if (error !== null)
    throw new HttpError(400, `line ${line + parser.info.empty_lines}: ${PROBLEMS[error.code] ?? error.message}`);
}

export function hasContent(cell: string): boolean {
  return cell.trim() !== '';
}
