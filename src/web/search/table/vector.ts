import { exactNumber } from '../../../decoding/index.ts';
import type { Chunk, Column, Kind } from '../../store/index.ts';
import type { Leaf } from '../../values/index.ts';
import { NO_ROWS, type Rows, union } from './rows.ts';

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
const UNTESTED = 2;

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
    if (this.kind === 'micros') values = inMilliseconds(values as Float64Array);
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
    if (this.hasNumbers) return this.#leafOf(code);
    if (this.#known.length === 0) this.#known.length = this.column.values.length;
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

  /** The positions of all values of these rows, and the row of each. */
  valuesIn(rows: Rows): { readonly positions: Int32Array; readonly owners: Int32Array } {
    return this.column.hasOneForEachRow ? { positions: rows, owners: rows } : spread(rows, this.column.starts);
  }

  /** The rows that have a matching value. */
  select(test: LeafTest, rows: Rows): Rows {
    if (rows.length === 0 || this.count === 0) return NO_ROWS;
    const { times } = this;
    if (times !== undefined && test.times !== undefined) {
      // In the first and the last millisecond, the finer digits of the text decide.
      const atEnds = test.times.map((ms) => times.#within([ms, ms], () => true, rows)).reduce(union);
      const inside = times.#within(test.times, () => false, rows);
      return union(inside, this.select({ matches: test.matches }, atEnds));
    }
    if (this.hasNumbers && test.numbers !== undefined && this.bounds !== undefined)
      return this.#within(test.numbers, test.matches, rows);
    const { positions, owners } = this.valuesIn(rows);
    const { codes, values } = this.column;
    const isMatch = (at: number): boolean => test.matches(this.leaf(at));
    if (test.isAlwaysTrue === true) return distinct(owners, rows);
    if (codes === undefined)
      return distinct(
        owners.filter((_, index) => isMatch(positions[index]!)),
        rows,
        owners,
      );
    return distinct(withCodes(positions, owners, codes, values.length, isMatch), rows, owners);
  }

  #within([min, max]: Interval, matches: (value: number) => boolean, rows: Rows): Rows {
    const [least, most] = this.bounds!;
    if (most < min || least > max) return NO_ROWS;
    if (least > min && most < max && this.#chunk.values === this.#chunk.entries) return rows;
    /** The end itself if it matches; otherwise NaN, which equals nothing. */
    const included = (end: number): number => (end >= least && end <= most && matches(end) ? end : Number.NaN);
    const { positions, owners } = this.valuesIn(rows);
    return distinct(between(positions, owners, this.numbers, [min, max, included(min), included(max)]), rows, owners);
  }
}

// Each loop is a function of its own, which the compiler optimizes for just that loop. Conditions are added instead of
// branched on, because the processor cannot predict them.

function between(
  positions: Int32Array,
  owners: Int32Array,
  numbers: Int32Array | Float64Array,
  limits: readonly number[],
): Int32Array {
  const [min, max, first, last] = limits as [number, number, number, number];
  const found = new Int32Array(positions.length);
  let count = 0;
  for (let index = 0; index < positions.length; index++) {
    const value = numbers[positions[index]!]!;
    found[count] = owners[index]!;
    count += (Number(value > min) & Number(value < max)) | Number(value === first) | Number(value === last);
  }
  return found.subarray(0, count);
}

/** Tests equal values only once. */
function withCodes(
  positions: Int32Array,
  owners: Int32Array,
  codes: Uint8Array | Uint16Array,
  codeCount: number,
  isMatch: (at: number) => boolean,
): Int32Array {
  const verdicts = new Uint8Array(codeCount).fill(UNTESTED);
  const found = new Int32Array(positions.length);
  let count = 0;
  for (let index = 0; index < positions.length; index++) {
    const code = codes[positions[index]!]!;
    if (verdicts[code] === UNTESTED) verdicts[code] = Number(isMatch(positions[index]!));
    found[count] = owners[index]!;
    count += verdicts[code]!;
  }
  return found.subarray(0, count);
}

function spread(rows: Rows, starts: Int32Array): { readonly positions: Int32Array; readonly owners: Int32Array } {
  let count = 0;
  for (let index = 0; index < rows.length; index++) count += starts[rows[index]! + 1]! - starts[rows[index]!]!;
  const [positions, owners] = [new Int32Array(count), new Int32Array(count)];
  count = 0;
  for (let index = 0; index < rows.length; index++) {
    const row = rows[index]!;
    for (let at = starts[row]!; at < starts[row + 1]!; at++) {
      positions[count] = at;
      owners[count++] = row;
    }
  }
  return { positions, owners };
}

/** Removes repeated rows in place. There are none if each value had a row of its own. */
function distinct(found: Int32Array, rows: Rows, owners = found): Rows {
  if (owners === rows) return found;
  let count = 0;
  for (let index = 0; index < found.length; index++)
    if (count === 0 || found[index] !== found[count - 1]) found[count++] = found[index]!;
  return found.subarray(0, count);
}

function lookedUp(values: Int32Array | Float64Array, codes: Uint8Array | Uint16Array): Float64Array {
  const numbers = new Float64Array(codes.length);
  for (let at = 0; at < codes.length; at++) numbers[at] = values[codes[at]!]!;
  return numbers;
}

function inMilliseconds(micros: Float64Array): Float64Array {
  const all = new Float64Array(micros.length);
  for (let at = 0; at < micros.length; at++) all[at] = Math.floor(micros[at]! / 1_000);
  return all;
}
