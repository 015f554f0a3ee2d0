import type { PartitionTerm, PartitionTransform } from '../../../config/index.ts';
import { leavesOf, type Primitive, type StructType } from './schema.ts';
import type { Scalar } from './single-values.ts';

export interface PartitionField {
  readonly 'source-id': number;
  readonly 'field-id': number;
  readonly name: string;
  readonly transform: PartitionTransform;
}

export interface PartitionSpec {
  readonly 'spec-id': number;
  readonly fields: readonly PartitionField[];
}

/** The partition of a data file, by the names of the spec's fields. */
export type PartitionValues = Readonly<Record<string, Scalar | null>>;

/** No column begins with this, because Iceberg refuses a partition field that has the name of another column. */
export const PARTITION_PREFIX = '_by_';
export const FIRST_PARTITION_ID = 1_000;

const HOUR_MICROS = 3_600_000_000n;
const DAY_MS = 86_400_000;
const DATES: readonly Primitive[] = ['timestamptz', 'timestamp', 'date'];
const SOURCE_TYPES: Readonly<Record<PartitionTransform, readonly Primitive[]>> = {
  identity: ['string', 'long', 'int', 'boolean', 'date'],
  year: DATES,
  month: DATES,
  day: DATES,
  hour: ['timestamptz', 'timestamp'],
};

/**
 * The spec for a setting: one of `specs`, or a new one. Terms that the schema does not allow are left out and named
 * in `unusable`.
 */
export function specFor(
  terms: readonly PartitionTerm[],
  schema: StructType,
  specs: readonly PartitionSpec[],
): { readonly spec: PartitionSpec; readonly unusable: readonly string[] } {
  const leaves = new Map(leavesOf(schema).map((leaf) => [leaf.path.join('.'), leaf]));
  const known = specs.flatMap((spec) => spec.fields);
  const fields: PartitionField[] = [];
  const unusable: string[] = [];
  for (const { transform, column } of terms) {
    const leaf = leaves.get(column);
    if (leaf === undefined || !SOURCE_TYPES[transform].includes(leaf.type)) {
      const found = leaf === undefined ? `the table has no column ${column} with` : `${column} is a ${leaf.type}, not`;
      const similar = [...leaves.keys()].find((name) => name !== column && name.toLowerCase() === column.toLowerCase());
      const hint = similar === undefined ? '' : ` (did you mean ${similar}?)`;
      unusable.push(`${found} one of the types ${SOURCE_TYPES[transform].join(', ')}${hint}`);
      continue;
    }
    let field = known.find((each) => each['source-id'] === leaf.id && each.transform === transform);
    if (field === undefined) {
      const id = lastPartitionId(known) + 1;
      const words = [transform === 'identity' ? '' : transform, ...column.split(/[^a-z\d]+/i)];
      const name = PARTITION_PREFIX + words.filter((word) => word !== '').join('_');
      const isTaken = known.some((each) => each.name.toLowerCase() === name.toLowerCase());
      field = { 'source-id': leaf.id, 'field-id': id, name: isTaken ? `${name}__${id}` : name, transform };
      known.push(field);
    }
    fields.push(field);
  }
  const same = specs.find((spec) => JSON.stringify(spec.fields) === JSON.stringify(fields));
  return { spec: same ?? { 'spec-id': specs.length, fields }, unusable };
}

export function lastPartitionId(fields: readonly PartitionField[]): number {
  return Math.max(FIRST_PARTITION_ID - 1, ...fields.map((field) => field['field-id']));
}

/** The type of each field's values. */
export function partitionTypes({ fields }: PartitionSpec, schema: StructType): readonly Primitive[] {
  const leaves = leavesOf(schema);
  return fields.map(({ transform, 'source-id': sourceId }) => {
    if (transform === 'identity') return leaves.find(({ id }) => id === sourceId)!.type;
    return transform === 'day' ? 'date' : 'int';
  });
}

/** Applies a transform to a value of its column: a date is a number of days, a timestamp a bigint of microseconds. */
export function transformed(transform: PartitionTransform, value: Scalar | null): Scalar | null {
  if (value === null || transform === 'identity') return value;
  const hours = typeof value === 'bigint' ? wholeHours(value) : 24 * Number(value);
  if (transform === 'hour') return hours;
  const days = Math.floor(hours / 24);
  if (transform === 'day') return days;
  const date = new Date(days * DAY_MS);
  const years = date.getUTCFullYear() - 1970;
  return transform === 'year' ? years : 12 * years + date.getUTCMonth();
}

/** Rounds down, also before 1970. */
function wholeHours(micros: bigint): number {
  return Number(micros < 0n ? (micros + 1n) / HOUR_MICROS - 1n : micros / HOUR_MICROS);
}

/** Equal for equal values of one spec. */
export function partitionKey(values: readonly (Scalar | null)[]): string {
  return values.map((value) => (typeof value === 'string' ? JSON.stringify(value) : String(value))).join();
}
