import { Decimal } from '../../../decoding/index.ts';
import { firstNumbers } from '../columns/column.ts';
import { type ColumnData, emptyLevels, type Levels } from '../columns/levels.ts';
import {
  HAS_VECTOR,
  hasRoom,
  isVector,
  LIMITS,
  listDepth,
  type Path,
  REST,
  shapeAt,
  type ValueKind,
} from '../columns/shape.ts';
import { Texts } from '../columns/texts.ts';
import { type Cells, Field } from './field.ts';

/** The largest double that 64 bits hold. */
const INT64_MAX = 2 ** 63 - 1_024;
export const NO_BYTES = new Uint8Array(0);

/** A whole number that was written with a fraction or an exponent. SQL takes it for a double. */
export class WholeDouble {
  readonly value: number;

  constructor(value: number) {
    this.value = value;
  }
}

/** Levels with the slot of each entry, or -1 where a list is missing or empty. */
interface Slots extends Levels {
  readonly slots: Int32Array;
}

/** Splits values into columns. A field costs nothing in the rows that lack it. */
export class RowBuilder {
  readonly shape = new Field();
  rowCount = 0;
  /** The size of the values as they are kept. */
  keptBytes = 0;
  #widestBytes = 0;
  /** Some field has the gap `all`. It keeps its earlier values until a merge moves them to REST. */
  hasLeftOut = false;
  #fieldCount = 0;
  readonly #slots = new Map<Field, Slots>();
  /** The values of the current row that have no columns. */
  readonly #rest: unknown[] = [];
  #hasVector = false;
  /** The last string, as bytes. */
  readonly #encoded = new Texts();

  /** See Description. A merge, and a column that gives up its dictionary, need the room for all texts of one column. */
  get bytes(): number {
    return Math.max(this.keptBytes, this.#widestBytes);
  }

  /** Sets a top-level field of the current row. */
  set(name: string, value: unknown): void {
    if (value !== null && value !== undefined) this.add(this.#topField(name), value, this.rowCount, 1);
  }

  /** As `set`, for a number that stays in the column `integer` even beyond 2^53, because readers expect it there. */
  setInteger(name: string, value: number): void {
    this.#addNumber(this.#topField(name), 'integer', Math.min(value, INT64_MAX), this.rowCount);
  }

  /** Adds the leaves of a value to REST. */
  addToRest(value: unknown): void {
    if (value === null || value === undefined) return;
    if (value instanceof Uint8Array) this.#rest.push(NO_BYTES);
    else if (typeof value !== 'object' || value instanceof Decimal || value instanceof WholeDouble)
      this.#rest.push(value);
    else if (Array.isArray(value) && isVector(value)) this.#hasVector = true;
    else for (const each of Object.values(value)) this.addToRest(each);
  }

  endRow(): void {
    if (this.#rest.length > 0) this.#addList(this.#topField(REST), this.#rest.splice(0), this.rowCount, 1);
    if (this.#hasVector) this.set(HAS_VECTOR, true);
    this.#hasVector = false;
    this.rowCount++;
  }

  dataOf(path: Path, kind: ValueKind): ColumnData {
    const own = shapeAt<Cells>(this.shape, path)!.columns[kind]!;
    const { repetitions, definitions: outer, slots } = this.#slotsAround(path);
    const definitions = outer.slice();
    const defined = 2 * listDepth(path) + 1;
    if (own.count === definitions.length) definitions.fill(defined);
    else
      for (let at = 0, next = 0; next < own.count; at++) {
        if (slots[at] !== own.slots[next]) continue;
        definitions[at] = defined;
        next++;
      }
    return { repetitions, definitions, ...own.data };
  }

  /** `slot`: see `Cells`. */
  add(field: Field, value: NonNullable<unknown>, slot: number, depth: number): void {
    if (field.gap === 'all') this.addToRest(value);
    else if (typeof value === 'string') this.#addText(field, 'string', value, slot);
    else if (typeof value === 'number')
      this.#addNumber(field, Number.isSafeInteger(value) && !Object.is(value, -0) ? 'integer' : 'double', value, slot);
    else if (typeof value === 'boolean') this.#addNumber(field, 'boolean', value ? 1 : 0, slot);
    else if (typeof value === 'bigint' || value instanceof Decimal) this.#addText(field, 'digits', String(value), slot);
    else if (value instanceof WholeDouble) this.#addNumber(field, 'double', value.value, slot);
    else if (value instanceof Uint8Array && value.length <= LIMITS.byteLength)
      this.#addText(field, 'bytes', Buffer.from(value.buffer, value.byteOffset, value.length).toString('base64'), slot);
    else if (
      depth > LIMITS.depth ||
      value instanceof Uint8Array ||
      value instanceof Date ||
      (Array.isArray(value) && isVector(value))
    ) {
      field.gap = 'all';
      this.hasLeftOut = true;
      this.addToRest(value);
    } else if (Array.isArray(value)) this.#addList(field, value, slot, depth);
    else this.#addObject(field, value as Record<string, unknown>, slot, depth);
  }

  #addNumber(field: Field, kind: ValueKind, value: number, slot: number): void {
    field.cellsOf(kind).addNumber(slot, value);
    this.keptBytes += 4;
  }

  #addText(field: Field, kind: ValueKind, text: string, slot: number): void {
    if (!text.isWellFormed()) field.isAltered = true;
    const encoded = this.#encoded;
    encoded.length = 0;
    encoded.addString(text);
    this.addBytes(field.cellsOf(kind), slot, encoded.view, encoded.startOf(0), encoded.endOf(0));
  }

  /** Adds a text that is in UTF-8. For `code`, see `Cells.addText`. */
  addBytes(cells: Cells, slot: number, source: DataView, from: number, to: number, code = -1): void {
    this.keptBytes += cells.addText(slot, source, from, to, code);
    if (cells.textBytes > this.#widestBytes) this.#widestBytes = cells.textBytes;
  }

  #addList(field: Field, items: readonly unknown[], slot: number, depth: number): void {
    if (field.item === undefined) {
      field.item = new Field();
      field.item.cellsOf('object');
      this.#fieldCount++;
    }
    field.lists.addNumber(slot, items.length);
    this.keptBytes += 4 + items.length;
    for (const item of items) {
      if (item !== null && item !== undefined) this.add(field.item, item, field.itemCount, depth + 1);
      field.itemCount++;
    }
  }

  #addObject(field: Field, object: Readonly<Record<string, unknown>>, slot: number, depth: number): void {
    this.#addNumber(field, 'object', 1, slot);
    for (const name in object) {
      const value = object[name];
      if (value === null && name.includes('.')) field.hasDottedNulls = true;
      if (value === null || value === undefined) continue;
      let own = field.byName.get(name);
      if (own === undefined) {
        if (name.includes('.')) field.hasDots = true;
        if (name.length > LIMITS.nameLength || !hasRoom(depth, field.fields.length, this.#fieldCount)) {
          field.gap = 'names';
          this.addToRest(value);
          continue;
        }
        own = this.#newField(field, name);
      }
      this.add(own, value, slot, depth + 1);
    }
  }

  #topField(name: string): Field {
    return this.shape.byName.get(name) ?? this.#newField(this.shape, name);
  }

  #newField(parent: Field, name: string): Field {
    const field = new Field();
    parent.byName.set(name, field);
    parent.fields.push([name, field]);
    this.#fieldCount++;
    return field;
  }

