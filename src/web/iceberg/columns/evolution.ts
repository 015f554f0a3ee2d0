import { PARTITION_PREFIX } from '../format/partition-spec.ts';
import { type Field, type Primitive, scaleOf, type Type } from '../format/schema.ts';
import type { Columns } from '../format/table-metadata.ts';
import { isMap, withOtherNames } from './data-names.ts';
import { RECORD_COLUMNS, valueFields } from './record-columns.ts';
import { isNumeric, isQuoted, itemOf, type Shape, type StructShape, unquoted } from './shape.ts';

/** Maximum number of field ids in a table, nested ones included. */
export const FIELDS_MAX = 1_000;
const NAME_LENGTH_MAX = 200;
/** Iceberg's metadata columns, and the name that DuckDB gives the id of a nested column. */
const RESERVED = [
  '_file',
  '_pos',
  '_deleted',
  '_spec_id',
  '_partition',
  '_row_id',
  '_last_updated_sequence_number',
  '__duckdb_field_id',
];
/** Begins the comment of a column that does not have the name of its field; the name follows as JSON. */
const RENAMED = 'field ';

/** The name that a column has in the values. */
export function sourceName({ name, doc }: Field): string {
  return doc === undefined ? name : (JSON.parse(doc.slice(RENAMED.length)) as string);
}

/** Adds columns for the fields of `shape` that have none of a suitable type. No column is changed or removed. */
export function evolved(columns: Columns, shape: StructShape): Columns {
  const evolution = new Evolution(columns.lastId);
  const fields = evolution.fields(valueFields(columns), shape, RECORD_COLUMNS.fields);
  if (evolution.lastId === columns.lastId) return columns;
  return { fields: [...RECORD_COLUMNS.fields, ...fields], lastId: evolution.lastId };
}

class Evolution {
  lastId: number;

  constructor(lastId: number) {
    this.lastId = lastId;
  }

  /** `beside`: other columns of the same struct, whose names are taken. */
  fields(known: readonly Field[], found: StructShape, beside: readonly Field[] = []): Field[] {
    const bySource = Map.groupBy(known, sourceName);
    const shape = withOtherNames(found, new Set(bySource.keys()), beside.length === 0);
    const fields = known.map((field) => ({
      ...field,
      type: this.#extended(field.type, shape.fields.get(sourceName(field))),
    }));
    const taken = new Set([...RESERVED, ...[...beside, ...known].map(({ name }) => name.toLowerCase())]);
    for (const [source, each] of shape.fields) {
      const earlier = bySource.get(source);
      const type = earlier !== undefined && isTaken(earlier, each) ? undefined : this.#created(each);
      if (type === undefined) continue;
      const name = columnName(earlier === undefined ? source : `${source}_${typeName(type)}`, taken);
      taken.add(name.toLowerCase());
      const doc = name === source ? {} : { doc: RENAMED + JSON.stringify(source) };
      fields.push({ id: ++this.lastId, name, required: false, type, ...doc });
    }
    return fields;
  }

  #extended(type: Type, shape: Shape): Type {
    if (typeof type === 'string' || typeof shape !== 'object') return type;
    if (type.type === 'struct')
      return shape.kind === 'struct' ? { ...type, fields: this.fields(type.fields, shape) } : type;
    if ((type.type === 'list') !== (shape.kind === 'list')) return type;
    if (type.type === 'list') return { ...type, element: this.#extended(type.element, itemOf(shape)) };
    return { ...type, value: this.#extended(type.value, itemOf(shape)) };
  }

  /** Undefined while the shape has no known type, and at the limit. */
  #created(shape: Shape): Type | undefined {
    if (this.lastId >= FIELDS_MAX) return undefined;
    if (typeof shape !== 'object') return isQuoted(shape) ? 'string' : shape;
    if (shape.kind === 'struct' && !isMap(shape)) {
      const fields = this.fields([], shape);
      return fields.length === 0 ? undefined : { type: 'struct', fields };
    }
    const item = this.#created(itemOf(shape));
    if (item === undefined) return undefined;
    if (shape.kind === 'list')
      return { type: 'list', 'element-id': ++this.lastId, 'element-required': false, element: item };
    const [keyId, valueId] = [++this.lastId, ++this.lastId];
    return { type: 'map', 'key-id': keyId, key: 'string', 'value-id': valueId, 'value-required': false, value: item };
  }
}

/** Text that follows a column of another type is for the odd values, so numbers need a column besides it. */
export function isSpareText({ type }: Field, index: number): boolean {
  return index > 0 && type === 'string';
}

/** Whether the columns of a field suffice for values of this shape. */
function isTaken(columns: readonly Field[], shape: Shape): boolean {
  return columns.some((field, at) => takes(field.type, shape) && !(isNumeric(shape) && isSpareText(field, at)));
}

/** Whether a column needs no sibling for values of this shape. A struct can get further fields. */
function takes(type: Type, shape: Shape): boolean {
  if (shape === undefined) return true;
  if (type === 'string') return shape !== 'binary';
  if (typeof type === 'string') return typeof shape === 'string' && holds(type, unquoted<Primitive>(shape));
  if (typeof shape === 'string') return false;
  if (type.type === 'struct') return shape.kind === 'struct';
  if ((type.type === 'list') !== (shape.kind === 'list')) return false;
  return takes(type.type === 'list' ? type.element : type.value, itemOf(shape));
}

function holds(type: Primitive, other: Primitive): boolean {
  if (type === other || (type === 'binary' && other === 'string') || (type === 'double' && other === 'long'))
    return true;
  if (type === 'timestamptz' && other === 'timestamp') return true;
  if ((type === 'timestamptz' || type === 'timestamp') && other === 'date') return true;
  const [scale, otherScale] = [scaleOf(type), other === 'long' ? 0 : scaleOf(other)];
  return scale !== undefined && otherScale !== undefined && scale >= otherScale;
}

function typeName(type: Type): string {
  if (typeof type !== 'string') return type.type;
  return scaleOf(type) === undefined ? type : `decimal${scaleOf(type)}`;
}

/** Engines ignore the case of names, and take a dot for nesting. */
function columnName(source: string, taken: ReadonlySet<string>): string {
  let base = source.slice(0, NAME_LENGTH_MAX).replace(/[.\p{C}]/gu, '_') || '_';
  if (base.toLowerCase().startsWith(PARTITION_PREFIX)) base = `_${base}`;
  let name = base;
  for (let number = 2; taken.has(name.toLowerCase()); number++) name = `${base}_${number}`;
  return name;
}
