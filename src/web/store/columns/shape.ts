import { Decimal } from '../../../decoding/index.ts';

/**
 * The kinds of values. Each field has one column for each kind that occurs in it, so values never need a common type.
 *
 * - `object`: true where the value is an object; its fields have columns of their own.
 * - `integer`: up to 2^53. `double`: other doubles, and whole ones that JSON wrote as `1.0`.
 * - `digits`: the text of a number that no double equals. `bytes`: in Base64.
 * - `micros`, `nanos`: the strings as times, if all of them are times. `nanos` has the remainder.
 */
export type Kind = ValueKind | 'micros' | 'nanos';
export type ValueKind = (typeof VALUE_KINDS)[number];

export const VALUE_KINDS = ['object', 'boolean', 'integer', 'double', 'string', 'digits', 'bytes'] as const;

/** Field names, and null for the items of a list. */
export type Path = readonly (string | null)[];

/** The most digits before and after the point of any number in a column. */
export interface Digits {
  readonly whole?: number;
  readonly scale?: number;
}

/** The columns of a field, and of all that is nested in it. */
export interface Shape<Column = Digits> {
  columns: Partial<Record<Kind, Column>>;
  fields?: [name: string, shape: Shape<Column>][];
  /** The items of the field's lists. It always has the column `object`, which gives the lengths of the lists. */
  item?: Shape<Column>;
  /** What exceeded a limit and has no columns: the whole field, or those of its names that are not in `fields`. */
  gap?: 'all' | 'names';
  /** Unpaired surrogates in its strings were replaced, since UTF-8 cannot hold them. */
  isAltered?: true;
  /** One of its names has a dot, so a search can take it for a part of another. */
  hasDots?: true;
  /** A name with a dot had the value null, of which columns keep no trace. */
  hasDottedNulls?: true;
  /** Some of the times in `micros` name their zone. */
  hasZones?: true;
}

/** Limits of a file; they keep objects whose names are data from getting a column for each name. */
export const LIMITS = { fields: 1_000, namesAtTop: 500, names: 100, nameLength: 128, depth: 13, byteLength: 24_576 };

/** A list of the values that a row has in gaps, without their names, and the mark of a row that has a vector. */
export const [REST, HAS_VECTOR] = ['_rest', '_has_vector'];

/** Whether an object at this depth may get another field. */
export function hasRoom(depth: number, names: number, fields: number): boolean {
  return fields < LIMITS.fields && names < (depth <= 1 ? LIMITS.namesAtTop : LIMITS.names);
}

export function shapeAt<Column>(shape: Shape<Column> | undefined, path: Path): Shape<Column> | undefined {
  let found = shape;
  for (const name of path) found = name === null ? found?.item : found?.fields?.find(([own]) => own === name)?.[1];
  return found;
}

/** Yields a shape and all that are nested in it. */
export function* eachShape<Column>(shape: Shape<Column>, path: Path = []): Generator<[Path, Shape<Column>], void> {
  yield [path, shape];
  for (const [name, field] of shape.fields ?? []) yield* eachShape(field, [...path, name]);
  if (shape.item !== undefined) yield* eachShape(shape.item, [...path, null]);
}

/** The shape of several files as one. It has only the fields that all of them know. */
export function commonShape(shapes: readonly Shape[], isLimited: boolean): Shape {
  let count = 0;
  const join = (all: readonly Shape[], depth: number): Shape => {
    if (all.some(({ gap }) => gap === 'all')) return gapShape(all.some(({ columns }) => columns.object !== undefined));
    const common: Shape = { columns: commonColumns(all) };
    if (all.some(({ isAltered }) => isAltered)) common.isAltered = true;
    if (all.some(({ hasDots }) => hasDots)) common.hasDots = true;
    if (all.some(({ hasDottedNulls }) => hasDottedNulls)) common.hasDottedNulls = true;
    const partial = new Set(all.filter(({ gap }) => gap === 'names'));
    if (partial.size > 0) common.gap = 'names';
    const named = all.flatMap((parent) => (parent.fields ?? []).map(([name, shape]) => ({ parent, name, shape })));
    for (const [name, own] of Map.groupBy(named, (each) => each.name)) {
      if (own.filter(({ parent }) => partial.has(parent)).length < partial.size) continue;
      common.fields ??= [];
      if (isLimited && depth > 0 && !hasRoom(depth, common.fields.length, count++)) common.gap = 'names';
      else common.fields.push([name, join(own.map(shapeOf), depth + 1)]);
    }
    const items = all.flatMap(({ item }) => item ?? []);
    if (items.length > 0) common.item = join(items, depth + 1);
    return common;
  };
  return join(shapes, 0);
}

const shapeOf = ({ shape }: { readonly shape: Shape }): Shape => shape;

/** The items of a list keep their column `object`. */
function gapShape(hasObjects: boolean): Shape {
  return { columns: hasObjects ? { object: {} } : {}, gap: 'all' };
}

function commonColumns(all: readonly Shape[]): Shape['columns'] {
  const common: Shape['columns'] = {};
  for (const { columns } of all) {
    for (const [kind, { whole = 0, scale = 0 }] of Object.entries(columns) as [Kind, Digits][]) {
      const known = common[kind];
      common[kind] = { whole: Math.max(whole, known?.whole ?? 0), scale: Math.max(scale, known?.scale ?? 0) };
    }
  }
  if (all.every(({ columns }) => columns.string === undefined || columns.micros !== undefined)) return common;
  const { micros: _, nanos: __, ...others } = common;
  return others;
}

/**
 * The name of a column, or of a list, in its file. Objects are flattened, so it is the path since the innermost list.
 * DuckDB ignores case, so capitals are escaped.
 */
export function columnName(path: Path, kind: Kind | 'list'): string {
  const escaped = (character: string): string => `%${character.charCodeAt(0).toString(16)};`;
  const names = path.slice(path.lastIndexOf(null) + 1);
  return `${names.map((name) => `.${name!.replace(/[^a-z0-9_]/g, escaped)}`).join('')}:${kind}`;
}

/** The number of lists around a field. */
export function listDepth(path: Path): number {
  return path.filter((name) => name === null).length;
}

/** Lists of at least this many numbers, and nothing else, have no columns. */
export const VECTOR_LENGTH_MIN = 128;

/** Whether a list is like an embedding. Indexing each of its numbers would take many times the size of the log. */
export function isVector(list: readonly unknown[]): boolean {
  return list.length >= VECTOR_LENGTH_MIN && list.every((each) => typeof each === 'number' || each instanceof Decimal);
}