  /** The slots of the innermost list around a field, or those of the rows. */
  #slotsAround(path: Path): Slots {
    const listPath = path.slice(0, Math.max(0, path.lastIndexOf(null)));
    const field = shapeAt<Cells>(this.shape, listPath) as Field;
    const found =
      this.#slots.get(field) ??
      (field === this.shape
        ? { ...emptyLevels(this.rowCount), slots: firstNumbers(this.rowCount) }
        : itemSlots(this.#slotsAround(listPath), field, listDepth(listPath) + 1));
    this.#slots.set(field, found);
    return found;
  }
}

/** Replaces each entry that has a list by the list's items. */
function itemSlots(outer: Slots, { lists, itemCount }: Field, depth: number): Slots {
  const size = outer.slots.length + itemCount;
  const [repetitions, definitions, slots] = [new Uint8Array(size), new Uint8Array(size), new Int32Array(size).fill(-1)];
  const lengths = lists.data.values as Float64Array;
  let [count, list, item] = [0, 0, 0];
  for (let at = 0; at < outer.slots.length; at++) {
    const length = list < lists.count && outer.slots[at] === lists.slots[list] ? lengths[list++]! : -1;
    for (let index = 0; index < Math.max(1, length); index++, count++) {
      repetitions[count] = index === 0 ? outer.repetitions[at]! : depth;
      definitions[count] = length < 0 ? outer.definitions[at]! : length === 0 ? 2 * depth - 1 : 2 * depth;
      if (length > 0) slots[count] = item++;
    }
  }
  return {
    repetitions: repetitions.subarray(0, count),
    definitions: definitions.subarray(0, count),
    slots: slots.subarray(0, count),
  };
}
