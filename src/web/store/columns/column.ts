import { Deltas } from './deltas.ts';
import { withoutCodes } from './dictionary.ts';
import { bitWidth, type ColumnData, decodeRun, type Levels } from './levels.ts';
import { type Chunk, decodePlain, pageContent, type Values } from './pages.ts';
import { Texts } from './texts.ts';

let counting = new Int32Array(0);

/** The numbers from 0 to `length` - 1. The array is shared, and must not be changed. */
export function firstNumbers(length: number): Int32Array {
  if (counting.length < length) counting = new Int32Array(2 * length).map((_, at) => at);
  return counting.subarray(0, length);
}

/** Which rows the values of a column are in, and their codes. Its levels are decoded when they are first used. */
export class Placement {
  readonly #chunk: Chunk;
  readonly #depth: number;
  readonly #rowCount: number;
  readonly #runs: readonly Buffer[];
  /** If the column has a dictionary: for each value, its entry there. */
  readonly codes: Uint8Array | Uint16Array | undefined;
  /** The number of bytes that the levels take at the beginning of the page. */
  protected readonly levelBytes: number;
  #starts: Int32Array | undefined;
  #owners: Int32Array | undefined;

  /** `page`: the content of the data page, or only its levels. */
  constructor(chunk: Chunk, page: Buffer, depth: number, rowCount: number) {
    this.#chunk = chunk;
    this.#depth = depth;
    this.#rowCount = rowCount;
    let at = 0;
    this.#runs = Array.from({ length: depth === 0 ? 1 : 2 }, () => {
      const run = page.subarray(at + 4, at + 4 + page.readUInt32LE(at));
      at += 4 + run.length;
      // A copy, so that the page is freed if its values are converted.
      return Buffer.from(run);
    });
    this.levelBytes = at;
    if (chunk.dictionary !== undefined) this.codes = decodeRun(page.subarray(at + 1), page[at]!, chunk.values);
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

  /** The values of a row are those from `starts[row]` up to `starts[row + 1]`. */
  get starts(): Int32Array {
    if (this.#depth === 0 && this.#chunk.values === this.#rowCount) this.#starts ??= firstNumbers(this.#rowCount + 1);
    if (this.#starts !== undefined) return this.#starts;
    const { repetitions, definitions } = this.levels();
    const defined = 2 * this.#depth + 1;
    const starts = new Int32Array(this.#rowCount + 1);
    let row = 0;
    let count = 0;
    for (let at = 0; at < definitions.length; at++) {
      if (repetitions[at] === 0) starts[row++] = count;
      if (definitions[at] === defined) count++;
    }
    starts[row] = count;
    this.#starts = starts;
    return starts;
  }

  /** The row of each value. */
  get owners(): Int32Array {
    if (this.#depth === 0 && this.#chunk.values === this.#rowCount) return firstNumbers(this.#rowCount);
    if (this.#owners !== undefined) return this.#owners;
    const { starts } = this;
    const owners = new Int32Array(this.#chunk.values);
    for (let row = 0; row < this.#rowCount; row++)
      for (let at = starts[row]!; at < starts[row + 1]!; at++) owners[at] = row;
    this.#owners = owners;
    return owners;
  }
}

/** A column that was read from its file. */
export class Column extends Placement {
  /** Set if the values are stored as differences, which are decoded on demand. */
  readonly deltas: Deltas | undefined;
  #values: Values | undefined;

  constructor(chunk: Chunk, bytes: Buffer, depth: number, rowCount: number) {
    const { dictionary, uncompressedLength } = chunk;
    const pageBytes = (dictionary && chunk.placement?.uncompressedLength) ?? uncompressedLength;
    const page = pageContent(chunk, bytes.subarray(chunk.dataAt), pageBytes);
    super(chunk, page, depth, rowCount);
    const data = page.subarray(this.levelBytes);
    if (chunk.hasDeltas) this.deltas = new Deltas(data, chunk.values);
    else if (dictionary === undefined) this.#values = decodePlain(chunk.type, data, chunk.values);
    else {
      const [size, from, to] = dictionary;
      this.#values = decodePlain(chunk.type, pageContent(chunk, bytes.subarray(from, to), uncompressedLength), size);
    }
  }

  /** All values, or the different ones if there are `codes`. */
  get values(): Values {
    this.#values ??= this.deltas!.all();
    return this.#values;
  }

  /** One of `values`. */
  valueAt(position: number): string | number {
    return this.values instanceof Texts ? this.values.at(position) : this.values[position]!;
  }

  /** Each value by itself, without codes. */
  all(): ColumnData['values'] {
    const { codes, values } = this;
    const isWide = values instanceof Texts || values instanceof Float64Array;
    return withoutCodes({ values: isWide ? values : new Float64Array(values), codes });
  }
}
