import type { DuckDBDataChunk, DuckDBType, DuckDBValue } from '@duckdb/node-api';
import type { RowFormat } from '../messages.ts';
import { jsonOf, textOf } from './values.ts';

/** Writes rows as text. */
export interface RowWriter {
  /** Before the first row. */
  readonly head: string;
  /** Rows [from, to) of the first columns of a chunk. `isFirst`: none came before. */
  write(chunk: DuckDBDataChunk, columns: number, from: number, to: number, isFirst: boolean): string;
}

export function rowWriter(format: RowFormat, names: readonly string[], types: readonly DuckDBType[]): RowWriter {
  if (format === 'csv') {
    const isText = types.map((type) => type.toString() === 'VARCHAR');
    return {
      head: `${names.map((name) => csvCell(name, true)).join(',')}\r\n`,
      write: (chunk, columns, from, to) =>
        lines(chunk, columns, from, to, '\r\n', (row) =>
          row.map((value, index) => csvCell(textOf(value, types[index]!), isText[index]!)).join(','),
        ),
    };
  }
  if (format === 'cells') {
    return {
      head: '',
      write: (chunk, columns, from, to) =>
        lines(chunk, columns, from, to, '\n', (row) =>
          JSON.stringify(row.map((value, index) => textOf(value, types[index]!))),
        ),
    };
  }
  const keys = names.map((name) => `${JSON.stringify(name)}:`);
  const toObject = (row: readonly DuckDBValue[]): string =>
    `{${row.map((value, index) => keys[index]! + jsonOf(value, types[index]!)).join(',')}}`;
  if (format === 'ndjson')
    return { head: '', write: (chunk, columns, from, to) => lines(chunk, columns, from, to, '\n', toObject) };
  return {
    head: '',
    write: (chunk, columns, from, to, isFirst) => {
      const text = lines(chunk, columns, from, to, ',\n', toObject).slice(0, -2);
      return isFirst ? text : `,\n${text}`;
    },
  };
}

function lines(
  chunk: DuckDBDataChunk,
  columns: number,
  from: number,
  to: number,
  end: string,
  write: (row: readonly DuckDBValue[]) => string,
): string {
  let text = '';
  for (let row = from; row < to; row++) text += write(chunk.getRowValues(row).slice(0, columns)) + end;
  return text;
}

/** Spreadsheets take a text for a formula if it begins so, unless it is a number. An apostrophe before it says that it is text. */
const FORMULA = /^[=+\-@\t\r](?!\d*\.?\d+$)/;

function csvCell(text: string | null, isText: boolean): string {
  if (text === null) return '';
  const safe = isText && FORMULA.test(text) ? `'${text}` : text;
  return safe === '' || /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}
