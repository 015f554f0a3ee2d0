import { BIGINT, BOOLEAN, DuckDBScalarFunction, INTEGER } from '@duckdb/node-api';
import { chunkVector, copyValues, duckBindings, type Vector } from '../../duckdb/index.ts';
import { NO_OFFSETS, offsetTest } from '../../store/index.ts';
import { COUNTS_FUNCTION, type ScanTable } from './types.ts';

/** Takes the id of a table, a partition and an offset, none of which is null. */
export function marksFunction(tables: ReadonlyMap<number, ScanTable>): DuckDBScalarFunction {
  return DuckDBScalarFunction.create({
    name: COUNTS_FUNCTION,
    parameterTypes: [INTEGER, INTEGER, BIGINT],
    returnType: BOOLEAN,
    mainFunction(_, { chunk, rowCount }, output) {
      const integers = (column: number, count: number): Int32Array => {
        const { buffer, byteOffset } = duckBindings().vector_get_data(chunkVector(chunk, column), 4 * count);
        return new Int32Array(buffer, byteOffset, count);
      };
      if (rowCount === 0) return;
      const marks = tables.get(integers(0, 1)[0]!)?.marks;
      const [partitions, halves, results] = [
        integers(1, rowCount),
        integers(2, 2 * rowCount),
        new Uint8Array(rowCount),
      ];
      let counts = offsetTest(NO_OFFSETS);
      for (let row = 0; row < rowCount; row++) {
        if (row === 0 || partitions[row] !== partitions[row - 1])
          counts = offsetTest(marks?.get(partitions[row]!) ?? NO_OFFSETS);
        results[row] = Number(counts(halves[2 * row + 1]! * 2 ** 32 + (halves[2 * row]! >>> 0)));
      }
      copyValues((output as unknown as { readonly vector: Vector }).vector, results.buffer, rowCount);
    },
  });
}
