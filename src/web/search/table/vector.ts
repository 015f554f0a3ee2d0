import { exactNumber } from '../../../decoding/index.ts';
import {
  type Chunk,
  type Column,
  type Found,
  firstNumbers,
  type Kind,
  lookedUp,
  MANY,
  type PartFile,
  type Path,
  Texts,
  Words,
} from '../../store/index.ts';
import { DATE_MARK, type Leaf } from '../../values/index.ts';
import { type Prefilter, UNKNOWN } from '../query/prefilter.ts';
import { KeptWords } from './kept-words.ts';
import { type Interval, intervalsOf, isAlways, textsOf } from './narrowing.ts';
import { between, type Numbers, zonesOf } from './numbers.ts';
import {
  firstFrom,
  intersection,
  NO_ROWS,
  type Rows,
  scratch,
  sortedByGroup,
  union,
  unionOf,
  without,
} from './rows.ts';

/** A condition on the values of a field. Only `matches` decides; the rest saves calling it for most values. */
export interface LeafTest {
  readonly matches: (leaf: Leaf) => boolean;
  /** Numbers between the two ends match, and those outside do not. */
  readonly numbers?: Interval | undefined;
  /** The same for dates, in milliseconds. */
  readonly times?: Interval | undefined;
  readonly isAlwaysTrue?: boolean;
}

/** Up to this many intervals or codes are each looked for in a pass of their own. */
const PASSES_MAX = 4;
const UNTESTED = 2;

/** What a vector needs of its table. */
export interface VectorOwner {
  readonly rowCount: number;
  file(): PartFile;
  /** Counts memory that stays with the table. */
  reserve(bytes: number): void;
  /** Counts values that are looked at one by one, or as much other work. May throw to end the work. */
  tick(count?: number): void;
}

/** The values of one kind that a field has in a table. Its column and its words are read when they are first needed. */
export class Vector {
  readonly kind: Kind;
  /** The same values as milliseconds, if they are strings that are all dates. */
  readonly times: Vector | undefined;
  readonly #owner: VectorOwner;
  readonly #path: Path;
  readonly #chunk: Chunk;
  #column: Column | undefined;
  #words: KeptWords | undefined;
  #numbers: Numbers | undefined;
  #zones: Float64Array | undefined;
  #byCode: ReturnType<typeof sortedByGroup> | undefined;
  #passes = 0;
  readonly #notes = new Map<string, Float64Array>();
  #known: Leaf[] | undefined;

  constructor(owner: VectorOwner, path: Path, kind: Kind, chunk: Chunk, times?: Vector) {
    this.kind = kind;
    this.times = times;
    this.#owner = owner;
    this.#path = path;
    this.#chunk = chunk;
  }

