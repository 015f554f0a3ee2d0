import {
  type Description,
  eachShape,
  firstNumbers,
  HAS_VECTOR,
  PartFile,
  REST,
  VALUE_KINDS,
} from '../../store/index.ts';
import { type Leaf, NO_HEADERS } from '../../values/index.ts';
import type { Document, FieldNames, Place, StoredLeaves } from '../document/document.ts';
import { coverTest, type Field, namesOf, OWN_EVENT_TIME } from '../document/field.ts';
import { isExact, type Prefilter, UNKNOWN } from '../query/prefilter.ts';
import type { TextCache } from './field-texts.ts';
import { intervalsOf } from './narrowing.ts';
import { firstFrom, NO_ROWS, type Rows, scratch, union, unionOf } from './rows.ts';
import { type LeafTest, Vector, type VectorOwner } from './vector.ts';

const ANY_VALUE: LeafTest = { matches: () => true, isAlwaysTrue: true };
/** Estimated memory of a vector without its values. */
const VECTOR_BYTES = 1_000;
/** The number of values after which a search checks whether it should go on. */
const TICKS = 256;
const RESULT_BYTES_MAX = 16 * 2 ** 20;

/** A table lacks values of a field, because they exceeded a limit of columns. */
export class GapError extends Error {}

export interface TableSource extends Pick<Place, 'topic' | 'partition'> {
  readonly path: string;
  readonly description: Description;
}

interface Gap {
  readonly name: string;
  /** The names nested in it that are complete. */
  readonly known: readonly string[];
}

/** A part, as searches see it. Its methods may be called between `open` and `close`, and throw GapError and DamagedStoreError. */
export class Table implements StoredLeaves, VectorOwner {
  readonly source: TableSource;
  readonly rowCount: number;
  readonly texts: TextCache;
  /** Estimated memory. */
  sizeBytes = VECTOR_BYTES;
  /** By full field name. */
  readonly #vectors = new Map<string, Vector[]>();
  /** Undefined if each offset has a row. */
  readonly #offsets: Vector | undefined;
  readonly #gaps: Gap[] = [];
  readonly #covered = new Map<FieldNames['covers'], readonly string[]>();
  /** The fields that lack nothing. */
  readonly #whole = new Set<FieldNames['covers']>();
  /** Each bucket of an aggregation asks for the same ones. */
  readonly #ofField = new Map<Field, readonly Vector[] | undefined>();
  #results = new WeakMap<object, Map<object, unknown>>();
  #resultBytes = 0;
  #isAltered = false;
  #file: PartFile | undefined;
  #check = (): void => {};
  #ticks = 0;

  constructor(source: TableSource, texts: TextCache) {
    this.texts = texts;
    this.source = source;
    this.rowCount = source.description.rowCount;
    for (const [path, { columns, fields = [], gap, isAltered, hasDots }] of eachShape(source.description.shape)) {
      const name = path.filter((each) => each !== null).join('.');
      this.#isAltered ||= isAltered === true;
      const isKnown = gap === 'names' && hasDots !== true && isAltered !== true;
      if (gap !== undefined || isAltered) this.#gaps.push({ name, known: isKnown ? fields.map(([own]) => own) : [] });
      const vectorOf = (kind: Vector['kind'], times?: Vector, nanos?: Vector): Vector | undefined => {
        const chunk = columns[kind];
        return chunk && new Vector(this, path, kind, chunk, times, nanos);
      };
      const own = VALUE_KINDS.flatMap((kind) =>
        kind === 'object'
          ? []
          : ((kind === 'string' ? vectorOf(kind, vectorOf('micros'), vectorOf('nanos')) : vectorOf(kind)) ?? []),
      );
      this.sizeBytes += own.length * VECTOR_BYTES;
      if (own.length > 0) this.#vectors.set(name, [...(this.#vectors.get(name) ?? []), ...own]);
    }
    const { first, next } = source.description;
    this.#offsets = this.rowCount === next - first ? undefined : this.#vectors.get('_offset')?.[0];
  }

  /** `check` is called now and then, and may throw to end the work. */
  open(check: () => void): void {
    this.#check = check;
  }

