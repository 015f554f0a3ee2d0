import { type Texts, TextTable } from '../../store/index.ts';
import type { Vector } from './vector.ts';

/** Numbers the strings of one field across tables and searches, so that each value of a column is hashed only once. */
export class FieldTexts {
  readonly table = new TextTable();
  /** For each of a vector's `Column.values`: its number plus 1, or 0 until it is needed. */
  readonly #numbers = new WeakMap<Vector, Int32Array>();
  /** The vectors in which all are known. */
  readonly #complete = new WeakSet<Vector>();

  /** The numbers of a vector, in which those at these different positions are known. `reserve` gets the size of a new list. */
  numbersIn(vector: Vector, positions: Int32Array, reserve: (bytes: number) => void): Int32Array {
    const texts = vector.column.values as Texts;
    if (!this.#numbers.has(vector)) {
      this.#numbers.set(vector, new Int32Array(texts.length));
      reserve(4 * texts.length);
    }
    const numbers = this.#numbers.get(vector)!;
    if (this.#complete.has(vector)) return numbers;
    if (positions.length === texts.length) this.#complete.add(vector);
    for (let index = 0; index < positions.length; index++) {
      const at = positions[index]!;
      if (numbers[at] === 0) numbers[at] = 1 + this.table.numberOf(texts.view, texts.startOf(at), texts.endOf(at));
    }
    return numbers;
  }
}

export interface TextCache {
  textsOf(name: string): FieldTexts;
  keepTexts(name: string, texts: FieldTexts): void;
}
