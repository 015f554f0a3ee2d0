// Manifests and manifest lists of format version 2. Names and field ids are those of the specification.
import { avroFile } from './avro-file.ts';
import { type PartitionSpec, type PartitionValues, partitionTypes } from './partition-spec.ts';
import type { Primitive, Schema } from './schema.ts';
import { compareValues, singleValue } from './single-values.ts';

export const Status = { Existing: 0, Added: 1, Deleted: 2 } as const;

export type ByColumn<Value> = { readonly key: number; readonly value: Value }[];

export interface FileStatistics {
  readonly record_count: number;
  readonly value_counts: ByColumn<number>;
  readonly null_value_counts: ByColumn<number>;
  readonly nan_value_counts: ByColumn<number>;
  readonly lower_bounds: ByColumn<Buffer>;
  readonly upper_bounds: ByColumn<Buffer>;
}

export interface DataFile extends FileStatistics {
  readonly content: 0;
  readonly file_path: string;
  readonly file_format: 'PARQUET';
  readonly partition: PartitionValues;
  readonly file_size_in_bytes: number;
}

export interface ManifestEntry {
  readonly status: (typeof Status)[keyof typeof Status];
  readonly snapshot_id: number;
  readonly sequence_number: number;
  readonly file_sequence_number: number;
  readonly data_file: DataFile;
}

/** An entry of a manifest list. */
export interface Manifest extends ManifestSummary {
  readonly manifest_path: string;
  readonly manifest_length: number;
  readonly content: 0;
  readonly sequence_number: number;
  readonly min_sequence_number: number;
  readonly added_snapshot_id: number;
}

interface ManifestSummary {
  readonly partition_spec_id: number;
  readonly added_files_count: number;
  readonly existing_files_count: number;
  readonly deleted_files_count: number;
  readonly added_rows_count: number;
  readonly existing_rows_count: number;
  readonly deleted_rows_count: number;
  readonly partitions: readonly {
    readonly contains_null: boolean;
    readonly contains_nan: boolean;
    readonly lower_bound: Buffer | null;
    readonly upper_bound: Buffer | null;
  }[];
}

const required = (id: number, name: string, type: unknown) => ({ name, type, 'field-id': id });
const optional = (id: number, name: string, type: unknown) => ({
  ...required(id, name, ['null', type]),
  default: null,
});
const record = (name: string, fields: readonly object[]) => ({ type: 'record', name, fields });

function byColumn(id: number, name: string, keyId: number, valueType: string): object {
  const fields = [required(keyId, 'key', 'int'), required(keyId + 1, 'value', valueType)];
  return optional(id, name, { type: 'array', logicalType: 'map', items: record(`k${keyId}_v${keyId + 1}`, fields) });
}

function entrySchema({ fields }: PartitionSpec, types: readonly Primitive[]): object {
  const partition = fields.map(({ name, 'field-id': id }, at) =>
    optional(id, name, types[at] === 'date' ? { type: 'int', logicalType: 'date' } : types[at]),
  );
  const dataFile = record('r2', [
    required(134, 'content', 'int'),
    required(100, 'file_path', 'string'),
    required(101, 'file_format', 'string'),
    required(102, 'partition', record('r102', partition)),
    required(103, 'record_count', 'long'),
    required(104, 'file_size_in_bytes', 'long'),
    byColumn(108, 'column_sizes', 117, 'long'),
    byColumn(109, 'value_counts', 119, 'long'),
    byColumn(110, 'null_value_counts', 121, 'long'),
    byColumn(137, 'nan_value_counts', 138, 'long'),
    byColumn(125, 'lower_bounds', 126, 'bytes'),
    byColumn(128, 'upper_bounds', 129, 'bytes'),
  ]);
  return record('manifest_entry', [
    required(0, 'status', 'int'),
    optional(1, 'snapshot_id', 'long'),
    optional(3, 'sequence_number', 'long'),
    optional(4, 'file_sequence_number', 'long'),
    required(2, 'data_file', dataFile),
  ]);
}

const LIST_SCHEMA = record('manifest_file', [
  required(500, 'manifest_path', 'string'),
  required(501, 'manifest_length', 'long'),
  required(502, 'partition_spec_id', 'int'),
  required(517, 'content', 'int'),
  required(515, 'sequence_number', 'long'),
  required(516, 'min_sequence_number', 'long'),
  required(503, 'added_snapshot_id', 'long'),
  required(504, 'added_files_count', 'int'),
  required(505, 'existing_files_count', 'int'),
  required(506, 'deleted_files_count', 'int'),
  required(512, 'added_rows_count', 'long'),
  required(513, 'existing_rows_count', 'long'),
  required(514, 'deleted_rows_count', 'long'),
  optional(507, 'partitions', {
    type: 'array',
    'element-id': 508,
    items: record('r508', [
      required(509, 'contains_null', 'boolean'),
      optional(518, 'contains_nan', 'boolean'),
      optional(510, 'lower_bound', 'bytes'),
      optional(511, 'upper_bound', 'bytes'),
    ]),
  }),
]);

export function manifestFile(schema: Schema, spec: PartitionSpec, entries: readonly ManifestEntry[]): Promise<Buffer> {
  const metadata = {
    schema: JSON.stringify(schema),
    'schema-id': String(schema['schema-id']),
    'partition-spec': JSON.stringify(spec.fields),
    'partition-spec-id': String(spec['spec-id']),
    'format-version': '2',
    content: 'data',
  };
  // The sizes of columns are optional, but PyIceberg's `inspect.entries` fails without the map.
  const written = entries.map((entry) => ({ ...entry, data_file: { ...entry.data_file, column_sizes: [] } }));
  return avroFile(entrySchema(spec, partitionTypes(spec, schema)), metadata, written);
}

export function manifestSummary(
  schema: Schema,
  spec: PartitionSpec,
  entries: readonly ManifestEntry[],
): ManifestSummary {
  const having = (status: number) => entries.filter((entry) => entry.status === status);
  const rows = (status: number): number => having(status).reduce((sum, each) => sum + each.data_file.record_count, 0);
  const partitions = partitionTypes(spec, schema).map((type, at) => {
    const all = entries.map(({ data_file }) => data_file.partition[spec.fields[at]!.name] ?? null);
    const values = all.filter((value) => value !== null).sort(compareValues);
    const bound = (index: number) => (values.length === 0 ? null : singleValue(type, values.at(index)!));
    return { contains_null: all.includes(null), contains_nan: false, lower_bound: bound(0), upper_bound: bound(-1) };
  });
  return {
    partition_spec_id: spec['spec-id'],
    added_files_count: having(Status.Added).length,
    existing_files_count: having(Status.Existing).length,
    deleted_files_count: having(Status.Deleted).length,
    added_rows_count: rows(Status.Added),
    existing_rows_count: rows(Status.Existing),
    deleted_rows_count: rows(Status.Deleted),
    partitions,
  };
}

export function manifestListFile(manifests: readonly Manifest[]): Promise<Buffer> {
  return avroFile(LIST_SCHEMA, { 'format-version': '2' }, manifests);
}

export function liveFiles(manifest: Manifest): number {
  return manifest.added_files_count + manifest.existing_files_count;
}
