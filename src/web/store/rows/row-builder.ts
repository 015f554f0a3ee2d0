import { Decimal } from '../../../decoding/index.ts';
import { type ColumnData, emptyLevels, type Levels, type Value } from '../columns/levels.ts';
import {
  hasRoom,
  isVector,
  LIMITS,
  listDepth,
  type Path,
  type Shape,
  shapeAt,
  type ValueKind,
} from '../columns/shape.ts';

/** The largest double that 64 bits hold. */
const INT64_MAX = 2 ** 63 - 1_024;

/** A whole number that was written with a fraction or an exponent. SQL takes it for a double. */
export class WholeDouble {
  readonly value: number;

  constructor(value: number) {
    this.value = value;
  }
}

/** Values with their slots: the number of the row, or of the item among all items of a field's lists. */
interface Cells {
  readonly slots: number[];
  readonly values: Value[];
}

/** Levels with the slot of each entry, or -1 where a list is missing or empty. */
interface Slots extends Levels {
  readonly slots: Int32Array;
}

class Field implements Shape<Cells> {
  columns: Partial<Record<ValueKind, Cells>> = {};
  fields: [string, Field][] = [];
  item?: Field;
  gap?: 'all' | 'names';
  isAltered?: true;
  hasDots?: true;
  readonly byName = new Map<string, Field>();
  /** The lengths of the field's lists. */
  readonly lists = cells();
  itemCount = 0;
}

function cells(): Cells {
  return { slots: [], values: [] };
}

/** Splits values into columns. A field costs nothing in the rows that lack it. */
export class RowBuilder {
  readonly shape = new Field();
  rowCount = 0;
  /** See Description. The builder takes several times as much memory. */
  bytes = 0;
  #fieldCount = 0;
  readonly #slots = new Map<Field, Slots>();

  /** Sets a top-level field of the current row, which `rowCount++` ends. */
  set(name: string, value: unknown): void {
    if (value === null || value === undefined) return;
    this.#add(this.shape.byName.get(name) ?? this.#newField(this.shape, name), value, this.rowCount, 1);
  }

  /** As `set`, for a number that stays in the column `integer` even beyond 2^53, because readers expect it there. */
  setInteger(name: string, value: number): void {
    const field = this.shape.byName.get(name) ?? this.#newField(this.shape, name);
    this.#addCell(field, 'integer', Math.min(value, INT64_MAX), this.rowCount);
  }

  dataOf(path: Path, kind: ValueKind): ColumnData {
    const own = shapeAt<Cells>(this.shape, path)!.columns[kind]!;
    const { repetitions, definitions: outer, slots } = this.#slotsAround(path);
    const definitions = outer.slice();
    const defined = 2 * listDepth(path) + 1;
    for (let [at, next] = [0, 0]; next < own.slots.length; at++) {
      if (slots[at] !== own.slots[next]) continue;
      definitions[at] = defined;
      next++;
    }
    return { repetitions, definitions, values: own.values };
  }

  #add(field: Field, value: NonNullable<unknown>, slot: number, depth: number): void {
    if (field.gap === 'all') return;
    if (typeof value === 'string') this.#addText(field, 'string', value, slot);
    else if (typeof value === 'number')
      this.#addCell(field, Number.isSafeInteger(value) && !Object.is(value, -0) ? 'integer' : 'double', value, slot);
    else if (typeof value === 'boolean') this.#addCell(field, 'boolean', value ? 1 : 0, slot);
    else if (typeof value === 'bigint' || value instanceof Decimal) this.#addText(field, 'digits', String(value), slot);
    else if (value instanceof WholeDouble) this.#addCell(field, 'double', value.value, slot);
    else if (value instanceof Uint8Array)
      this.#addText(field, 'bytes', Buffer.from(value.buffer, value.byteOffset, value.length).toString('base64'), slot);
    else if (depth > LIMITS.depth || value instanceof Date || (Array.isArray(value) && isVector(value)))
      leaveOut(field);
    else if (Array.isArray(value)) this.#addList(field, value, slot, depth);
    else this.#addObject(field, value as Record<string, unknown>, slot, depth);
  }

  #addCell(field: Field, kind: ValueKind, value: Value, slot: number): void {
    field.columns[kind] ??= cells();
    const column = field.columns[kind];
    column.slots.push(slot);
    column.values.push(value);
    this.bytes += 4;
  }

  #addText(field: Field, kind: ValueKind, text: string, slot: number): void {
    if (text.length > LIMITS.textLength) {
      leaveOut(field);
      return;
    }
    if (!text.isWellFormed()) field.isAltered = true;
    this.#addCell(field, kind, text, slot);
    this.bytes += text.length;
  }

  #addList(field: Field, items: readonly unknown[], slot: number, depth: number): void {
    if (field.item === undefined) {
      field.item = new Field();
      field.item.columns.object = cells();
      this.#fieldCount++;
    }
    field.lists.slots.push(slot);
    field.lists.values.push(items.length);
    this.bytes += 4 + items.length;
    for (const item of items) {
      if (item !== null && item !== undefined) this.#add(field.item, item, field.itemCount, depth + 1);
      field.itemCount++;
    }
  }

  #addObject(field: Field, object: Readonly<Record<string, unknown>>, slot: number, depth: number): void {
    this.#addCell(field, 'object', 1, slot);
    for (const name in object) {
      const value = object[name];
      if (value === null || value === undefined) continue;
      let own = field.byName.get(name);
      if (own === undefined) {
        if (name.includes('.')) field.hasDots = true;
        if (name.length > LIMITS.nameLength || !hasRoom(depth, field.fields.length, this.#fieldCount)) {
          field.gap = 'names';
          continue;
        }
        own = this.#newField(field, name);
      }
      this.#add(own, value, slot, depth + 1);
    }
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
        ? { ...emptyLevels(this.rowCount), slots: new Int32Array(this.rowCount).map((_, row) => row) }
        : itemSlots(this.#slotsAround(listPath), field, listDepth(listPath) + 1));
    this.#slots.set(field, found);
    return found;
  }
}

function leaveOut(field: Field): void {
  field.gap = 'all';
  field.columns = field.columns.object === undefined ? {} : { object: field.columns.object };
  field.fields = [];
  delete field.item;
}

/** Replaces each entry that has a list by the list's items. */
function itemSlots(outer: Slots, { lists, itemCount }: Field, depth: number): Slots {
  const size = outer.slots.length + itemCount;
  const [repetitions, definitions, slots] = [new Uint8Array(size), new Uint8Array(size), new Int32Array(size).fill(-1)];
  let [count, list, item] = [0, 0, 0];
  for (let at = 0; at < outer.slots.length; at++) {
    const length = outer.slots[at] === lists.slots[list] ? (lists.values[list++] as number) : -1;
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
