import { ColumnFile, type Description, eachShape, firstNumbers, VALUE_KINDS } from '../../store/index.ts';
import type { Leaf } from '../../values/index.ts';
import type { Document, FieldNames, Place, StoredLeaves } from '../document/document.ts';
import { type Field, namesOf, OWN_EVENT_TIME } from '../document/field.ts';
import type { Prefilter } from '../query/prefilter.ts';
import { firstFrom, intersection, NO_ROWS, type Rows, union } from './rows.ts';
import { type LeafTest, Vector } from './vector.ts';

const NO_HEADERS = Object.freeze({});
/** Looking into this many columns takes as long as decoding one value of a record. */
const SPARSE_RATIO = 10;

/** A table lacks values of a field, because they exceeded a limit of columns. */
export class GapError extends Error {}

export interface TableSource extends Pick<Place, 'topic' | 'partition'> {
  readonly path: string;
  readonly description: Description;
  /** The offsets whose words fit a prefilter; undefined if words do not narrow it down. */
  readonly findWords: (
    prefilter: Prefilter,
  ) => { readonly offsets: readonly number[]; readonly isExact: boolean } | undefined;
}

interface Gap {
  readonly name: string;
  /** The names nested in it that are complete. */
  readonly known: readonly string[];
}

/** A file of columns, as searches see it. Its methods throw GapError and DamagedStoreError. */
export class Table implements StoredLeaves, Disposable {
  readonly source: TableSource;
  /** By full field name. */
  readonly #vectors = new Map<string, Vector[]>();
  readonly #gaps: Gap[] = [];
  readonly #covered = new Map<FieldNames['covers'], readonly string[]>();
  #file: ColumnFile | undefined;

