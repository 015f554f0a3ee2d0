import type { Shape, ValueKind } from '../columns/shape.ts';
import { grown, Texts } from '../columns/texts.ts';

/** Values of one kind with their slots: the number of the row, or of the item among all items of a field's lists. */
export class Cells {
  count = 0;
  slots = new Int32Array(8);
  #numbers = new Float64Array(8);
  #texts: Texts | undefined;

  get values(): Texts | Float64Array {
    return this.#texts ?? this.#numbers.subarray(0, this.count);
  }

  addNumber(slot: number, value: number): void {
    if (this.count === this.#numbers.length) this.#numbers = grown(this.#numbers);
    this.#numbers[this.count] = value;
    this.#addSlot(slot);
  }

  /** The caller adds one text to the result. */
  addText(slot: number): Texts {
    this.#addSlot(slot);
    this.#texts ??= new Texts();
    return this.#texts;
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
