import type { DuckDBDataChunk } from '@duckdb/node-api';
import { duckBindings, type Vector } from '../../duckdb/index.ts';
import type { Page, ScanColumn, TextColumn } from './types.ts';

/** Rows of a chunk: the size of the engine's vectors. */
export const CHUNK_ROWS = 2048;

/** How the engine stores a text: its length, then up to 12 bytes, or its first 4 bytes and a pointer. */
const STRING_BYTES = 16;
const INLINE_BYTES_MAX = 12;

const bindings = duckBindings();
const strings = new Uint8Array(CHUNK_ROWS * STRING_BYTES);
const stringLengths = new Int32Array(strings.buffer);
const stringPointers = new BigUint64Array(strings.buffer);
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
    const vector = bindings.data_chunk_get_vector(chunk.chunk, index);
    if (column === 'partition') fillPartition(vector, page.partition, to - from);
    else if (column === 'offset') fillNumbers(vector, page.offsets!, 1, from, to);
    else if (column === 'timestamp') fillNumbers(vector, page.timestamps!, 1_000, from, to);
    else if (column === 'timestampType') fillTypes(vector, page.appendTimes!, from, to);
    else fillTexts(vector, page[column]!, from, to);
  }
}

function fillPartition(vector: Vector, partition: number, count: number): void {
  numbers.fill(partition, 0, count);
  bindings.copy_data_to_vector(vector, 0, numbers.buffer, 0, count * 4);
}

/**
 * Writes 64-bit integers, each multiplied by `factor`. Negative values become null: offsets are never negative, and a
 * timestamp of -1 means none.
 */
function fillNumbers(vector: Vector, values: Float64Array, factor: number, from: number, to: number): void {
  let hasNull = false;
  for (let row = from, at = 0; row < to; row++, at += 2) {
    const value = values[row]! * factor;
    const high = Math.floor(value / 0x100000000);
    numbers[at] = value - high * 0x100000000;
    numbers[at + 1] = high;
    if (value < 0) hasNull = true;
  }
  bindings.copy_data_to_vector(vector, 0, numbers.buffer, 0, (to - from) * 8);
  if (hasNull) writeNulls(vector, from, to, (row) => values[row]! < 0);
}

const CREATE_TIME = new TextEncoder().encode('CreateTime');
const APPEND_TIME = new TextEncoder().encode('LogAppendTime');

function fillTypes(vector: Vector, appendTimes: Uint8Array, from: number, to: number): void {
  for (let row = from; row < to; row++) {
    const isAppendTime = appendTimes[row] === 1;
    bindings.vector_assign_string_element_len(vector, row - from, isAppendTime ? APPEND_TIME : CREATE_TIME);
  }
}

/**
 * Passes all strings to the engine as one buffer, and makes each row point into it. This is much faster than a call for
 * each string. The layout is that of `duckdb_string_t` in the engine's public header.
 */
function fillTexts(vector: Vector, { bytes, starts, lengths }: TextColumn, from: number, to: number): void {
  strings.fill(0, 0, (to - from) * STRING_BYTES);
  let first = -1;
  let end = 0;
  let hasNull = false;
  for (let row = from; row < to; row++) {
    const length = lengths[row]!;
    if (length < 0) hasNull = true;
    if (length <= INLINE_BYTES_MAX) continue;
    if (first < 0) first = starts[row]!;
    end = starts[row]! + length;
  }
  let pointer = 0n;
  if (first >= 0) {
    bindings.vector_assign_string_element_len(vector, 0, bytes.subarray(first, end));
    const stored = bindings.vector_get_data(vector, STRING_BYTES);
    pointer = new DataView(stored.buffer, stored.byteOffset, STRING_BYTES).getBigUint64(8, true);
    if (pointer === 0n) throw new Error('the engine does not take these bytes as text');
  }
  for (let row = from, at = 0; row < to; row++, at += STRING_BYTES) {
    const length = lengths[row]!;
    if (length <= 0) continue;
    const start = starts[row]!;
    stringLengths[at >> 2] = length;
    const prefix = length <= INLINE_BYTES_MAX ? length : 4;
    for (let index = 0; index < prefix; index++) strings[at + 4 + index] = bytes[start + index]!;
    if (length > INLINE_BYTES_MAX) stringPointers[(at >> 3) + 1] = pointer + BigInt(start - first);
  }
  bindings.copy_data_to_vector(vector, 0, strings.buffer, 0, (to - from) * STRING_BYTES);
  if (hasNull) writeNulls(vector, from, to, (row) => lengths[row]! < 0);
}

function writeNulls(vector: Vector, from: number, to: number, isNull: (row: number) => boolean): void {
  valid.fill(0xffffffff);
  for (let row = from; row < to; row++) {
    const at = row - from;
    if (isNull(row)) valid[at >> 5]! &= ~(1 << (at & 31));
  }
  bindings.vector_ensure_validity_writable(vector);
  bindings.copy_data_to_vector_validity(vector, 0, valid.buffer, 0, valid.byteLength);
}
