import { isObject } from '../../../decoding/index.ts';
import { listItems, structChild, type Vector } from '../../duckdb/index.ts';
import { isOtherName, OTHER_NAMES } from '../columns/data-names.ts';
import { FIELDS_MAX, sourceName } from '../columns/evolution.ts';
import { isVoid } from '../columns/shape.ts';
import type { Field, ListType, MapType, Type } from '../format/schema.ts';
import { type Builder, mismatch, type RowContext, scalarBuilder } from './scalar-builders.ts';
import { type FieldBuilder, VariantBuilder } from './variant-builder.ts';
import { Slots } from './vectors.ts';

/** How DuckDB stores a list: the index of its first item and their number, with 64 bits each. */
const LIST_BYTES = 16;

type Fields = Readonly<Record<string, unknown>>;

export function builderOf(id: number, type: Type, place: string, context: RowContext): Builder {
  if (typeof type !== 'string')
    return type.type === 'struct'
      ? new StructBuilder(type.fields, place, context)
      : new ListBuilder(type, place, context);
  const builder = scalarBuilder(type, place, context);
  context.scalars.set(id, builder);
  return builder;
}

/** The builders of some fields, which get one value each from an object. */
export class FieldBuilders {
  readonly builders: readonly Builder[];
  readonly #bySource = new Map<string, FieldBuilder>();
  readonly #others: FieldBuilder | undefined;
  readonly #prefix: string;
  readonly #context: RowContext;

  constructor(fields: readonly Field[], prefix: string, context: RowContext) {
    this.builders = fields.map(({ id, name, type }) => builderOf(id, type, prefix + name, context));
    const columns = fields.map((field, at) => ({ field, builder: this.builders[at]! }));
    for (const [source, some] of Map.groupBy(columns, ({ field }) => sourceName(field)))
      this.#bySource.set(source, some.length === 1 ? some[0]!.builder : new VariantBuilder(some, context));
    this.#others = this.#bySource.get(OTHER_NAMES);
    this.#bySource.delete(OTHER_NAMES);
    this.#prefix = prefix;
    this.#context = context;
  }

  /** `length`: the number of values that each builder has afterwards. `defaults`: for the fields that `object` lacks. */
  put(object: Fields | undefined, length: number, defaults?: Fields): void {
    let others: [string, unknown][] | undefined;
    for (const name in object) {
      const builder = this.#bySource.get(name);
      if (builder !== undefined) builder.put(object[name] ?? null);
      else if (this.#isOther(name)) {
        others ??= [];
        others.push([name, object[name]]);
      } else if (!isVoid(object[name]))
        this.#context.misfit ??= `${this.#prefix}${name.slice(0, 100)} has no column: a table has at most ${FIELDS_MAX}`;
    }
    if (others !== undefined) this.#others!.put(Object.fromEntries(others));
    for (const name in defaults) {
      const builder = this.#bySource.get(name);
      if (builder !== undefined && builder.length < length) builder.put(defaults[name] ?? null);
    }
    for (const builder of this.builders) if (builder.length < length) builder.put(null);
  }

  /** Fills a field before the call of `put` with `object`, unless that has the field too. */
  putOne(name: string, value: unknown, object: Fields | undefined): void {
    if (object === undefined || !(name in object)) this.#bySource.get(name)?.put(value);
  }

