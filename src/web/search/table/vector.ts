import { isoTimeText } from '../../../base/index.ts';
import { exactNumber } from '../../../decoding/index.ts';
import {
  type Chunk,
  type Column,
  eitherSet,
  type Frequencies,
  firstNumbers,
  type Kind,
  NO_TEXTS,
  newTextSet,
  type PartFile,
  type Path,
  type Placement,
  setWithout,
  sizeOfSet,
  Terms,
  type TextSet,
  textSetOf,
  textsInSet,
  type Zones,
} from '../../store/index.ts';
import type { Leaf } from '../../values/index.ts';
import { type Prefilter, UNKNOWN, type WordsPrefilter } from '../query/prefilter.ts';
import { type Interval, intervalsOf, isAlways } from './narrowing.ts';
import { NumberColumn } from './number-column.ts';
import { between, type Numbers } from './numbers.ts';
import {
  countCodes,
  firstFrom,
  intersection,
  isRun,
  NO_ROWS,
  type Rows,
  scratch,
  sortedByGroup,
  union,
  unionOf,
  without,
} from './rows.ts';
import { type MatchedTerms, TermMatcher } from './term-matches.ts';

/** A condition on the values of a field. Only `matches` decides; the rest saves calling it for most values. */
export interface LeafTest {
  readonly matches: (leaf: Leaf) => boolean;
  /** Numbers between the two ends match, and those outside do not. */
  readonly numbers?: Interval | undefined;
  /** The same for dates, in milliseconds. */
  readonly times?: Interval | undefined;
  /** Cheaper than `matches`, for the texts that the terms of the prefilter leave in doubt. */
  readonly decidesDoubt?: (leaf: Leaf) => boolean;
  readonly isAlwaysTrue?: boolean;
}

/** Up to this many intervals are each looked for in a pass of their own. */
const PASSES_MAX = 4;
const UNTESTED = 2;
/** A dictionary up to this size is read as fast as the codes. */
const SMALL_DICTIONARY = 4_096;

/** What a vector needs of its table. */
export interface VectorOwner {
  readonly rowCount: number;
  file(): PartFile;
  /** Counts memory that stays with the table. */
  reserve(bytes: number): void;
  /** Counts values that are looked at one by one, or as much other work. May throw to end the work. */
  tick(count?: number): void;
  remember<Result>(query: object, subject: object, compute: () => Result, bytesOf: (result: Result) => number): Result;
}

/** The values of one kind that a field has in a table. Its column and its terms are read when they are first needed. */
export class Vector {
  readonly kind: Kind;
  readonly path: Path;
  /** The same values as milliseconds, if they are strings that are all dates. */
  readonly times: Vector | undefined;
  readonly #owner: VectorOwner;
  readonly #chunk: Chunk;
  #column: Column | undefined;
  readonly #nanos: Vector | undefined;
  #placement: Placement | undefined;
  #matcher: TermMatcher | undefined;
  #numbers: NumberColumn | undefined;
  #byCode: ReturnType<typeof sortedByGroup> | undefined;
  /** The number of values with each code. */
  #codeCounts: Int32Array | undefined;
  #passes = 0;
  readonly #notes = new Map<string, Float64Array>();
  #known: Leaf[] | undefined;

  constructor(owner: VectorOwner, path: Path, kind: Kind, chunk: Chunk, times?: Vector, nanos?: Vector) {
    this.kind = kind;
    this.times = times;
    this.#nanos = nanos;
    this.#owner = owner;
    this.path = path;
    this.#chunk = chunk;
  }

  get column(): Column {
    if (this.#column === undefined) {
      this.#column = this.#owner.file().column(this.path, this.#chunk);
      const isTexts = this.#chunk.type === 'BYTE_ARRAY';
      this.#owner.reserve(this.#chunk.uncompressedLength + (isTexts ? 4 * this.distinctCount : 0) + this.#startsBytes);
    }
    return this.#column;
  }

  /** Reads no texts. Not for a vector that has neither a dictionary nor more or fewer values than rows. */
  get #places(): Placement {
    const section = this.#chunk.placement;
    if (section === undefined || (this.#placement === undefined && this.#column !== undefined)) return this.column;
    if (this.#placement === undefined) {
      this.#placement = this.#owner.file().placement(this.path, this.#chunk);
      this.#owner.reserve(section.uncompressedLength + this.#startsBytes);
    }
    return this.#placement;
  }

  /** The memory of the rows of values and the values of rows, which are made on demand. */
  get #startsBytes(): number {
    return this.#isOneForEachRow ? 0 : 4 * (this.count + this.#owner.rowCount);
  }