  get column(): Column {
    if (this.#column === undefined) {
      this.#column = this.#owner.file().column(this.#path, this.#chunk);
      // With the starts of its texts and rows, which are made on demand.
      const { values } = this.#chunk;
      const starts =
        (this.#column.values instanceof Texts ? this.#column.values.length : 0) +
        (this.#isOneForEachRow ? 0 : values + this.#owner.rowCount);
      this.#owner.reserve(this.#columnBytes + 4 * starts);
    }
    return this.#column;
  }

  get #columnBytes(): number {
    return this.#chunk.hasDeltas ? 8 * this.count : this.#chunk.uncompressedLength;
  }

  /** Frees the strings that were decoded. */
  forgetLeaves(): void {
    this.#known = undefined;
  }

  get count(): number {
    return this.#chunk.values;
  }

  get hasNumbers(): boolean {
    return this.kind === 'integer' || this.kind === 'double' || this.kind === 'micros';
  }

  /** Whether it has strings, and at most one in a row. */
  get hasPlainTexts(): boolean {
    return this.kind === 'string' && !this.#path.includes(null);
  }

  get hasDates(): boolean {
    return (
      this.times !== undefined ||
      (this.#chunk.words !== undefined && this.#readWords().find([DATE_MARK], false).texts.length > 0)
    );
  }

  /** The smallest and the largest number, if they are known. */
  get bounds(): Interval | undefined {
    const { min, max } = this.#chunk;
    if (min === undefined || max === undefined) return undefined;
    return this.kind === 'micros' ? [Math.floor(min / 1_000), Math.floor(max / 1_000)] : [min, max];
  }

  /** All values, if it `hasNumbers`. */
  get numbers(): Numbers {
    if (this.#numbers !== undefined) return this.#numbers;
    const { codes } = this.column;
    let values = this.column.values as Numbers;
    // Times are needed only in this form, and `leaf` never takes them from the column.
    if (this.kind === 'micros') values = toMilliseconds(values as Float64Array);
    this.#numbers =
      codes === undefined
        ? values
        : lookedUp<Numbers>(values, codes, values instanceof Int32Array ? Int32Array : Float64Array);
    if (this.kind === 'micros' && this.#isOneForEachRow) {
      this.#owner.reserve(-this.#columnBytes);
      this.#column = undefined;
    }
    if (this.#numbers !== this.#column?.values) this.#owner.reserve(this.#numbers.byteLength);
    return this.#numbers;
  }

  /** See `zonesOf`. Only if it has `bounds`. */
  get zones(): Float64Array {
    this.#zones ??= zonesOf(this.numbers);
    return this.#zones;
  }

  /** This vector as all values of a field, if each row has exactly one. */
  inEachRow(): readonly Vector[] | undefined {
    return this.#isOneForEachRow ? [this] : undefined;
  }

  get #isOneForEachRow(): boolean {
    return this.count === this.#owner.rowCount && !this.#path.includes(null);
  }

  /** The value at a position that `valuesIn` gives. */
  leaf(at: number): Leaf {
    this.#owner.tick();
    if (this.kind === 'micros') return this.numbers[at]!;
    const { codes, values } = this.column;
    if (codes === undefined) return this.#leafOf(at);
    const code = codes[at]!;
    if (this.hasNumbers) return this.#leafOf(code);
    this.#known ??= new Array<Leaf>(values.length);
    this.#known[code] ??= this.#leafOf(code);
    return this.#known[code];
  }

  addLeaves(row: number, leaves: Leaf[]): void {
    if (this.#isOneForEachRow) leaves.push(this.leaf(row));
    else for (let { starts } = this.column, at = starts[row]!; at < starts[row + 1]!; at++) leaves.push(this.leaf(at));
  }

  #leafOf(position: number): Leaf {
    const value = this.column.valueAt(position);
    if (this.kind === 'boolean') return value === 1;
    if (this.kind === 'digits') return exactNumber(value as string);
    return this.kind === 'bytes' ? Buffer.from(value as string, 'base64') : value;
  }

  /** The positions of all values of these rows, and the row of each. */
  valuesIn(rows: Rows): { readonly positions: Int32Array; readonly owners: Int32Array } {
    return this.#isOneForEachRow ? { positions: rows, owners: rows } : spread(rows, this.column.starts);
  }

  /** The rows that have a matching value. `prefilter` is that of the test. */
  select(test: LeafTest, rows: Rows, prefilter: Prefilter = UNKNOWN): Rows {
    if (rows.length === 0 || this.count === 0) return NO_ROWS;
    const { times, kind } = this;
    if (test.isAlwaysTrue === true && prefilter === UNKNOWN) return distinct(this.valuesIn(rows).owners, rows);
    if (times !== undefined && test.times !== undefined) {
      const inside = times.#within(test.times, () => false, rows);
      // In the first and the last millisecond, the finer digits of the text decide.
      const atEnds = test.times.map((ms) => times.#within([ms, ms], () => true, rows)).reduce(union);
      return union(inside, this.#testEach(test, atEnds));
    }
    if (this.hasNumbers && test.numbers !== undefined && this.bounds !== undefined)
      return this.#within(test.numbers, test.matches, rows);
    if (kind !== 'string')
      return this.#testEach(
        test,
        this.#among(intervalsOf(prefilter, kind === 'boolean' ? 'booleans' : 'numbers'), rows),
      );
    const found = textsOf(prefilter, this.#chunk.words && this.#readWords);
    if (found !== undefined) return this.#withTexts(test, found, rows);
    const areDates = times !== undefined && this.#chunk.words === undefined;
    return this.#testEach(test, areDates ? times.#among(intervalsOf(prefilter, 'times'), rows) : rows);
  }

  /**
   * Raises the limit of each row that has the word to the score at its entry in `Words.lengthsWith`. Unless the vector
   * `isAlone` in its field, the row can have the word more often.
   */
  raiseByWord(limits: Float64Array, rows: Rows, word: string, scores: Float64Array, isAlone: boolean): void {
    const lengths = this.#chunk.words && this.#readWords().words.lengthsWith(word);
    if (lengths === undefined) return;
    const { positions, owners } = this.valuesIn(rows);
    const codes = this.#chunk.dictionary && this.column.codes;
    const own = isAlone && this.hasPlainTexts ? scores : scores.map((_, at) => (at === 0 ? 0 : scores[MANY]!));
    for (let index = 0, at = 0; index < positions.length; index++) {
      while (rows[at] !== owners[index]) at++;
      const position = positions[index]!;
      limits[at] = Math.max(limits[at]!, own[lengths[codes === undefined ? position : codes[position]!]!]!);
    }
  }

  /** A number for each of `Column.values` that later searches can use again. It is 0 until the caller has set it. */
  notes(name: string): Float64Array {
    if (!this.#notes.has(name)) {
      this.#notes.set(name, new Float64Array(this.column.values.length));
      this.#owner.reserve(8 * this.column.values.length);
    }
    return this.#notes.get(name)!;
  }

  readonly #readWords = (): KeptWords => {
    if (this.#words === undefined) {
      const words = new Words(this.#chunk, (section) => {
        this.#owner.tick(section.length >> 6);
        return this.#owner.file().bytesOf(section);
      });
      this.#words = new KeptWords(words, 2 * this.count, (bytes) => this.#owner.reserve(bytes));
    }
    return this.#words;
  };

  #withTexts(test: LeafTest, { texts, sure }: Found, rows: Rows): Rows {
    if (texts.length === 0) return NO_ROWS;
    const unsure = sure === texts || test.isAlwaysTrue === true ? NO_ROWS : without(texts, sure);
    const size = this.#chunk.dictionary?.[0];
    if (size !== undefined && texts.length <= PASSES_MAX && this.#isSortedByCode(rows)) {
      const { sorted, ends } = this.#byCode!;
      const codes = texts.filter((code) => !unsure.includes(code) || test.matches(this.#leafOf(code)));
      const lists = Array.from(codes, (code) => sorted.subarray(ends[code - 1] ?? 0, ends[code]));
      return intersection(rows, unionOf(lists));
    }
    if (size !== undefined) {
      const verdicts = new Uint8Array(size);
      for (const code of texts) verdicts[code] = 1;
      for (const code of unsure) verdicts[code] = UNTESTED;
      return this.#withVerdicts(test, verdicts, rows);
    }
    const rowsOf = (positions: Int32Array): Rows =>
      intersection(rows, this.#isOneForEachRow ? positions : distinct(lookedUpRows(this.column.owners, positions)));
    return unsure.length === 0 ? rowsOf(texts) : union(rowsOf(sure), this.#testEach(test, rowsOf(unsure)));
  }

  /** Sorting the rows by their codes costs about three passes over the column, so it waits until these were made. */
  #isSortedByCode(rows: Rows): boolean {
    if (this.#path.includes(null)) return false;
    this.#passes += rows.length / this.#owner.rowCount;
    if (this.#byCode === undefined && this.#passes > 2) {
      const owners = this.#isOneForEachRow ? firstNumbers(this.count) : this.column.owners;
      this.#byCode = sortedByGroup(owners, this.column.codes!, this.column.values.length);
      this.#owner.reserve(this.#byCode.sorted.byteLength + this.#byCode.ends.byteLength);
    }
    return this.#byCode !== undefined;
  }

  #testEach(test: LeafTest, rows: Rows): Rows {
    if (rows.length === 0) return rows;
    const size = this.#chunk.dictionary?.[0];
    if (size !== undefined) return this.#withVerdicts(test, new Uint8Array(size).fill(UNTESTED), rows);
    const { positions, owners } = this.valuesIn(rows);
    return distinct(
      owners.filter((_, index) => test.matches(this.leaf(positions[index]!))),
      rows,
      owners,
    );
  }

  /** `verdicts`: by code, whether it matches. */
  #withVerdicts(test: LeafTest, verdicts: Uint8Array, rows: Rows): Rows {
    const { positions, owners } = this.valuesIn(rows);
    const isMatch = (at: number): boolean => test.matches(this.leaf(at));
    return distinct(withCodes(positions, owners, this.column.codes!, verdicts, isMatch), rows, owners);
  }

  /** The rows that may have a value in one of the intervals. */
  #among(all: readonly Interval[], rows: Rows): Rows {
    const { bounds } = this;
    if (all.length === 0) return NO_ROWS;
    if (bounds === undefined || isAlways(all)) return rows;
    const intervals = all.filter(([min, max]) => max >= bounds[0] && min <= bounds[1]);
    if (intervals.length <= PASSES_MAX) return unionOf(intervals.map((each) => this.#within(each, () => true, rows)));
    // The furthest end so far, which makes overlapping intervals as good as separate ones.
    const ends = Float64Array.from(intervals, ([, max]) => max);
    for (let at = 1; at < ends.length; at++) ends[at] = Math.max(ends[at]!, ends[at - 1]!);
    const { numbers } = this;
    const { positions, owners } = this.valuesIn(rows);
    const isIn = (value: number): boolean => (intervals[firstFrom(ends, value)]?.[0] ?? Number.NaN) <= value;
    return distinct(
      owners.filter((_, index) => isIn(numbers[positions[index]!]!)),
      rows,
      owners,
    );
  }

  #within([min, max]: Interval, matches: (value: number) => boolean, rows: Rows): Rows {
    const [least, most] = this.bounds!;
    if (most < min || least > max) return NO_ROWS;
    if (least > min && most < max && this.#isOneForEachRow) return rows;
    /** The end itself if it matches; otherwise NaN, which equals nothing. */
    const included = (end: number): number => (end >= least && end <= most && matches(end) ? end : Number.NaN);
    const { positions, owners } = this.valuesIn(rows);
    const limits = [min, max, included(min), included(max)] as const;
    return distinct(between(positions, owners, this.numbers, this.zones, limits), rows, owners);
  }
}

// Each loop is a function of its own, which the compiler optimizes for just that loop. Conditions are added instead of
// branched on, because the processor cannot predict them.

/** Tests equal values only once. */
function withCodes(
  positions: Int32Array,
  owners: Int32Array,
  codes: Uint8Array | Uint16Array,
  verdicts: Uint8Array,
  isMatch: (at: number) => boolean,
): Int32Array {
  const found = scratch(positions.length);
  let count = 0;
  for (let index = 0; index < positions.length; index++) {
    const code = codes[positions[index]!]!;
    if (verdicts[code] === UNTESTED) verdicts[code] = Number(isMatch(positions[index]!));
    found[count] = owners[index]!;
    count += verdicts[code]!;
  }
  return found.slice(0, count);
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
function distinct(found: Int32Array, rows?: Rows, owners = found): Rows {
  if (owners === rows) return found;
  let count = 0;
  for (let index = 0; index < found.length; index++)
    if (count === 0 || found[index] !== found[count - 1]) found[count++] = found[index]!;
  return found.subarray(0, count);
}

function lookedUpRows(owners: Int32Array, positions: Int32Array): Int32Array {
  const rows = new Int32Array(positions.length);
  for (let at = 0; at < rows.length; at++) rows[at] = owners[positions[at]!]!;
  return rows;
}

/** Converts the times in place. */
function toMilliseconds(micros: Float64Array): Float64Array {
  for (let at = 0; at < micros.length; at++) micros[at] = Math.floor(micros[at]! / 1_000);
  return micros;
}
