// Writes values in the layout of DuckDB's vectors, so that many rows take a few calls.
import { duckBindings, type Vector } from './bindings.ts';

/** The size of `duckdb_string_t` in DuckDB's public header: the length, then up to 12 bytes, or 4 and a pointer. */
export const STRING_BYTES = 16;
export const INLINE_BYTES_MAX = 12;
const POINTER_AT = 8;

export function chunkVector(chunk: unknown, column: number): Vector {
  return duckBindings().data_chunk_get_vector(chunk, column);
}

export function structChild(vector: Vector, index: number): Vector {
  return duckBindings().struct_vector_get_child(vector, index);
}

/** Makes room for the items of all lists in a vector, and returns their vector. */
export function listItems(vector: Vector, count: number): Vector {
  const bindings = duckBindings();
  bindings.list_vector_reserve(vector, count);
  bindings.list_vector_set_size(vector, count);
  return bindings.list_vector_get_child(vector);
}

/** Copies the first bytes of `values` to a vector that has room for them. */
export function copyValues(vector: Vector, values: ArrayBuffer, sizeBytes: number): void {
  if (sizeBytes > 0) duckBindings().copy_data_to_vector(vector, 0, values, 0, sizeBytes);
}

/** `valid` has one bit for each of `count` rows, in whole 64-bit words. A row whose bit is 0 becomes null. */
export function copyValidity(vector: Vector, valid: ArrayBuffer, count: number): void {
  const bindings = duckBindings();
  bindings.vector_ensure_validity_writable(vector);
  bindings.copy_data_to_vector_validity(vector, 0, valid, 0, 8 * Math.ceil(count / 64));
}

/** Stores one string with a call of its own. */
export function assignString(vector: Vector, row: number, bytes: Uint8Array): void {
  duckBindings().vector_assign_string_element_len(vector, row, bytes);
}

/**
 * Describes `length` bytes from `start` on in the slot at `at`, which must be zero. A string that does not fit into its
 * slot gets `start` in place of a pointer, until `storeStrings` has copied the bytes; then this returns true.
 */
export function describeString(slots: DataView, at: number, bytes: Uint8Array, start: number, length: number): boolean {
  slots.setUint32(at, length, true);
  if (length <= INLINE_BYTES_MAX) {
    for (let index = 0; index < length; index++) slots.setUint8(at + 4 + index, bytes[start + index]!);
    return false;
  }
  const prefix = bytes[start]! | (bytes[start + 1]! << 8) | (bytes[start + 2]! << 16) | (bytes[start + 3]! << 24);
  slots.setInt32(at + 4, prefix, true);
  slots.setUint32(at + POINTER_AT, start, true);
  return true;
}

/**
 * Passes the bytes of all long strings in the first `count` slots to DuckDB as one string, and makes these slots point
 * into it. The strings must be in the order of their bytes. The slots are then ready for `copyValues`.
 */
export function storeStrings(vector: Vector, slots: DataView, count: number, bytes: Uint8Array): void {
  let [first, last] = [0, (count - 1) * STRING_BYTES];
  while (first <= last && slots.getUint32(first, true) <= INLINE_BYTES_MAX) first += STRING_BYTES;
  if (first > last) return;
  while (slots.getUint32(last, true) <= INLINE_BYTES_MAX) last -= STRING_BYTES;
  const start = slots.getUint32(first + POINTER_AT, true);
  const end = slots.getUint32(last + POINTER_AT, true) + slots.getUint32(last, true);
  assignString(vector, 0, bytes.subarray(start, end));
  const stored = duckBindings().vector_get_data(vector, STRING_BYTES);
  const slot = new DataView(stored.buffer, stored.byteOffset, STRING_BYTES);
  // In two halves, because a bigint for each row is slower.
  const [low, high] = [slot.getUint32(POINTER_AT, true), slot.getUint32(POINTER_AT + 4, true)];
  if (low === 0 && high === 0) throw new Error('DuckDB does not take these bytes as text');
  for (let at = first; at <= last; at += STRING_BYTES) {
    if (slots.getUint32(at, true) <= INLINE_BYTES_MAX) continue;
    const sum = low + (slots.getUint32(at + POINTER_AT, true) - start);
    slots.setUint32(at + POINTER_AT, sum, true);
    slots.setUint32(at + POINTER_AT + 4, sum > 0xffffffff ? high + 1 : high, true);
  }
}
