import { DuckDBScalarFunction, VARCHAR } from '@duckdb/node-api';
import { chunkVector, duckBindings, INLINE_BYTES_MAX, STRING_BYTES, type Vector } from '../../duckdb/index.ts';
import { COMPUTED, COMPUTED_FUNCTION } from '../postgres/computed/index.ts';
import { OWN_FAILURE, SqlError } from '../sql-error.ts';
import { fillTexts } from './fill.ts';
import type { TextColumn } from './types.ts';

export const postgresFunctions = DuckDBScalarFunction.create({
  name: COMPUTED_FUNCTION,
  varArgsType: VARCHAR,
  returnType: VARCHAR,
  mainFunction(info, { chunk, columnCount, rowCount }, output) {
    const [names, ...columns] = Array.from({ length: columnCount }, (_, at) =>
      textsOf(chunkVector(chunk, at), rowCount),
    );
    const name = String(names?.[0]);
    if (!Object.hasOwn(COMPUTED, name)) return info.setError(`${COMPUTED_FUNCTION} has no function ${name}`);
    const compute: (...texts: string[]) => string | null = COMPUTED[name as keyof typeof COMPUTED];
    try {
      const results = names!.map((_, row) => {
        const texts = columns.map((column) => column[row]!);
        return texts.includes(null!) ? null : compute(...texts);
      });
      fillTexts((output as unknown as { readonly vector: Vector }).vector, columnOf(results), 0, rowCount);
    } catch (error) {
      info.setError(error instanceof SqlError ? OWN_FAILURE + JSON.stringify(error.failure) : (error as Error).message);
    }
  },
});

/** Most arguments are constants, so a row that has the slot of the row before it shares its text. */
function textsOf(vector: Vector, rowCount: number): (string | null)[] {
  const bindings = duckBindings();
  const data = bindings.vector_get_data(vector, STRING_BYTES * rowCount);
  const valid = bindings.vector_get_validity(vector, 8 * Math.ceil(rowCount / 64));
  const slots = Buffer.from(data.buffer, data.byteOffset, data.length);
  const words = new Uint32Array(data.buffer, data.byteOffset, 4 * rowCount);
  const isRepeated = (at: number): boolean =>
    words[at] === words[at - 4] &&
    words[at + 1] === words[at - 3] &&
    words[at + 2] === words[at - 2] &&
    words[at + 3] === words[at - 1];
  const texts: (string | null)[] = [];
  for (let row = 0; row < rowCount; row++) {
    const [length, start] = [words[4 * row]!, STRING_BYTES * row + 4];
    if (valid !== null && (valid[row >> 3]! & (1 << (row & 7))) === 0) texts.push(null);
    else if (texts[row - 1] != null && isRepeated(4 * row)) texts.push(texts[row - 1]!);
    else if (length <= INLINE_BYTES_MAX) texts.push(slots.toString('utf8', start, start + length));
    else texts.push(Buffer.from(bindings.vector_get_string_data(vector, row)).toString());
  }
  return texts;
}

function columnOf(texts: readonly (string | null)[]): TextColumn {
  const lengths = Int32Array.from(texts, (text) => (text === null ? -1 : Buffer.byteLength(text)));
  const starts = new Int32Array(texts.length);
  for (let row = 1; row < texts.length; row++) starts[row] = starts[row - 1]! + Math.max(0, lengths[row - 1]!);
  return { bytes: Buffer.from(texts.join('')), starts, lengths };
}
