import { type DuckDBDataChunk, type DuckDBType, DuckDBTypeId, type DuckDBVector } from '@duckdb/node-api';
import { chunkVector, duckBindings, INLINE_BYTES_MAX, STRING_BYTES, type Vector } from '../../duckdb/index.ts';
import type { RowWriter } from '../duck/rows.ts';
import { doubleText } from './numbers.ts';
import { RowBytes } from './row-bytes.ts';
import { Timestamps } from './times.ts';
import { typeFor } from './types.ts';
import { formatOf } from './values.ts';
import { isBinaryAt } from './wire.ts';

/** How a column is read from the memory of its vector. Other columns go through an object for each value. */
const Way = { Object: 0, String: 1, Swapped: 2, Boolean: 3, Int32: 4, Int64: 5, Double: 6, Timestamp: 7 } as const;
type Way = (typeof Way)[keyof typeof Way];

/** With an upper half below this, an integer of 64 bits is exact as a double. */
const HIGH_MAX = 2 ** 21 - 1;
const NO_BYTES = new Uint8Array(0);

/** Writes rows as DataRow messages. `formats` are those of the Bind message. */
export function dataRows(
  types: readonly DuckDBType[],
  names: readonly string[],
  formats: readonly number[],
  zone: string,
): RowWriter {
  const out = new RowBytes();
  const columns = types.map((type, at) => new Column(out, type, names[at]!, isBinaryAt(formats, at), zone));
  return {
    get length() {
      return out.length;
    },
    add(chunk, rowCount) {
      for (const [at, column] of columns.entries()) column.open(chunk, at);
      for (let row = 0; row < rowCount; row++) {
        out.beginRow(columns.length);
        for (let at = 0; at < columns.length; at++) columns[at]!.write(row);
        out.endRow();
      }
    },
    take: () => out.take(),
  };
}

/** The way to read a type, and the size of its values in a vector. */
function wayOf(type: DuckDBType, isBinary: boolean): readonly [Way, number] {
  switch (type.typeId) {
    case DuckDBTypeId.VARCHAR:
      return [Way.String, STRING_BYTES];
    case DuckDBTypeId.BOOLEAN:
      return [isBinary ? Way.Swapped : Way.Boolean, 1];
    case DuckDBTypeId.INTEGER:
      return [isBinary ? Way.Swapped : Way.Int32, 4];
    case DuckDBTypeId.BIGINT:
      return [isBinary ? Way.Swapped : Way.Int64, 8];
    case DuckDBTypeId.DOUBLE:
      return [isBinary ? Way.Swapped : Way.Double, 8];
    case DuckDBTypeId.TIMESTAMP:
    case DuckDBTypeId.TIMESTAMP_TZ:
      return isBinary ? [Way.Object, 0] : [Way.Timestamp, 8];
    default:
      return [Way.Object, 0];
  }
}

class Column {
  readonly #out: RowBytes;
  readonly #way: Way;
  readonly #size: number;
  readonly #writeObject: (row: number) => void;
  readonly #timestamps: Timestamps;
  #objects: () => DuckDBVector = undefined as never;
  #vector: Vector = undefined as never;
  #data: Uint8Array = NO_BYTES;
  #view = new DataView<ArrayBufferLike>(NO_BYTES.buffer);
  #valid: Uint8Array | null = null;

  constructor(out: RowBytes, own: DuckDBType, typeName: string, isBinary: boolean, zone: string) {
    const type = typeFor(typeName);
    const format = formatOf(own, type, zone);
    this.#out = out;
    [this.#way, this.#size] = wayOf(own, isBinary);
    this.#timestamps = new Timestamps(type.scalar === 'timestamptz' ? zone : undefined);
    this.#writeObject = (row) => {
      const value = this.#objects().getItem(row);
      if (value === null) return out.null();
      if (!isBinary) return out.text(format.text(value));
      const bytes = format.binary(value);
      out.copy(bytes, 0, bytes.length);
    };
  }

  open(chunk: DuckDBDataChunk, index: number): void {
    this.#objects = () => chunk.getColumnVector(index);
    if (this.#way === Way.Object) return;
    const vector = chunkVector(chunk.chunk, index);
    this.#vector = vector;
    this.#data = duckBindings().vector_get_data(vector, this.#size * chunk.rowCount);
    this.#view = new DataView(this.#data.buffer, this.#data.byteOffset, this.#data.length);
    this.#valid = duckBindings().vector_get_validity(vector, 8 * Math.ceil(chunk.rowCount / 64));
  }

  write(row: number): void {
    const [out, way, at] = [this.#out, this.#way, row * this.#size];
    if (this.#isNull(row)) out.null();
    else if (way === Way.String) this.#writeString(row);
    else if (way === Way.Int64 || way === Way.Timestamp) this.#writeInt64(row);
    else if (way === Way.Double) this.#writeDouble(this.#view.getFloat64(at, true));
    else if (way === Way.Int32) out.decimal(this.#view.getInt32(at, true), 0);
    else if (way === Way.Boolean) out.ascii(this.#data[at] === 0 ? 'f' : 't');
    else if (way === Way.Swapped) out.swap(this.#data, at, this.#size);
    else this.#writeObject(row);
  }

  #isNull(row: number): boolean {
    return this.#valid !== null && (this.#valid[row >> 3]! & (1 << (row & 7))) === 0;
  }

  #writeInt64(row: number): void {
    const high = this.#view.getInt32(8 * row + 4, true);
    const value = high * 2 ** 32 + this.#view.getUint32(8 * row, true);
    if (Math.abs(high) >= HIGH_MAX) this.#writeObject(row);
    else if (this.#way === Way.Int64) this.#out.decimal(value, 0);
    else {
      // Below 2^53 the quotient is never rounded up to a whole number. `%` on doubles is several times slower.
      const seconds = Math.floor(value / 1e6);
      this.#out.timestamp(this.#timestamps.dayOf(seconds), seconds, (value - seconds * 1e6) | 0);
    }
  }

  #writeDouble(value: number): void {
    // Most fractions are amounts. Up to 15 digits, a text that reads back as the double is also its shortest one.
    const cents = Math.round(100 * value);
    if (cents === 0 || Math.abs(cents) >= 1e15 || cents / 100 !== value) this.#out.ascii(doubleText(value));
    else if (cents % 10 !== 0) this.#out.decimal(cents, 2);
    else if (cents % 100 !== 0) this.#out.decimal(cents / 10, 1);
    else this.#out.decimal(value, 0);
  }

  #writeString(row: number): void {
    const length = this.#view.getUint32(row * STRING_BYTES, true);
    if (length <= INLINE_BYTES_MAX) this.#out.copy(this.#data, row * STRING_BYTES + 4, length);
    else this.#out.copy(duckBindings().vector_get_string_data(this.#vector, row), 0, length);
  }
}
