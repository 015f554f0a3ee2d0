import { exactNumber } from '../../../decoding/index.ts';
import type { Chunk, Column, Kind } from '../../columns/index.ts';
import type { Leaf } from '../document/values.ts';
import { NO_ROWS, type Rows } from './rows.ts';

export type Interval = readonly [min: number, max: number];

/** A condition on the values of a field. Only `matches` decides; the rest saves calling it for most values. */
export interface LeafTest {
  readonly matches: (leaf: Leaf) => boolean;
  /** Numbers between the two ends match, and those outside do not. */
  readonly numbers?: Interval | undefined;
  /** The same for dates, in milliseconds. */
  readonly times?: Interval | undefined;
  readonly isAlwaysTrue?: boolean;
}

/** Testing each of this many different values is faster than looking up words. */
const FEW_VALUES = 1_024;
const [UNTESTED, NO, YES] = [0, 1, 2];

/** The values of one kind that a field has in a table. The column is read when it is first needed. */
export class Vector {
  readonly kind: Kind;
  /** The same values as milliseconds, if they are strings that are all dates. */
  readonly times: Vector | undefined;
  readonly #chunk: Chunk;
  readonly #read: () => Column;
  #column: Column | undefined;
  #numbers: Int32Array | Float64Array | undefined;
  readonly #known: Leaf[] = [];

  constructor(kind: Kind, chunk: Chunk, read: () => Column, times?: Vector) {
    this.kind = kind;
    this.#chunk = chunk;
    this.#read = read;
    this.times = times;
  }

  get column(): Column {
    this.#column ??= this.#read();
    return this.#column;
  }

  get count(): number {
    return this.#chunk.values;
  }

  get hasNumbers(): boolean {
    return this.kind === 'integer' || this.kind === 'double' || this.kind === 'micros';
  }

  /** The smallest and the largest number, if they are known. */
  get bounds(): Interval | undefined {
    const { min, max } = this.#chunk;
    if (min === undefined || max === undefined) return undefined;
    return this.kind === 'micros' ? [Math.floor(min / 1_000), Math.floor(max / 1_000)] : [min, max];
  }

  /** All values, if it `hasNumbers`. */
  get numbers(): Int32Array | Float64Array {
    if (this.#numbers !== undefined) return this.#numbers;
    const { codes } = this.column;
    let values = this.column.values as Int32Array | Float64Array;
    if (this.kind === 'micros') values = (values as Float64Array).map((micros) => Math.floor(micros / 1_000));
    this.#numbers = codes === undefined ? values : lookedUp(values, codes);
    return this.#numbers;
  }

  /** This vector as all values of a field, if each row has exactly one. */
  inEachRow(rowCount: number): readonly Vector[] | undefined {
    return this.count === rowCount && this.#chunk.entries === rowCount ? [this] : undefined;
  }

  /** The value at a position that `column.starts` gives. */
  leaf(at: number): Leaf {
    const { codes } = this.column;
    if (codes === undefined) return this.#leafOf(at);
    const code = codes[at]!;
    this.#known.length = this.column.values.length;
    this.#known[code] ??= this.#leafOf(code);
    return this.#known[code];
  }

  #leafOf(position: number): Leaf {
    const value = this.column.valueAt(position);
    if (this.kind === 'boolean') return value === 1;
    if (this.kind === 'digits') return exactNumber(value as string);
    if (this.kind === 'micros') return Math.floor((value as number) / 1_000);
    return this.kind === 'bytes' ? Buffer.from(value as string, 'base64') : value;
  }

  /** Whether `select` takes only nanoseconds for each row. */
  isQuick(test: LeafTest): boolean {
    const hasFewValues = this.kind === 'boolean' || (this.#chunk.dictionary?.[0] ?? this.count) <= FEW_VALUES;
    const interval = this.hasNumbers ? test.numbers : this.times && test.times;
    return hasFewValues || interval !== undefined || test.isAlwaysTrue === true;
  }

  /** The rows that have a matching value. */
  select(test: LeafTest, rows: Rows): Rows {
    if (rows.length === 0 || this.count === 0) return NO_ROWS;
    const isMatch = (at: number): boolean => test.matches(this.leaf(at));
    if (this.times !== undefined && test.times !== undefined) return this.times.#within(test.times, isMatch, rows);
    if (this.hasNumbers && test.numbers !== undefined) return this.#within(test.numbers, isMatch, rows);
    if (test.isAlwaysTrue === true) return this.#where(rows, () => true);
    const { codes, values } = this.column;
    if (codes === undefined) return this.#where(rows, isMatch);
    const verdicts = new Uint8Array(values.length);
    return this.#where(rows, (at) => {
      const code = codes[at]!;
      if (verdicts[code] === UNTESTED) verdicts[code] = test.matches(this.#leafOf(code)) ? YES : NO;
      return verdicts[code] === YES;
    });
  }

  #where(rows: Rows, isMatch: (at: number) => boolean): Rows {
    const { starts } = this.column;
    const found = new Int32Array(rows.length);
    let count = 0;
    for (let index = 0; index < rows.length; index++) {
      const row = rows[index]!;
      const end = starts[row + 1]!;
      let at = starts[row]!;
      while (at < end && !isMatch(at)) at++;
      if (at < end) found[count++] = row;
    }
    return found.subarray(0, count);
  }

  #within([min, max]: Interval, isMatch: (at: number) => boolean, rows: Rows): Rows {
    const [least, most] = this.bounds ?? [Number.NaN, Number.NaN];
    if (most < min || least > max) return NO_ROWS;
    if (least > min && most < max && this.#chunk.values === this.#chunk.entries) return rows;
    const { numbers } = this;
    const { starts } = this.column;
    const found = new Int32Array(rows.length);
    let count = 0;
    for (let index = 0; index < rows.length; index++) {
      const row = rows[index]!;
      for (let at = starts[row]!, end = starts[row + 1]!; at < end; at++) {
        const value = numbers[at]!;
        if (value < min || value > max || !((value > min && value < max) || isMatch(at))) continue;
        found[count++] = row;
        break;
      }
    }
    return found.subarray(0, count);
  }
}

function lookedUp(values: Int32Array | Float64Array, codes: Uint8Array | Uint16Array): Float64Array {
  const numbers = new Float64Array(codes.length);
  for (let at = 0; at < codes.length; at++) numbers[at] = values[codes[at]!]!;
  return numbers;
}
