import { type Frequencies, firstNumbers, newTextSet, type TextSet, textsInSet } from '../../store/index.ts';
import { compareTexts, VALUE_MARK } from '../../values/index.ts';
import { NO_ROWS, type Rows, unionOf } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import type { Vector } from '../table/vector.ts';

type TermFrequencies = readonly (readonly [term: string, frequencies: Frequencies])[];

/** By the first vector of a name. */
const knownLengths = new WeakMap<Vector, Int32Array>();

let spare = new Float64Array(0);

/** The values that a table has under one full name, as scores see them: the words of its strings, and its booleans. */
export class NamedValues {
  readonly table: Table;
  readonly strings: readonly Vector[];
  readonly #booleans: readonly Vector[];

  constructor(table: Table, name: string) {
    const vectors = table.vectorsNamed(name);
    this.table = table;
    this.strings = vectors.filter(({ hasTerms }) => hasTerms);
    this.#booleans = vectors.filter(({ kind }) => kind === 'boolean');
  }

  /** Its column, if no row has more than one text. The score of a row is then that of its text. */
  get onlyTexts(): Vector | undefined {
    const [first] = this.strings;
    return this.strings.length + this.#booleans.length === 1 && first?.hasPlainTexts ? first : undefined;
  }

  /** By row: the number of its words. */
  rowLengths(): Int32Array {
    return knownLengths.getOrInsertComputed(this.strings[0] ?? this.#booleans[0]!, () => {
      const lengths = this.#lengthsOf(firstNumbers(this.table.rowCount));
      this.table.reserve(lengths.byteLength);
      return lengths;
    });
  }

  /** How many of the rows have words, and the number of these words. */
  sizeOf(rows: Rows): { readonly records: number; readonly length: number } {
    if (this.strings.length + this.#booleans.length === 0) return { records: 0, length: 0 };
    const { onlyTexts } = this;
    if (onlyTexts === undefined) return sizeAt(rows, undefined, this.rowLengths());
    return sizeAt(onlyTexts.valuesIn(rows).positions, onlyTexts.codes, onlyTexts.terms!.lengths);
  }

  #lengthsOf(rows: Rows): Int32Array {
    const sums = new Int32Array(this.table.rowCount);
    for (const vector of this.strings) {
      const { positions, owners } = vector.valuesIn(rows);
      addLengths(sums, owners, vector.textsAt(positions), vector.terms!.lengths);
    }
    for (const vector of this.#booleans) for (const row of vector.valuesIn(rows).owners) sums[row]!++;
    return sums;
  }

  /** Returns the rows that have `term`, as a word or as the value of a boolean. */
  rowsWith(term: string, rows: Rows): Rows {
    if (term.startsWith(VALUE_MARK))
      return unionOf(
        this.#booleans.map((each) => each.select({ matches: (leaf) => VALUE_MARK + leaf === term }, rows)),
      );
    return unionOf(
      this.strings.map((vector) => {
        const postings = vector.terms!.postingsOf(term);
        return postings === undefined ? NO_ROWS : vector.rowsWith(postings.textSet(), rows);
      }),
    );
  }

  /** Adds up the frequencies of each term in all values of a row. The result has rows in place of texts. */
  termsInRows(inVector: (vector: Vector) => TermFrequencies, truth: boolean | undefined): TermFrequencies {
    const { rowCount } = this.table;
    if (truth !== undefined)
      return [['', { texts: this.rowsWith(VALUE_MARK + truth, firstNumbers(rowCount)), counts: undefined }]];
    const all = this.strings.flatMap((vector) => inVector(vector).map(([term, found]) => ({ term, vector, found })));
    const byTerm = [
      ...Map.groupBy(
        all.filter(({ found }) => found.texts.length > 0),
        ({ term }) => term,
      ),
    ];
    return byTerm
      .sort(([a], [b]) => compareTexts(a, b))
      .map(([term, own]) => {
        const columns = own.map(({ vector, found }) => ({ ...vector.rowsByText, ...found }));
        if (spare.length < rowCount) spare = new Float64Array(rowCount);
        const touched = newTextSet(rowCount);
        for (const column of columns) addCounts(spare, touched, column);
        const rows = textsInSet(touched);
        return [term, { texts: rows, counts: takeSums(spare, rows) }];
      });
  }
}

function sizeAt(positions: Int32Array, codes: Vector['codes'], lengths: Uint8Array | Int32Array) {
  let records = 0;
  let length = 0;
  for (let at = 0; at < positions.length; at++) {
    const own = lengths[codes === undefined ? positions[at]! : codes[positions[at]!]!]!;
    records += Number(own > 0);
    length += own;
  }
  return { records, length };
}

/** Leaves 0 in their place. */
function takeSums(sums: Float64Array, rows: Rows): Float64Array {
  const taken = new Float64Array(rows.length);
  for (let at = 0; at < rows.length; at++) {
    taken[at] = sums[rows[at]!]!;
    sums[rows[at]!] = 0;
  }
  return taken;
}

function addLengths(sums: Int32Array, owners: Int32Array, texts: Int32Array, lengths: Uint8Array | Int32Array): void {
  for (let at = 0; at < owners.length; at++) sums[owners[at]!]! += lengths[texts[at]!]!;
}

function addCounts(
  sums: Float64Array,
  touched: TextSet,
  { sorted, ends, texts, counts }: Vector['rowsByText'] & Frequencies,
): void {
  for (let index = 0; index < texts.length; index++) {
    const text = texts[index]!;
    const count = counts === undefined ? 1 : counts[index]!;
    const end = ends === undefined ? text + 1 : ends[text]!;
    for (let at = ends === undefined || text === 0 ? text : ends[text - 1]!; at < end; at++) {
      const row = sorted[at]!;
      sums[row]! += count;
      touched[row >> 5]! |= 1 << row;
    }
  }
}
