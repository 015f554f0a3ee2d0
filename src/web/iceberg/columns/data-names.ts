// Without a schema, the names of an object may be data, such as ids. They must not use up the columns of a table.
import { common, type Shape, type StructShape } from './shape.ts';

/** The source of the map `_other`, which has the names of an object that get no column. */
export const OTHER_NAMES = '.other';
/** A nested object has at most this many columns. */
const INFERRED_FIELDS_MAX = 100;
/** Begins with a digit or like a UUID, has four digits in a row, or is an e-mail address. */
const ID = /^\d|^[\da-f]{8}-|\d{4}|^[^@]+@[^@]+\./i;

export function isMap({ isDeclared, fields }: StructShape): boolean {
  return !isDeclared && (fields.size > INFERRED_FIELDS_MAX || [...fields.keys()].every((name) => ID.test(name)));
}

/** Whether a new name belongs to `_other` in an object that has this map. */
export function isOtherName(name: string, isNested: boolean): boolean {
  return isNested || ID.test(name);
}

/** Combines the new names that get no column. `sources`: the names that have one. */
export function withOtherNames(shape: StructShape, sources: ReadonlySet<string>, isNested: boolean): StructShape {
  if (shape.isDeclared) return shape;
  const added = [...shape.fields.keys()].filter((name) => !sources.has(name));
  if (isNested && !sources.has(OTHER_NAMES) && sources.size + added.length <= INFERRED_FIELDS_MAX) return shape;
  const others = new Set(added.filter((name) => isOtherName(name, isNested)));
  if (others.size === 0) return shape;
  const item = [...others].reduce<Shape>((all, name) => common(all, shape.fields.get(name)), undefined);
  const fields = new Map([...shape.fields].filter(([name]) => !others.has(name)));
  return { ...shape, fields: fields.set(OTHER_NAMES, { kind: 'map', item }) };
}
