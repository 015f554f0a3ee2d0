import { type DuckDBDataChunk, DuckDBDecimalValue, type DuckDBType, type DuckDBValue } from '@duckdb/node-api';
import { csvCell } from '../../api/index.ts';
import type { RowFormat } from '../messages.ts';
import { jsonOf, textOf } from './values.ts';

/** Collects the rows of a result in its format. */
export interface RowWriter {
  /** The approximate size of what has been added and not taken. */
  readonly length: number;
  /** Adds the first rows of a chunk. */
  add(chunk: DuckDBDataChunk, rowCount: number): void;
  take(): Uint8Array<ArrayBuffer>;
}

interface TextFormat {
  /** Text that precedes the first row. */
  readonly head: string;
  /** Rows [from, to) of the first columns of a chunk. `isFirst`: no rows were written before. */
  write(chunk: DuckDBDataChunk, columns: number, from: number, to: number, isFirst: boolean): string;
}

export function textRows(
  format: RowFormat,
  names: readonly string[],
  types: readonly DuckDBType[],
  isZoned: boolean,
): RowWriter {
  const { head, write } = textFormat(format, names, types, isZoned);
  let text = head;
  let isFirst = true;
  return {
    get length() {
      return text.length;
    },
    add(chunk, rowCount) {
      text += write(chunk, names.length, 0, rowCount, isFirst);
      isFirst = false;
    },
    take() {
      const bytes = new TextEncoder().encode(text);
      text = '';
      return bytes;
    },
  };
}

function textFormat(
  format: RowFormat,
  names: readonly string[],
  types: readonly DuckDBType[],
  isZoned: boolean,
): TextFormat {
  if (format === 'csv') {
    return {
      head: `${names.map((name) => csvCell(name)).join(',')}\r\n`,
      write: (chunk, columns, from, to) =>
        lines(chunk, columns, from, to, '\r\n', (row) =>
          row
            .map((value, index) => csvCell(textOf(value, types[index]!, isZoned), isNumber(value, types[index]!)))
            .join(','),
        ),
    };
  }
  if (format === 'cells') {
    return {
      head: '',
      write: (chunk, columns, from, to) =>
        lines(chunk, columns, from, to, '\n', (row) =>
          JSON.stringify(row.map((value, index) => textOf(value, types[index]!, isZoned))),
        ),
    };
  }
  const keys = names.map((name) => `${JSON.stringify(name)}:`);
  const toObject = (row: readonly DuckDBValue[]): string =>
    `{${row.map((value, index) => keys[index]! + jsonOf(value, types[index]!, isZoned)).join(',')}}`;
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

function isNumber(value: DuckDBValue, type: DuckDBType): boolean {
  if (typeof value === 'string') return type.alias === 'JSON' && Number.isFinite(Number(value));
  return Number.isFinite(value) || typeof value === 'bigint' || value instanceof DuckDBDecimalValue;
}
