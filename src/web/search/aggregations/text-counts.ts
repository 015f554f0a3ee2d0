import { maxOf } from '../../../base/index.ts';
import { grown, Texts, TextTable } from '../../store/index.ts';
import type { FieldTexts } from '../table/field-texts.ts';
import type { Rows } from '../table/rows.ts';
import { countCodes } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import type { Vector } from '../table/vector.ts';

/** Strings get numbers that outlast the search if they are this many, and this share of a table's and of the known ones. */
const [MANY_TEXTS, MANY_SHARE] = [2_048, 1 / 16];

/** What is left of `TextCounts` when it is sent to another thread. There may be more texts than counts, or fewer. */
export interface CountedTexts {
  readonly texts: { readonly bytes: Uint8Array; readonly length: number };
  readonly counts: Float64Array;
}

/** The number of records that have each text, without an object or a string for any. */
export class TextCounts implements CountedTexts {
  texts: Texts;
  counts = new Float64Array(64);
  #table = new TextTable();
  #shared: FieldTexts | undefined;

  constructor() {
    this.texts = this.#table.texts;
  }

  /** For a vector of strings that is in no list. `field` names it within the topic. Returns the memory that it has taken. */
  addRows(table: Table, field: string, vector: Vector, rows: Rows): number {
    const name = `${table.source.topic} ${field}`;
    const { positions } = vector.valuesIn(rows);
    const { codes } = vector.column;
    const texts = vector.column.values as Texts;
    const weights = codes && countCodes(positions, codes, texts.length);
    const used = weights === undefined ? positions : nonZero(weights);
    const known = this.#shared ?? table.texts.textsOf(name);
    const isShared =
      used.length >= MANY_TEXTS &&
      rows.length >= MANY_SHARE * table.rowCount &&
      (known === this.#shared || used.length >= MANY_SHARE * known.table.texts.length);
    const before = (isShared ? known.table : this.#table).bytes + this.counts.byteLength;
    if (isShared) {
      if (known !== this.#shared) this.#share(known);
      const numbers = known.numbersIn(vector, used, (bytes) => table.reserve(bytes));
      table.texts.keepTexts(name, known);
      if (this.texts.length > this.counts.length) this.counts = grown(this.counts, this.texts.length);
      addCounts(this.counts, numbers, used, weights);
    } else for (const at of used) this.#add(texts, at, weights?.[at] ?? 1);
    return this.#table.bytes + this.counts.byteLength - before;
  }

  /** Returns the memory that it has taken. */
  addAll(other: CountedTexts): number {
    const before = this.#table.bytes + this.counts.byteLength;
    eachText(other, (texts, at, count) => this.#add(texts, at, count));
    return this.#table.bytes + this.counts.byteLength - before;
  }

  addString(text: string, count: number): void {
    this.#count(this.#table.numberOfString(text), count);
  }

  /** Visits each text that has records here or in the others, with their number. Afterwards this object is spent. */
  visitWith(others: readonly CountedTexts[], visit: (texts: Texts, at: number, count: number) => void): void {
    // The largest list is only read, since adding to a large table takes much longer.
    const most = maxOf(others.map(({ texts }) => texts.length));
    const largest = others.find(({ texts }) => texts.length === most);
    for (const each of others) if (each !== largest) this.addAll(each);
    if (largest !== undefined)
      eachText(largest, (texts, at, count) => {
        const own =
          this.texts.length === 0 ? -1 : this.#table.numberOf(texts.view, texts.startOf(at), texts.endOf(at), false);
        visit(texts, at, own < 0 ? count : count + this.counts[own]!);
        if (own >= 0) this.counts[own] = 0;
      });
    eachText(this, visit);
  }

  #share(shared: FieldTexts): void {
    const before = { texts: this.texts, counts: this.counts };
    [this.#shared, this.#table, this.texts] = [shared, shared.table, shared.table.texts];
    this.counts = new Float64Array(this.texts.length + 64);
    eachText(before, (texts, at, count) => this.#add(texts, at, count));
  }

  #add(texts: Texts, at: number, count: number): void {
    this.#count(this.#table.numberOf(texts.view, texts.startOf(at), texts.endOf(at)), count);
  }

  #count(number: number, count: number): void {
    if (number >= this.counts.length) this.counts = grown(this.counts, number + 1);
    this.counts[number]! += count;
  }
}

function eachText(
  { texts: { bytes, length }, counts }: CountedTexts,
  visit: (texts: Texts, at: number, count: number) => void,
): void {
  const texts = new Texts(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), length);
  for (let at = 0; at < length && at < counts.length; at++) if (counts[at]! > 0) visit(texts, at, counts[at]!);
}

function nonZero(counts: Int32Array): Int32Array {
  const found = new Int32Array(counts.length);
  let length = 0;
  for (let at = 0; at < counts.length; at++) if (counts[at]! > 0) found[length++] = at;
  return found.subarray(0, length);
}

function addCounts(counts: Float64Array, numbers: Int32Array, used: Int32Array, weights: Int32Array | undefined): void {
  for (let index = 0; index < used.length; index++) {
    const at = used[index]!;
    counts[numbers[at]! - 1]! += weights === undefined ? 1 : weights[at]!;
  }
}
