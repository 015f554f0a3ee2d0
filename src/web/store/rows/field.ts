import { isTooMany, withoutCodes } from '../columns/dictionary.ts';
import type { ColumnData } from '../columns/levels.ts';
import type { Shape, ValueKind } from '../columns/shape.ts';
import { TextTable } from '../columns/text-table.ts';
import { grown, type Texts } from '../columns/texts.ts';

/** The size of a dictionary's code, and of the length before a text. */
const [CODE_BYTES, LENGTH_BYTES] = [2, 4];

/** Values of one kind with their slots: the number of the row, or of the item among all items of a field's lists. */
export class Cells {
  count = 0;
  slots = new Int32Array(8);
  #numbers = new Float64Array(8);
  /** The size of all texts, each by itself. */
  textBytes = 0;
  /** Texts are kept once each, with their codes, until too many differ. */
  #dictionary: TextTable | undefined;
  #codes = new Uint16Array(8);
  #texts: Texts | undefined;

  get data(): Pick<ColumnData, 'values' | 'codes'> {
    if (this.#dictionary === undefined) return { values: this.#texts ?? this.#numbers.subarray(0, this.count) };
    const coded = { values: this.#dictionary.texts, codes: this.#codes.subarray(0, this.count) };
    return 2 * coded.values.length <= this.count ? coded : { values: withoutCodes(coded) };
  }

  addNumber(slot: number, value: number): void {
    if (this.count === this.#numbers.length) this.#numbers = grown(this.#numbers);
    this.#numbers[this.count] = value;
    this.#addSlot(slot);
  }

  /** The code of the last text; -1 without a dictionary. */
  get lastCode(): number {
    return this.#dictionary === undefined ? -1 : this.#codes[this.count - 1]!;
  }

  /** Returns by how many bytes the column has grown. `given`: -1, or the `lastCode` that this text had before. */
  addText(slot: number, source: DataView, from: number, to: number, given: number): number {
    const [at, bytes] = [this.count, LENGTH_BYTES + to - from];
    this.#addSlot(slot);
    this.textBytes += bytes;
    if (this.#texts !== undefined) {
      this.#texts.add(source, from, to);
      return bytes;
    }
    this.#dictionary ??= new TextTable();
    const { texts } = this.#dictionary;
    const known = texts.length;
    // Many fields of a log never change, and a comparison costs half of a look-up.
    let code = given < 0 && known === 1 && this.#dictionary.isAt(0, source, from, to) ? 0 : given;
    if (code < 0) code = this.#dictionary.numberOf(source, from, to);
    if (isTooMany(code, at)) {
      this.#texts = withoutCodes({ values: texts, codes: this.#codes.subarray(0, at) }) as Texts;
      this.#texts.add(source, from, to);
      this.#dictionary = undefined;
      return Math.max(0, this.textBytes - texts.encoded.length - CODE_BYTES * at) + bytes;
    }
    if (at === this.#codes.length) this.#codes = grown(this.#codes);
    this.#codes[at] = code;
    return code < known ? CODE_BYTES : CODE_BYTES + bytes;
  }

  #addSlot(slot: number): void {
    if (this.count === this.slots.length) this.slots = grown(this.slots);
    this.slots[this.count++] = slot;
  }
}

/** A field while its rows are collected. */
export class Field implements Shape<Cells> {
  readonly columns: Partial<Record<ValueKind, Cells>> = {};
  readonly fields: [string, Field][] = [];
  item?: Field;
  gap?: 'all' | 'names';
  isAltered?: true;
  hasDots?: true;
  hasDottedNulls?: true;
  readonly byName = new Map<string, Field>();
  /** The lengths of the field's lists. */
  readonly lists = new Cells();
  itemCount = 0;
  /** Most fields have one kind, and a look-up by a varying name is slow. */
  #lastKind: ValueKind | undefined;
  #last = this.lists;

  cellsOf(kind: ValueKind): Cells {
    if (kind !== this.#lastKind) {
      this.#last = this.columns[kind] ??= new Cells();
      this.#lastKind = kind;
    }
    return this.#last;
  }
}
