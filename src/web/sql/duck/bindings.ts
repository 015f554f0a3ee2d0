import { createRequire } from 'node:module';

/** The part of the engine's C API that fills vectors without a call for each value. */
interface Bindings {
  data_chunk_get_vector(chunk: unknown, column: number): Vector;
  vector_get_data(vector: Vector, byteCount: number): Uint8Array;
  vector_assign_string_element_len(vector: Vector, index: number, bytes: Uint8Array): void;
  vector_ensure_validity_writable(vector: Vector): void;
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

// Resolve the bindings from the installed API package, since they may not be visible from here.
const api = createRequire(import.meta.url).resolve('@duckdb/node-api');

export const bindings = createRequire(api)('@duckdb/node-bindings') as Bindings;
