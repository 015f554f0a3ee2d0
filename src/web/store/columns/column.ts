import { bitWidth, decodeRun, type Levels, type Value } from './levels.ts';
import { type Chunk, decodePlain, pageContent, Texts, type Values } from './pages.ts';

let counting = new Int32Array(0);

/** The numbers from 0 to `length` - 1. The array is shared, and must not be changed. */
export function firstNumbers(length: number): Int32Array {
  if (counting.length < length) counting = Int32Array.from({ length: 2 * length }, (_, at) => at);
  return counting.subarray(0, length);
}

/** A column that was read from its file. Levels and values are decoded when they are first used. */
export class Column {
  readonly #chunk: Chunk;
  readonly #depth: number;
  readonly #rowCount: number;
  readonly #runs: readonly Buffer[];
  /** All values, or the different ones if there are `codes`. */
  readonly values: Values;
  /** For each value, its position in `values`. */
  readonly codes: Uint8Array | Uint16Array | undefined;
  #starts: Int32Array | undefined;

  constructor(chunk: Chunk, bytes: Buffer, depth: number, rowCount: number) {
    this.#chunk = chunk;
    this.#depth = depth;
    this.#rowCount = rowCount;
    let page = pageContent(chunk, bytes.subarray(chunk.dataAt));
    this.#runs = Array.from({ length: depth === 0 ? 1 : 2 }, () => {
      const run = page.subarray(4, 4 + page.readUInt32LE());
      page = page.subarray(4 + run.length);
      return run;
    });
    if (chunk.dictionary === undefined) this.values = decodePlain(chunk.type, page, chunk.values);
    else {
      const [size, from, to] = chunk.dictionary;
      this.values = decodePlain(chunk.type, pageContent(chunk, bytes.subarray(from, to)), size);
      this.codes = decodeRun(page.subarray(1), page[0]!, chunk.values);
    }
  }

  levels(): Levels {
    const { entries } = this.#chunk;
    const depth = this.#depth;
    return {
      repetitions: (depth === 0
        ? new Uint8Array(entries)
        : decodeRun(this.#runs[0]!, bitWidth(depth), entries)) as Uint8Array,
      definitions: decodeRun(this.#runs.at(-1)!, bitWidth(2 * depth + 1), entries) as Uint8Array,
    };
  }

  get hasOneForEachRow(): boolean {
    return this.#depth === 0 && this.#chunk.values === this.#rowCount;
  }

  /** The values of a row are those from `starts[row]` up to `starts[row + 1]`. */
  get starts(): Int32Array {
    if (this.hasOneForEachRow) this.#starts ??= firstNumbers(this.#rowCount + 1);
    if (this.#starts !== undefined) return this.#starts;
    const { repetitions, definitions } = this.levels();
    const defined = 2 * this.#depth + 1;
    const starts = new Int32Array(this.#rowCount + 1);
    let [row, count] = [0, 0];
    for (let at = 0; at < definitions.length; at++) {
      if (repetitions[at] === 0) starts[row++] = count;
      if (definitions[at] === defined) count++;
    }
    starts[row] = count;
    this.#starts = starts;
    return starts;
  }

  /** One of `values`. */
  valueAt(position: number): Value {
    return this.values instanceof Texts ? this.values.at(position) : this.values[position]!;
  }

  all(): Value[] {
    const { codes } = this;
    const different: Value[] = [];
    for (let at = 0; at < this.values.length; at++) different.push(this.valueAt(at));
    if (codes === undefined) return different;
    const all: Value[] = [];
    for (let at = 0; at < codes.length; at++) all.push(different[codes[at]!]!);
    return all;
  }
}
