// Finds the stored records that do not fit a query's types. DuckDB filters columns before it checks their values, while
// a scan usually checks first. So these records go through the scan, and the types widen as they do without the store.
import { exactNumber } from '../../../decoding/index.ts';
import {
  type Chunk,
  type PartFile,
  type Path,
  type Shape,
  shapeAt,
  VALUE_KINDS,
  type ValueKind,
} from '../../store/index.ts';
import type { Syntax } from '../engine/syntax.ts';
import type { TopicTable } from '../engine/topic-table.ts';
import type { ViewColumns } from '../engine/topic-view.ts';
import type { UsedStruct } from '../engine/typed-values.ts';
import { type FieldType, isNumeral, NULL } from '../types/field-type.ts';
import { fitValue } from '../types/fit-value.ts';

/** A column whose values may not fit: all of them, or those that do not fit `type`. */
export interface Suspect {
  readonly path: Path;
  readonly kind: ValueKind | 'list';
  readonly type?: FieldType;
}

/** The kinds of values that always fit a type, and those that fit depending on the value. */
const KINDS: Readonly<Partial<Record<FieldType['kind'], readonly [readonly string[], readonly string[]]>>> = {
  boolean: [['boolean'], []],
  integer: [['integer'], ['digits', 'string']],
  double: [
    ['integer', 'double'],
    ['digits', 'string'],
  ],
  decimal: [[], ['integer', 'double', 'digits', 'string']],
  date: [[], ['string']],
  timestamp: [[], ['integer', 'double', 'digits', 'string']],
  text: [['string', 'bytes'], []],
  struct: [['object'], []],
  map: [['object'], []],
  list: [['list'], []],
};

export function suspectsIn(
  root: Shape,
  table: TopicTable,
  columns: ViewColumns,
  { hasStar, words }: Syntax,
): Suspect[] {
  const at = (name: string): Shape | undefined => shapeAt(root, [name]);
  const isText = (name: string, type: string): boolean => type === 'VARCHAR' && (hasStar || words.has(name));
  const value: UsedStruct = { kind: 'struct', fields: columns.fields, isPart: columns.newFields === 'ignored' };
  return [
    ...(isText('_key', table.keyType)
      ? misfitsOf(NULL, at('_key'), ['_key']).filter(({ kind }) => kind === 'bytes')
      : []),
    ...(isText('_value', table.valueType) ? misfitsOf(NULL, at('_is_binary'), ['_is_binary']) : []),
    ...inFields(value, at('value'), ['value']),
    ...(columns.decodedKey === undefined ? [] : misfitsOf(columns.decodedKey, at('key'), ['key'])),
    ...(columns.decodedValue === undefined ? [] : misfitsOf(columns.decodedValue, at('value'), ['value'])),
  ];
}

function misfitsOf(type: FieldType, shape: Shape | undefined, path: Path): Suspect[] {
  const isItem = path.at(-1) === null;
  if (
    shape === undefined ||
    type.kind === 'json' ||
    (type.kind === 'text' && !isNumeral(type) && (!isItem || type.isMixed === true))
  )
    return [];
  const [always, sometimes] = KINDS[type.kind] ?? [[], []];
  const kinds = [...VALUE_KINDS.filter((kind) => kind in shape.columns), ...(shape.item ? (['list'] as const) : [])];
  const own = kinds.flatMap((kind) =>
    always.includes(kind) ? [] : { path, kind, ...(sometimes.includes(kind) && { type }) },
  );
  if (type.kind === 'struct') return [...own, ...inFields(type, shape, path)];
  if (type.kind === 'list') return [...own, ...misfitsOf(type.item, shape.item, [...path, null])];
  const values = type.kind === 'map' ? (shape.fields ?? []) : [];
  return [
    ...own,
    ...values.flatMap(([name, each]) => misfitsOf((type as { item: FieldType }).item, each, [...path, name])),
  ];
}

function inFields({ fields, otherNames = [], isPart }: UsedStruct, shape: Shape | undefined, path: Path): Suspect[] {
  return (shape?.fields ?? []).flatMap(([name, each]) => {
    const type = fields.get(name) ?? (isPart === true || otherNames.includes(name) ? undefined : NULL);
    return type === undefined ? [] : misfitsOf(type, each, [...path, name]);
  });
}

/** The column that shows a suspect in one part; undefined if the part's description says that it has no such record. */
export function chunkOf(root: Shape<Chunk>, { path, kind, type }: Suspect): Chunk | undefined {
  const shape = shapeAt(root, path);
  const chunk = kind === 'list' ? shape?.item?.columns.object : shape?.columns[kind];
  if (chunk === undefined || (kind !== 'list' && chunk.values === 0)) return undefined;
  const { whole = 0, scale = 0 } = chunk;
  if (type?.kind === 'decimal' && kind !== 'string' && whole <= type.whole && scale <= type.scale) return undefined;
  const { micros, nanos } = shape!.columns;
  if (type?.kind !== 'timestamp' || kind !== 'string' || micros === undefined) return chunk;
  return (nanos === undefined || type.hasNanos) && !(type.isLocal && shape!.hasZones) ? undefined : chunk;
}

/** The offsets of the first `countMax` records from `from` on in which the suspect does not fit. */
export function misfitOffsets(
  file: PartFile,
  { path, kind, type }: Suspect,
  chunk: Chunk,
  from: number,
  countMax: number,
): number[] {
  const offsets = file.column([], shapeAt(file.description.shape, ['_offset'])!.columns.integer!).all() as Float64Array;
  const column = file.column(kind === 'list' ? [...path, null] : path, chunk);
  const depth = path.filter((name) => name === null).length;
  const { repetitions, definitions } = column.levels();
  const fits = new Map<number, boolean>();
  const isFitting = (at: number): boolean => {
    if (type === undefined) return false;
    const position = column.codes?.[at] ?? at;
    const value = column.valueAt(position);
    const fit = fits.get(position) ?? fitValue(type, kind === 'digits' ? exactNumber(value as string) : value) === type;
    if (column.codes !== undefined) fits.set(position, fit);
    return fit;
  };
  const found = new Set<number>();
  for (let [at, row, position] = [0, -1, 0]; at < definitions.length && found.size < countMax; at++) {
    if (repetitions[at] === 0) row++;
    if (definitions[at]! > 2 * depth && !isFitting(position++) && offsets[row]! >= from) found.add(offsets[row]!);
  }
  return [...found];
}
