import { createRequire } from 'node:module';
import { DUCKDB_PACKAGE } from './installed.ts';

/** The part of DuckDB's C API that fills and reads vectors without a call for each value. */
interface Bindings {
  data_chunk_get_vector(chunk: unknown, column: number): Vector;
  vector_get_data(vector: Vector, byteCount: number): Uint8Array;
  /** Null if no row is null. */
  vector_get_validity(vector: Vector, byteCount: number): Uint8Array | null;
  vector_get_string_data(vector: Vector, row: number): Uint8Array;
  vector_assign_string_element_len(vector: Vector, index: number, bytes: Uint8Array): void;
  vector_ensure_validity_writable(vector: Vector): void;
  struct_vector_get_child(vector: Vector, index: number): Vector;
  list_vector_get_child(vector: Vector): Vector;
  list_vector_reserve(vector: Vector, capacity: number): void;
  list_vector_set_size(vector: Vector, size: number): void;
  copy_data_to_vector(vector: Vector, at: number, from: ArrayBuffer, fromByte: number, byteCount: number): void;
  copy_data_to_vector_validity(
    vector: Vector,
    at: number,
    from: ArrayBuffer,
    fromByte: number,
    byteCount: number,
  ): void;
}

export interface Vector {
  readonly __duckdb_type: 'duckdb_vector';
}

let loaded: Bindings | undefined;

/** Loads DuckDB. The bindings are resolved from its API package, since they may not be visible from here. */
export function duckBindings(): Bindings {
  loaded ??= createRequire(createRequire(import.meta.url).resolve(DUCKDB_PACKAGE))('@duckdb/node-bindings') as Bindings;
  return loaded;
}