  lacks(object: Fields): boolean {
    for (const name in object) if (this.#lacks(name, object[name] ?? null)) return true;
    return false;
  }

  lacking(object: Fields): Fields {
    const entries = Object.entries(object).filter(([name, value]) => this.#lacks(name, value ?? null));
    return Object.fromEntries(
      entries.map(([name, value]) => [name, this.#bySource.get(name)?.lacking(value) ?? value]),
    );
  }

  #lacks(name: string, value: unknown): boolean {
    const builder = this.#bySource.get(name);
    if (builder !== undefined) return !builder.fits(value) || builder.lacks(value);
    if (!this.#isOther(name)) return !isVoid(value);
    return !this.#others!.fits({ value }) || this.#others!.lacks({ value });
  }

  #isOther(name: string): boolean {
    return this.#others !== undefined && isOtherName(name, this.#prefix !== '');
  }
}

class StructBuilder implements Builder {
  readonly #fields: FieldBuilders;
  readonly #place: string;
  readonly #context: RowContext;
  readonly #slots: Slots;

  constructor(fields: readonly Field[], place: string, context: RowContext) {
    this.#fields = new FieldBuilders(fields, `${place}.`, context);
    this.#place = place;
    this.#context = context;
    this.#slots = new Slots(0, context);
  }

  get length(): number {
    return this.#slots.length;
  }

  put(value: unknown): void {
    const object = isObject(value) ? value : undefined;
    if (object === undefined && value !== null) this.#context.misfit ??= mismatch(this.#place, 'struct', value);
    this.#slots.add(object !== undefined);
    this.#fields.put(object, this.length);
  }

  fits(value: unknown): boolean {
    return value === null || isObject(value);
  }

  lacks(value: unknown): boolean {
    return isObject(value) && this.#fields.lacks(value);
  }

  lacking(value: unknown): unknown {
    return isObject(value) ? this.#fields.lacking(value) : value;
  }

  moveTo(vector: Vector): void {
    this.#slots.moveTo(vector);
    for (const [index, builder] of this.#fields.builders.entries()) builder.moveTo(structChild(vector, index));
  }
}

/** Also builds maps, which DuckDB stores as lists of structs with a key and a value. */
class ListBuilder implements Builder {
  readonly #keys: Builder | undefined;
  readonly #items: Builder;
  readonly #place: string;
  readonly #context: RowContext;
  readonly #slots: Slots;

  constructor(type: ListType | MapType, place: string, context: RowContext) {
    if (type.type === 'list') this.#items = builderOf(type['element-id'], type.element, `${place}[]`, context);
    else {
      this.#keys = builderOf(type['key-id'], type.key, `a key of ${place}`, context);
      this.#items = builderOf(type['value-id'], type.value, `${place}[]`, context);
    }
    this.#place = place;
    this.#context = context;
    this.#slots = new Slots(LIST_BYTES, context);
  }

  get length(): number {
    return this.#slots.length;
  }

  put(value: unknown): void {
    const items = this.#itemsOf(value);
    if (items === undefined && value !== null)
      this.#context.misfit ??= mismatch(this.#place, this.#keys === undefined ? 'list' : 'map', value);
    const first = this.#items.length;
    const keys = items !== undefined && this.#keys !== undefined ? Object.keys(value as object) : undefined;
    for (let index = 0; items !== undefined && index < items.length; index++) {
      if (this.#context.bytes > this.#context.bytesMax) {
        this.#context.misfit ??= `${this.#place} is too large for one row`;
        break;
      }
      // Two malformed keys could become equal.
      if (keys?.[index]?.isWellFormed() === false) this.#context.misfit ??= mismatch(this.#place, 'map', keys[index]);
      else {
        this.#keys?.put(keys![index]);
        this.#items.put(items[index] ?? null);
      }
    }
    const at = this.#slots.add(items !== undefined);
    this.#slots.view.setUint32(at, first, true);
    this.#slots.view.setUint32(at + 8, this.#items.length - first, true);
  }

  fits(value: unknown): boolean {
    return value === null || this.#itemsOf(value)?.every((item) => this.#items.fits(item ?? null)) === true;
  }

  lacks(value: unknown): boolean {
    return this.#itemsOf(value)?.some((item) => this.#items.lacks(item)) === true;
  }

  lacking(value: unknown): unknown {
    return this.#keys === undefined && Array.isArray(value) ? value.map((item) => this.#items.lacking(item)) : value;
  }

  moveTo(vector: Vector): void {
    this.#slots.moveTo(vector);
    const items = listItems(vector, this.#items.length);
    this.#keys?.moveTo(structChild(items, 0));
    this.#items.moveTo(this.#keys === undefined ? items : structChild(items, 1));
  }

  #itemsOf(value: unknown): readonly unknown[] | undefined {
    if (this.#keys === undefined) return Array.isArray(value) ? value : undefined;
    return isObject(value) ? Object.values(value) : undefined;
  }
}
