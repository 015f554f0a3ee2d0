import { TextTable } from '../columns/text-table.ts';
import type { Cells } from './field.ts';
import type { RowBuilder } from './row-builder.ts';

/** Limit for the JSON of all objects. Their values take about three times as much. */
const BYTES_MAX = 2 * 2 ** 20;

/** A number, or a text with its code and its place in the object's JSON. */
export interface RepeatedValue {
  readonly cells: Cells;
  readonly number: number;
  /** -1 for a number. */
  readonly from: number;
  readonly to: number;
}

/** Objects of single values that records repeat, such as the attributes of a pod. They are added without being parsed again. */
export class RepeatedObjects {
  readonly #rows: RowBuilder;
  readonly #table = new TextTable();
  readonly #known: { readonly field: object; readonly values: readonly RepeatedValue[] }[] = [];
  #bytes = 0;

  constructor(rows: RowBuilder) {
    this.#rows = rows;
  }

  /** The number of the object with this JSON in this field, or -1. */
  find(field: object, source: DataView, from: number, to: number): number {
    const number = this.#table.numberOf(source, from, to, false);
    return number >= 0 && this.#known[number]!.field === field ? number : -1;
  }

  learn(field: object, source: DataView, from: number, to: number, values: readonly RepeatedValue[]): void {
    if (this.#bytes > BYTES_MAX || this.#table.numberOf(source, from, to) < this.#known.length) return;
    this.#bytes += to - from;
    this.#known.push({ field, values });
  }

  add(number: number, slot: number): void {
    const [rows, { texts }, { values }] = [this.#rows, this.#table, this.#known[number]!];
    const start = texts.startOf(number);
    for (let at = 0; at < values.length; at++) {
      const { cells, number: own, from, to } = values[at]!;
      if (from >= 0) rows.addBytes(cells, slot, texts.view, start + from, start + to, own);
      else {
        cells.addNumber(slot, own);
        rows.keptBytes += 4;
      }
    }
  }
}
