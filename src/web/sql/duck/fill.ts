import type { DuckDBDataChunk } from '@duckdb/node-api';
import {
  assignString,
  chunkVector,
  copyValidity,
  copyValues,
  describeString,
  STRING_BYTES,
  storeStrings,
  type Vector,
} from '../../duckdb/index.ts';
import { type Page, type ScanColumn, type TextColumn, TIMESTAMP_MS_MAX } from './types.ts';

/** Rows of a chunk: the size of the engine's vectors. */
export const CHUNK_ROWS = 2048;

const strings = new Uint8Array(CHUNK_ROWS * STRING_BYTES);
const stringSlots = new DataView(strings.buffer);
const numbers = new Uint32Array(CHUNK_ROWS * 2);
const valid = new Uint32Array(CHUNK_ROWS / 32);

/** Writes rows [from, to) of a page into a chunk with these columns. */
export function fillChunk(
  chunk: DuckDBDataChunk,
  columns: readonly (ScanColumn | undefined)[],
  page: Page,
  from: number,
  to: number,
): void {
  chunk.rowCount = to - from;
  for (const [index, column] of columns.entries()) {
    if (column === undefined) continue;
    const vector = chunkVector(chunk.chunk, index);
    if (column === 'partition') fillPartition(vector, page.partition, to - from);
    else if (column === 'offset') fillNumbers(vector, page.offsets!, 1, from, to);
    else if (column === 'timestamp') fillNumbers(vector, page.timestamps!, 1_000, from, to);
    else if (column === 'timestampType') fillTypes(vector, page.appendTimes!, from, to);
    else fillTexts(vector, page[column]!, from, to);
  }
}

function fillPartition(vector: Vector, partition: number, count: number): void {
  numbers.fill(partition, 0, count);
  copyValues(vector, numbers.buffer, count * 4);
}

/**
 * Writes 64-bit integers, each multiplied by `factor`. Negative values become null: offsets are never negative, and a
 * timestamp of -1 means none. So do timestamps that the engine cannot hold, such as those written in nanoseconds.
 */
function fillNumbers(vector: Vector, values: Float64Array, factor: number, from: number, to: number): void {
  const isNull = (row: number): boolean => values[row]! < 0 || values[row]! > TIMESTAMP_MS_MAX;
  let hasNull = false;
  for (let row = from, at = 0; row < to; row++, at += 2) {
    const value = values[row]! * factor;
    const high = Math.floor(value / 0x100000000);
    numbers[at] = value - high * 0x100000000;
    numbers[at + 1] = high;
    if (isNull(row)) hasNull = true;
  }
  copyValues(vector, numbers.buffer, (to - from) * 8);
  if (hasNull) writeNulls(vector, from, to, isNull);
}

const CREATE_TIME = new TextEncoder().encode('CreateTime');
const APPEND_TIME = new TextEncoder().encode('LogAppendTime');

function fillTypes(vector: Vector, appendTimes: Uint8Array, from: number, to: number): void {
  for (let row = from; row < to; row++) {
    const isAppendTime = appendTimes[row] === 1;
    assignString(vector, row - from, isAppendTime ? APPEND_TIME : CREATE_TIME);
  }
}

export function fillTexts(vector: Vector, { bytes, starts, lengths }: TextColumn, from: number, to: number): void {
  const count = to - from;
  strings.fill(0, 0, count * STRING_BYTES);
  let hasNull = false;
  for (let row = from, at = 0; row < to; row++, at += STRING_BYTES) {
    const length = lengths[row]!;
    if (length < 0) hasNull = true;
    else describeString(stringSlots, at, bytes, starts[row]!, length);
  }
  storeStrings(vector, stringSlots, count, bytes);
  copyValues(vector, strings.buffer, count * STRING_BYTES);
  if (hasNull) writeNulls(vector, from, to, (row) => lengths[row]! < 0);
}

function writeNulls(vector: Vector, from: number, to: number, isNull: (row: number) => boolean): void {
  valid.fill(0xffffffff);
  for (let row = from; row < to; row++) {
    const at = row - from;
    if (isNull(row)) valid[at >> 5]! &= ~(1 << (at & 31));
  }
  copyValidity(vector, valid.buffer, to - from);
}