  close(): void {
    this.#file?.[Symbol.dispose]();
    this.#file = undefined;
    this.#covered.clear();
    this.#whole.clear();
    this.#ofField.clear();
    if (this.#ticks > 0) for (const vectors of this.#vectors.values()) for (const each of vectors) each.forgetLeaves();
    this.#ticks = 0;
  }

  /**
   * Computes a result once for an object of a query and one of this table, as long as no other table is used. A query
   * can have thousands of clauses, so all results are forgotten when they take too much memory.
   */
  remember<Result>(query: object, subject: object, compute: () => Result, bytesOf: (result: Result) => number): Result {
    const known = this.#results.get(query)?.get(subject) as Result | undefined;
    if (known !== undefined) return known;
    const result = compute();
    if (this.#resultBytes > RESULT_BYTES_MAX) this.forgetResults();
    this.#resultBytes += bytesOf(result);
    this.#results.getOrInsertComputed(query, () => new Map()).set(subject, result);
    return result;
  }

  forgetResults(): void {
    this.#results = new WeakMap();
    this.#resultBytes = 0;
  }

  file(): PartFile {
    this.#file ??= new PartFile(this.source.path);
    return this.#file;
  }

  reserve(bytes: number): void {
    this.sizeBytes += bytes;
  }

  tick(count = 1): void {
    this.#ticks += count;
    if (this.#ticks % TICKS < count) this.#check();
  }

  /** The rows of the offsets [from, to). */
  rowsIn(from: number, to: number): Rows {
    return firstNumbers(this.rowCount).subarray(this.#rowFrom(from), this.#rowFrom(to));
  }

  offsetOf(row: number): number {
    return this.#offsets === undefined ? this.source.description.first + row : (this.#offsets.leaf(row) as number);
  }

  place(row: number): Place {
    const { topic, partition } = this.source;
    return { topic, partition, offset: this.offsetOf(row), timestamp: this.#own('_timestamp').leaf(row) as number };
  }

  /** A document whose fields come from this table. It is valid until the table is closed. */
  document(row: number): Document {
    const { topic, partition, offset, timestamp } = this.place(row);
    return {
      topic,
      partition,
      offset,
      timestamp,
      key: null,
      value: null,
      headers: NO_HEADERS,
      hasBytes: false,
      stored: this,
      row,
    };
  }

  /** Those of the rows whose value cannot be decoded, with the reasons. */
  *undecoded(rows: Rows): Generator<readonly [Document, string], void> {
    for (const row of this.#selectIn('_undecoded', ANY_VALUE, rows))
      yield [this.document(row), this.addLeaves('_undecoded', row, [])[0] as string];
  }

  lacks(field: Pick<Field, 'name' | 'covers' | 'converts'>): boolean {
    if (this.#gaps.length === 0) return false;
    const own = field.converts ?? (field.name === '@timestamp' ? OWN_EVENT_TIME : field);
    return namesOf(own.name).some((full) => {
      const isIn = (name: string): boolean => `${full}.`.startsWith(`${name}.`);
      return this.#gaps.some(
        ({ name, known }) =>
          !name.startsWith('_') &&
          (full.includes('*') || own.covers(name) || (isIn(name) && !known.some((each) => isIn(`${name}.${each}`)))),
      );
    });
  }

  names(field: FieldNames): readonly string[] {
    if (!this.#whole.has(field.covers) && this.lacks(field)) throw gapIn(field);
    this.#whole.add(field.covers);
    return this.#storedNames(field);
  }

  #storedNames({ name: own, covers, isSingle }: FieldNames): readonly string[] {
    if (isSingle === true) return this.#vectors.has(own) ? [own] : [];
    const names =
      this.#covered.get(covers) ?? [...this.#vectors.keys()].filter((name) => !name.startsWith('_') && covers(name));
    this.#covered.set(covers, names);
    return names;
  }

  /** Those of key, value and headers; undefined if some of their values have no columns. */
  contentVectors(): readonly Vector[] | undefined {
    if (this.#gaps.some(({ name }) => !name.startsWith('_'))) return undefined;
    return [...this.#vectors].flatMap(([name, vectors]) => (name.startsWith('_') ? [] : vectors));
  }

  vectorsNamed(name: string): readonly Vector[] {
    return this.#vectors.get(name) ?? [];
  }

  addLeaves(name: string, row: number, leaves: Leaf[]): Leaf[] {
    for (const vector of this.#vectors.get(name) ?? []) vector.addLeaves(row, leaves);
    return leaves;
  }

  /** All values of a field; undefined if they are computed for each record. */
  vectorsOf(field: Field): readonly Vector[] | undefined {
    return this.#ofField.getOrInsertComputed(field, this.#findVectors);
  }

  /** The column of a field that has no other values than one string with terms in some of the rows. */
  onlyTexts(field: Field): Vector | undefined {
    const [first, second] = this.lacks(field) ? [] : this.vectorsOf(field)!;
    return second === undefined && first?.hasPlainTexts && first.hasTerms ? first : undefined;
  }

  readonly #findVectors = (field: Field): readonly Vector[] | undefined => {
    if (field.isContent) return this.names(field).flatMap((name) => this.#vectors.get(name)!);
    if (field.place !== undefined) return field.place === 'topic' ? undefined : [this.#own(`_${field.place}`)];
    if (!field.isTime || field.converts !== undefined) return undefined;
    const [own, ...others] = this.names(OWN_EVENT_TIME).flatMap((name) => this.#vectors.get(name)!);
    if (own === undefined) return [this.#own('_timestamp')];
    return others.length === 0 ? own.inEachRow() : undefined;
  };

  /** The rows in which a value of the field passes the test. `prefilter` is that of the test. */
  select(field: Field, test: LeafTest, rows: Rows, prefilter: Prefilter = UNKNOWN): Rows {
    if (rows.length === 0) return rows;
    if (!field.isContent) {
      const vectors = this.vectorsOf(field);
      if (vectors === undefined) return rows.filter((row) => field.leaves(this.document(row)).some(test.matches));
      return unionOf(vectors.map((vector) => vector.select(test, rows)));
    }
    const found = unionOf(this.#storedNames(field).map((name) => this.#selectIn(name, test, rows, prefilter)));
    if (!this.lacks(field)) return found;
    // The values without columns have lost their names, so they decide only if any field will do, or if none matches.
    const nameless = this.#selectIn(REST, test, rows, prefilter);
    const isUnknown = (this.#isAltered && !isExact(prefilter)) || this.#withVectors(prefilter, rows).length > 0;
    if (isUnknown || (nameless.length > 0 && field.name !== '*')) throw gapIn(field);
    return union(found, nameless);
  }

  /** The rows that can match a query with this prefilter. */
  candidates(prefilter: Prefilter, rows: Rows): Rows {
    if (rows.length === 0 || prefilter.kind === 'none') return NO_ROWS;
    if (prefilter.kind === 'maybe') return this.candidates(prefilter.of, rows);
    if (prefilter.kind === 'and') return prefilter.of.reduce((left, each) => this.candidates(each, left), rows);
    if (prefilter.kind === 'or' || prefilter.kind === 'atLeast')
      return unionOf(prefilter.of.map((each) => this.candidates(each, rows)));
    if (prefilter.kind !== 'words' && prefilter.kind !== 'pattern') return rows;
    const field = { name: prefilter.field, covers: coverTest(prefilter.field) };
    const isLacking = this.lacks(field);
    const names = [...this.#storedNames(field), ...(isLacking ? [REST] : [])];
    const found = unionOf(names.map((name) => this.#selectIn(name, ANY_VALUE, rows, prefilter)));
    return isLacking ? union(found, this.#withVectors(prefilter, rows)) : found;
  }

  /** The rows whose key has one of these words: see `keyWord`. */
  withKeyWords(words: Prefilter, rows: Rows): Rows {
    return this.#selectIn('_key_word', ANY_VALUE, rows, words);
  }

  #selectIn(name: string, test: LeafTest, rows: Rows, prefilter?: Prefilter): Rows {
    this.tick();
    return unionOf(this.#vectors.get(name)?.map((vector) => vector.select(test, rows, prefilter)) ?? []);
  }

  /** The numbers of vectors are not stored, so any row with one may have a number that is asked for. */
  #withVectors(prefilter: Prefilter, rows: Rows): Rows {
    return intervalsOf(prefilter, 'numbers').length === 0 ? NO_ROWS : this.#selectIn(HAS_VECTOR, ANY_VALUE, rows);
  }

  /** Those of the rows that have one of these ascending offsets. */
  rowsAmong(rows: Rows, offsets: ArrayLike<number>): Rows {
    if (rows.length === 0 || offsets.length === 0) return NO_ROWS;
    const kept = scratch(rows.length);
    let at = firstFrom(offsets, this.offsetOf(rows[0]!));
    let count = 0;
    for (let index = 0; index < rows.length && at < offsets.length; index++) {
      const offset = this.offsetOf(rows[index]!);
      while (at < offsets.length && offsets[at]! < offset) at++;
      if (offsets[at] === offset) kept[count++] = rows[index]!;
    }
    return kept.slice(0, count);
  }

  #rowFrom(offset: number): number {
    const { first, next, rowCount } = this.source.description;
    if (offset <= first || rowCount === 0) return 0;
    if (offset >= next) return rowCount;
    return this.#offsets === undefined ? offset - first : firstFrom(this.#offsets.numbers, offset);
  }

  #own(name: string): Vector {
    return this.#vectors.get(name)![0]!;
  }
}

function gapIn({ name }: FieldNames): GapError {
  return new GapError(`the columns lack values of ${name}`);
}