  /** The size of its column, until that is read. */
  get unreadBytes(): number {
    return this.#column === undefined ? this.#chunk.uncompressedLength : 0;
  }

  /** See `Placement.codes`. */
  get codes(): Placement['codes'] {
    return this.#chunk.dictionary && this.#places.codes;
  }

  /** The length of `Column.values`. */
  get distinctCount(): number {
    return this.#chunk.dictionary?.[0] ?? this.count;
  }

  get hasDictionary(): boolean {
    return this.#chunk.dictionary !== undefined;
  }

  get hasTerms(): boolean {
    return this.#chunk.terms !== undefined;
  }

  get terms(): Terms | undefined {
    return this.hasTerms ? this.#termMatcher.terms : undefined;
  }

  get #termMatcher(): TermMatcher {
    const owner = this.#owner;
    this.#matcher ??= new TermMatcher(
      new Terms(this.#chunk, {
        read(section) {
          owner.tick(section.length >> 8);
          return owner.file().bytesOf(section);
        },
        reserve: (bytes) => owner.reserve(bytes),
        tick: (count) => owner.tick(count),
      }),
      (prefilter, compute, bytesOf) => owner.remember(prefilter, this, compute, bytesOf),
    );
    return this.#matcher;
  }

  /** Only if it `hasTerms`. */
  frequenciesOf(phrase: WordsPrefilter): Frequencies {
    return this.#termMatcher.frequenciesOf(phrase);
  }

  /** The terms of a pattern or a lone prefix. Only if it `hasTerms`. */
  termsMatching(prefilter: Prefilter): MatchedTerms {
    return this.#termMatcher.termsMatching(prefilter);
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
    return this.kind === 'string' && !this.path.includes(null);
  }

  get hasDates(): boolean {
    return this.times !== undefined || this.#chunk.terms?.hasDates === true;
  }

  /** The smallest and the largest number, if they are known. */
  get bounds(): Interval | undefined {
    const { min, max } = this.#chunk;
    if (min === undefined || max === undefined) return undefined;
    return this.kind === 'micros' ? [Math.floor(min / 1_000), Math.floor(max / 1_000)] : [min, max];
  }

  /** All values, if it `hasNumbers`. */
  get numbers(): Numbers {
    return this.#numberColumn.all();
  }

  /** As `numbers`, but only the values at these ascending positions are valid. */
  numbersAt(positions: Int32Array): Numbers {
    return this.#numberColumn.at(positions);
  }

  /** Only if it has `bounds`. */
  get zones(): Zones {
    return this.#numberColumn.zones;
  }

  get #numberColumn(): NumberColumn {
    const { zones } = this.#chunk;
    this.#numbers ??= new NumberColumn({
      count: this.count,
      isMicros: this.kind === 'micros',
      column: () => this.column,
      storedZones: zones && (() => this.#owner.file().zones(zones)),
      reserve: (bytes) => this.#owner.reserve(bytes),
    });
    return this.#numbers;
  }

  /** The time at a position with all its digits, if it has `times`. Reads no texts. */
  timeAt(position: number): { readonly ms: number; readonly nanos: number } {
    const micros = this.times!.#numberColumn.exactAt(position);
    const ms = Math.floor(micros / 1_000);
    const nanos = this.#nanos === undefined ? 0 : this.#nanos.#numberColumn.exactAt(position);
    return { ms, nanos: 1_000 * (micros - 1_000 * ms) + nanos };
  }

  /** This vector as all values of a field, if each row has exactly one. */
  inEachRow(): readonly Vector[] | undefined {
    return this.#isOneForEachRow ? [this] : undefined;
  }

  get #isOneForEachRow(): boolean {
    return this.count === this.#owner.rowCount && !this.path.includes(null);
  }

  /** The value at a position that `valuesIn` gives. */
  leaf(at: number): Leaf {
    this.#owner.tick();
    if (this.kind === 'micros' || this.#chunk.hasDeltas) return this.#numberColumn.valueAt(at);
    const { codes, values } = this.column;
    if (codes === undefined) return this.#leafOf(at);
    const code = codes[at]!;
    if (this.hasNumbers) return this.#leafOf(code);
    this.#known ??= new Array<Leaf>(values.length);
    this.#known[code] ??= this.#leafOf(code);
    return this.#known[code];
  }

  addLeaves(row: number, leaves: Leaf[]): Leaf[] {
    if (this.#isOneForEachRow) leaves.push(this.leaf(row));
    else for (let { starts } = this.#places, at = starts[row]!; at < starts[row + 1]!; at++) leaves.push(this.leaf(at));
    return leaves;
  }

  #leafOf(position: number): Leaf {
    const value = this.column.valueAt(position);
    if (this.kind === 'boolean') return value === 1;
    if (this.kind === 'digits') return exactNumber(value as string);
    return this.kind === 'bytes' ? Buffer.from(value as string, 'base64') : value;
  }

  /** The positions of all values of these rows, and the row of each. The caller must not change them. */
  valuesIn(rows: Rows): { readonly positions: Int32Array; readonly owners: Int32Array } {
    if (this.#isOneForEachRow) return { positions: rows, owners: rows };
    const { starts } = this.#places;
    if (!isRun(rows)) return spread(rows, starts);
    const [from, to] = [starts[rows[0]!]!, starts[rows[0]! + rows.length]!];
    return { positions: firstNumbers(to).subarray(from), owners: this.#places.owners.subarray(from, to) };
  }

  /** The rows that have a matching value. `prefilter` is that of the test. */
  select(test: LeafTest, rows: Rows, prefilter: Prefilter = UNKNOWN): Rows {
    if (rows.length === 0 || this.count === 0) return NO_ROWS;
    const { times, kind } = this;
    if (test.isAlwaysTrue === true && prefilter === UNKNOWN) {
      const { owners } = this.valuesIn(rows);
      return this.path.includes(null) ? distinct(owners.slice()) : owners;
    }
    if (times !== undefined && test.times !== undefined) {
      const inside = times.#within(test.times, () => false, rows);
      // In the first and the last millisecond, the finer digits of the text decide.
      const atEnds = test.times.map((ms) => times.#within([ms, ms], () => true, rows)).reduce(union);
      return union(
        inside,
        this.#filter(atEnds, (at) => test.matches(isoTimeText(this.timeAt(at)))),
      );
    }
    if (this.hasNumbers && test.numbers !== undefined && this.bounds !== undefined)
      return this.#within(test.numbers, test.matches, rows);
    if (kind !== 'string')
      return this.#testEach(
        test,
        this.#among(intervalsOf(prefilter, kind === 'boolean' ? 'booleans' : 'numbers'), rows),
      );
    if (this.hasTerms && prefilter !== UNKNOWN) return this.#selectTexts(test, rows, prefilter);
    // Dates have no terms.
    return this.#testEach(
      test,
      times === undefined || this.hasTerms ? rows : times.#among(intervalsOf(prefilter, 'times'), rows),
    );
  }

  /** The rows that match by their terms, and those that the terms leave in doubt. Only if it `hasTerms`. */
  selectByTerms(prefilter: Prefilter, rows: Rows): { readonly sure: Rows; readonly doubtful: Rows } {
    const { possible, sure } = this.#termMatcher.matches(prefilter);
    return { sure: this.rowsWith(sure, rows), doubtful: this.rowsWith(setWithout(possible, sure), rows) };
  }

  /** As `selectByTerms`, with only the number of the sure rows. */
  countByTerms(prefilter: Prefilter, rows: Rows): { readonly sure: number; readonly doubtful: Rows } {
    const { possible, sure } = this.#termMatcher.matches(prefilter);
    return { sure: this.#countWith(sure, rows), doubtful: this.rowsWith(setWithout(possible, sure), rows) };
  }

  #countWith(texts: TextSet, rows: Rows): number {
    if (texts === NO_TEXTS) return 0;
    if (rows.length < this.#owner.rowCount)
      return this.hasDictionary && this.#isOneForEachRow
        ? countWith(texts, this.codes!, rows)
        : this.rowsWith(texts, rows).length;
    if (this.#chunk.dictionary === undefined) return sizeOfSet(texts);
    if (this.#codeCounts === undefined) {
      this.#codeCounts = countCodes(firstNumbers(this.count), this.codes!, this.distinctCount);
      this.#owner.reserve(this.#codeCounts.byteLength);
    }
    return sumOfSet(texts, this.#codeCounts);
  }

  /** Those of the rows that have one of the texts. */
  rowsWith(texts: TextSet, rows: Rows): Rows {
    const size = sizeOfSet(texts);
    if (size === 0 || rows.length === 0) return NO_ROWS;
    this.#owner.tick(rows.length >> 10);
    if (size === this.distinctCount && this.#isOneForEachRow) return rows;
    const { codes } = this;
    if (codes === undefined && size < rows.length) {
      const positions = textsInSet(texts, size);
      return intersection(
        rows,
        this.#isOneForEachRow ? positions : distinct(lookedUpRows(this.#places.owners, positions)),
      );
    }
    const inverted =
      codes !== undefined && this.#isSortedByCode(rows) ? this.#invertedRows(texts, size, rows) : undefined;
    if (inverted !== undefined) return inverted;
    if (codes !== undefined && this.#isOneForEachRow && isRun(rows))
      return runWith(texts, codes, rows[0]!, rows.length);
    const { positions, owners } = this.valuesIn(rows);
    return distinct(ownersWith(texts, codes, positions, owners), rows, owners);
  }

  /** The texts of the values at some positions. */
  textsAt(positions: Int32Array): Int32Array {
    const { codes } = this;
    return codes === undefined ? positions : lookedUpRows(codes, positions);
  }

  /** The text of each row, or `distinctCount` if it has none. Only if it `hasPlainTexts`. */
  textOfEach(rows: Rows): Int32Array {
    if (this.#isOneForEachRow) return this.textsAt(rows);
    const { starts, codes } = this.#places;
    const texts = new Int32Array(rows.length).fill(this.distinctCount);
    for (let index = 0; index < rows.length; index++) {
      const at = starts[rows[index]!]!;
      if (at < starts[rows[index]! + 1]!) texts[index] = codes === undefined ? at : codes[at]!;
    }
    return texts;
  }

  /** The row of each value, in the order of their texts. With a dictionary, `ends` has the end of each text's rows. */
  get rowsByText(): { readonly sorted: Int32Array; readonly ends?: Int32Array } {
    if (this.#byCode !== undefined) return this.#byCode;
    const owners = this.#isOneForEachRow ? firstNumbers(this.count) : this.#places.owners;
    const { codes } = this;
    if (codes === undefined) return { sorted: owners };
    this.#byCode = sortedByGroup(owners, codes, this.distinctCount);
    this.#owner.reserve(this.#byCode.sorted.byteLength + this.#byCode.ends.byteLength);
    return this.#byCode;
  }

  /** A number for each of `Column.values` that later searches can use again. It is 0 until the caller has set it. */
  notes(name: string): Float64Array {
    if (!this.#notes.has(name)) {
      this.#notes.set(name, new Float64Array(this.distinctCount));
      this.#owner.reserve(8 * this.distinctCount);
    }
    return this.#notes.get(name)!;
  }

  #selectTexts(test: LeafTest, rows: Rows, prefilter: Prefilter): Rows {
    const { possible, sure } = this.#termMatcher.matches(prefilter);
    const doubts = setWithout(possible, sure);
    if (doubts === NO_TEXTS || test.isAlwaysTrue === true) return this.rowsWith(possible, rows);
    const matches = test.decidesDoubt ?? test.matches;
    if (this.#chunk.dictionary !== undefined && this.distinctCount <= Math.min(SMALL_DICTIONARY, rows.length)) {
      const confirmed = textsInSet(doubts).filter((code) => {
        this.#owner.tick();
        return matches(this.#leafOf(code));
      });
      return this.rowsWith(eitherSet(sure, textSetOf(confirmed, this.distinctCount)), rows);
    }
    const found = this.rowsWith(sure, rows);
    const doubtful = this.rowsWith(doubts, rows);
    return union(found, this.#testEach({ matches }, this.hasPlainTexts ? doubtful : without(doubtful, found)));
  }

  /** Takes the rows of some texts from `rowsByText`. Undefined if a pass over the codes of `rows` costs less. */
  #invertedRows(texts: TextSet, size: number, rows: Rows): Rows | undefined {
    const { sorted, ends } = this.#byCode!;
    if (size === 1 && this.hasPlainTexts) {
      const text = textsInSet(texts, size)[0]!;
      return intersection(rows, sorted.subarray(ends[text - 1] ?? 0, ends[text]));
    }
    // A pass has to find the values of each row first, unless that has one. Only a run is intersected without a pass.
    const countMax = this.#isOneForEachRow ? rows.length / (isRun(rows) ? 3 : 8) : 2 * rows.length;
    if (size > countMax) return undefined;
    const marked = newTextSet(this.#owner.rowCount);
    return markInverted(texts, sorted, ends, marked, countMax) ? intersection(rows, textsInSet(marked)) : undefined;
  }

  /** Sorting the rows by their codes costs about three passes over the column, so it waits until these were made. */
  #isSortedByCode(rows: Rows): boolean {
    this.#passes += rows.length / this.#owner.rowCount;
    return this.#passes > 2 && this.rowsByText.ends !== undefined;
  }

  #testEach(test: LeafTest, rows: Rows): Rows {
    if (rows.length === 0) return rows;
    const size = this.#chunk.dictionary?.[0];
    if (size !== undefined) return this.#withVerdicts(test, new Uint8Array(size).fill(UNTESTED), rows);
    return this.#filter(rows, (at) => test.matches(this.leaf(at)));
  }

  /** The rows with a value whose position passes the test. */
  #filter(rows: Rows, isMatch: (at: number) => boolean): Rows {
    if (rows.length === 0) return rows;
    const { positions, owners } = this.valuesIn(rows);
    return distinct(
      owners.filter((_, index) => isMatch(positions[index]!)),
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
    const isIn = (value: number): boolean => (intervals[firstFrom(ends, value)]?.[0] ?? Number.NaN) <= value;
    const { numbers } = this;
    return this.#filter(rows, (at) => isIn(numbers[at]!));
  }

  #within([min, max]: Interval, matches: (value: number) => boolean, rows: Rows): Rows {
    const [least, most] = this.bounds!;
    if (most < min || least > max) return NO_ROWS;
    if (least > min && most < max && this.#isOneForEachRow) return rows;
    /** The end itself if it matches; otherwise NaN, which equals nothing. */
    const included = (end: number): number => (end >= least && end <= most && matches(end) ? end : Number.NaN);
    const { positions, owners } = this.valuesIn(rows);
    const limits = [min, max, included(min), included(max)] as const;
    return distinct(
      between(positions, owners, (some) => this.numbersAt(some), this.zones, limits),
      rows,
      owners,
    );
  }
}

// Each loop is a function of its own, which the compiler optimizes for just that loop. Conditions are added instead of
// branched on, because the processor cannot predict them.

function sumOfSet(texts: TextSet, counts: Int32Array): number {
  let sum = 0;
  for (let at = 0; at < texts.length; at++)
    for (let bits = texts[at]!; bits !== 0; bits &= bits - 1) sum += counts[32 * at + 31 - Math.clz32(bits & -bits)]!;
  return sum;
}

/** Marks the rows of the texts. Returns false as soon as they are more than `countMax`. */
function markInverted(texts: TextSet, sorted: Int32Array, ends: Int32Array, rows: TextSet, countMax: number): boolean {
  let count = 0;
  for (let cell = 0; cell < texts.length; cell++)
    for (let bits = texts[cell]!; bits !== 0; bits &= bits - 1) {
      const text = 32 * cell + 31 - Math.clz32(bits & -bits);
      const start = text === 0 ? 0 : ends[text - 1]!;
      const end = ends[text]!;
      count += end - start;
      if (count > countMax) return false;
      for (let at = start; at < end; at++) {
        const row = sorted[at]!;
        rows[row >> 5]! |= 1 << row;
      }
    }
  return true;
}

function runWith(texts: TextSet, codes: Uint8Array | Uint16Array, first: number, length: number): Rows {
  const found = scratch(length);
  let count = 0;
  for (let row = first, end = first + length; row < end; row++) {
    const code = codes[row]!;
    found[count] = row;
    count += (texts[code >> 5]! >>> code) & 1;
  }
  return found.slice(0, count);
}

function countWith(texts: TextSet, codes: Uint8Array | Uint16Array, rows: Rows): number {
  let count = 0;
  for (let at = 0; at < rows.length; at++) {
    const code = codes[rows[at]!]!;
    count += (texts[code >> 5]! >>> code) & 1;
  }
  return count;
}

function ownersWith(texts: TextSet, codes: Placement['codes'], positions: Int32Array, owners: Int32Array): Int32Array {
  const found = scratch(positions.length);
  let count = 0;
  for (let index = 0; index < positions.length; index++) {
    const text = codes === undefined ? positions[index]! : codes[positions[index]!]!;
    found[count] = owners[index]!;
    count += (texts[text >> 5]! >>> text) & 1;
  }
  return found.slice(0, count);
}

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

function lookedUpRows(owners: Int32Array | Uint16Array | Uint8Array, positions: Int32Array): Int32Array {
  const rows = new Int32Array(positions.length);
  for (let at = 0; at < rows.length; at++) rows[at] = owners[positions[at]!]!;
  return rows;
}