  constructor(source: TableSource) {
    this.source = source;
    for (const [path, { columns, fields = [], gap, isAltered, hasDots }] of eachShape(source.description.shape)) {
      const name = path.filter((each) => each !== null).join('.');
      const isKnown = gap === 'names' && hasDots !== true && isAltered !== true;
      if (gap !== undefined || isAltered) this.#gaps.push({ name, known: isKnown ? fields.map(([own]) => own) : [] });
      const vectorOf = (kind: Vector['kind'], times?: Vector): Vector | undefined => {
        const chunk = columns[kind];
        return chunk && new Vector(kind, chunk, () => this.#open().column(path, chunk), times);
      };
      const own = VALUE_KINDS.flatMap((kind) =>
        kind === 'object' ? [] : (vectorOf(kind, kind === 'string' ? vectorOf('micros') : undefined) ?? []),
      );
      if (own.length > 0) this.#vectors.set(name, [...(this.#vectors.get(name) ?? []), ...own]);
    }
  }

  [Symbol.dispose](): void {
    this.#file?.[Symbol.dispose]();
  }

  /** The rows of the offsets [from, to). */
  rowsIn(from: number, to: number): Rows {
    return firstNumbers(this.source.description.rowCount).subarray(this.#rowFrom(from), this.#rowFrom(to));
  }

  offsetOf(row: number): number {
    return this.#isDense ? this.source.description.first + row : this.#own('_offset').numbers[row]!;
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
    for (const row of this.#vectors.get('_undecoded')?.[0]?.select({ matches: () => true, isAlwaysTrue: true }, rows) ??
      [])
      yield [this.document(row), this.addLeaves('_undecoded', row, [])[0] as string];
  }

  lacks(field: Pick<Field, 'name' | 'covers'>): boolean {
    const own = field.name === '@timestamp' ? OWN_EVENT_TIME : field;
    return namesOf(own.name).some((full) => {
      const isIn = (name: string): boolean => `${full}.`.startsWith(`${name}.`);
      return this.#gaps.some(
        ({ name, known }) =>
          !name.startsWith('_') &&
          (full.includes('*') || own.covers(name) || (isIn(name) && !known.some((each) => isIn(`${name}.${each}`)))),
      );
    });
  }

  /** Whether rows have so few of a field's names that decoding a record is faster than to look into each column. */
  isSparse(field: Field): boolean {
    const vectors = (this.lacks(field) ? undefined : this.vectorsOf(field)) ?? [];
    const valuesInRow = vectors.reduce((sum, { count }) => sum + count, 0) / this.source.description.rowCount;
    return vectors.length > SPARSE_RATIO * (valuesInRow + 4);
  }

  names(field: FieldNames): readonly string[] {
    let names = this.#covered.get(field.covers);
    if (names !== undefined) return names;
    if (this.lacks(field)) throw new GapError(`the columns lack values of ${field.name}`);
    names = [...this.#vectors.keys()].filter((name) => !name.startsWith('_') && field.covers(name));
    this.#covered.set(field.covers, names);
    return names;
  }

  addLeaves(name: string, row: number, leaves: Leaf[]): Leaf[] {
    for (const vector of this.#vectors.get(name) ?? []) {
      const { starts } = vector.column;
      for (let at = starts[row]!; at < starts[row + 1]!; at++) leaves.push(vector.leaf(at));
    }
    return leaves;
  }

  /** All values of a field; undefined if they are computed for each record. */
  vectorsOf(field: Field): readonly Vector[] | undefined {
    if (field.isContent) return this.names(field).flatMap((name) => this.#vectors.get(name)!);
    if (field.place !== undefined) return field.place === 'topic' ? undefined : [this.#own(`_${field.place}`)];
    if (!field.isTime) return undefined;
    const [own, ...others] = this.names(OWN_EVENT_TIME).flatMap((name) => this.#vectors.get(name)!);
    if (own === undefined) return [this.#own('_timestamp')];
    return others.length === 0 ? own.inEachRow(this.source.description.rowCount) : undefined;
  }

  /** The rows in which a value of the field passes the test. The words of `prefilter` are a faster way to most of them. */
  select(field: Field, test: LeafTest, rows: Rows, prefilter?: Prefilter): Rows {
    if (rows.length === 0) return rows;
    const isQuick = !this.lacks(field) && this.vectorsOf(field)?.every((each) => each.isQuick(test)) === true;
    const found = isQuick || prefilter === undefined ? undefined : this.source.findWords(prefilter);
    const left = found === undefined ? rows : this.rowsAmong(rows, found.offsets);
    if (found?.isExact === true || left.length === 0) return left;
    const vectors = this.vectorsOf(field);
    if (vectors === undefined) return left.filter((row) => field.leaves(this.document(row)).some(test.matches));
    return vectors.reduce((all, vector) => union(all, vector.select(test, left)), NO_ROWS);
  }

  /** The rows that can match a prefilter, by their words. */
  candidates(prefilter: Prefilter, rows: Rows): Rows {
    const found = rows.length === 0 ? undefined : this.source.findWords(prefilter);
    return found === undefined ? rows : this.rowsAmong(rows, found.offsets);
  }

  /** Those of the rows that have one of these ascending offsets. */
  rowsAmong(rows: Rows, offsets: readonly number[]): Rows {
    return intersection(rows, this.#rowsAt(offsets));
  }

  /** The words of records that compaction has removed have no row. */
  #rowsAt(offsets: readonly number[]): Rows {
    const rows = new Int32Array(offsets.length);
    let count = 0;
    for (const offset of offsets) {
      const row = this.#rowFrom(offset);
      if (row < this.source.description.rowCount && this.offsetOf(row) === offset) rows[count++] = row;
    }
    return rows.subarray(0, count);
  }

  #rowFrom(offset: number): number {
    const { first, next, rowCount } = this.source.description;
    if (offset <= first || rowCount === 0) return 0;
    if (offset >= next) return rowCount;
    return this.#isDense ? offset - first : firstFrom(this.#own('_offset').numbers, offset);
  }

  get #isDense(): boolean {
    const { first, next, rowCount } = this.source.description;
    return rowCount === next - first;
  }

  #own(name: string): Vector {
    return this.#vectors.get(name)![0]!;
  }

  #open(): ColumnFile {
    this.#file ??= new ColumnFile(this.source.path);
    return this.#file;
  }
}
