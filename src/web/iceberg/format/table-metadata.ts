// The JSON file at the root of a table, in format version 2.
import { lastPartitionId, type PartitionSpec } from './partition-spec.ts';
import type { Field, Schema } from './schema.ts';

export interface Snapshot {
  /** At most 53 bits, so that every JSON parser keeps it exact. */
  readonly 'snapshot-id': number;
  readonly 'parent-snapshot-id'?: number;
  readonly 'sequence-number': number;
  readonly 'timestamp-ms': number;
  readonly 'manifest-list': string;
  readonly summary: Readonly<Record<string, string>>;
  readonly 'schema-id': number;
}

export interface TableMetadata {
  readonly 'format-version': 2;
  readonly 'table-uuid': string;
  readonly location: string;
  readonly 'last-sequence-number': number;
  readonly 'last-updated-ms': number;
  readonly 'last-column-id': number;
  /** The current one is last. */
  readonly schemas: readonly Schema[];
  readonly 'current-schema-id': number;
  /** A spec's id is its index. */
  readonly 'partition-specs': readonly PartitionSpec[];
  readonly 'default-spec-id': number;
  readonly 'last-partition-id': number;
  readonly properties: Readonly<Record<string, string>>;
  readonly 'current-snapshot-id'?: number;
  /** Oldest first; the current one is last. */
  readonly snapshots: readonly Snapshot[];
  readonly 'snapshot-log': readonly { readonly 'snapshot-id': number; readonly 'timestamp-ms': number }[];
  readonly 'metadata-log': readonly { readonly 'metadata-file': string; readonly 'timestamp-ms': number }[];
  readonly 'sort-orders': readonly [{ readonly 'order-id': 0; readonly fields: readonly [] }];
  readonly 'default-sort-order-id': 0;
  readonly refs: { readonly main?: { readonly 'snapshot-id': number; readonly type: 'branch' } };
}

/** The columns of a table, and the highest field id that was ever used. */
export interface Columns {
  readonly fields: readonly Field[];
  readonly lastId: number;
}

/** Limits the size of the file, which every reader loads. */
const SNAPSHOTS_MAX = 1_000;
/** Earlier files that are kept for readers who have just learned their names. */
const EARLIER_FILES = 10;

export function emptyMetadata(uuid: string, location: string, { fields, lastId }: Columns): TableMetadata {
  return {
    'format-version': 2,
    'table-uuid': uuid,
    location,
    'last-sequence-number': 0,
    'last-updated-ms': 0,
    'last-column-id': lastId,
    schemas: [{ type: 'struct', 'schema-id': 0, fields }],
    'current-schema-id': 0,
    'partition-specs': [],
    'default-spec-id': 0,
    'last-partition-id': lastPartitionId([]),
    properties: {},
    snapshots: [],
    'snapshot-log': [],
    'metadata-log': [],
    'sort-orders': [{ 'order-id': 0, fields: [] }],
    'default-sort-order-id': 0,
    refs: {},
  };
}

export function schemaOf(metadata: TableMetadata): Schema {
  return metadata.schemas.at(-1)!;
}

export function columnsOf(metadata: TableMetadata): Columns {
  return { fields: schemaOf(metadata).fields, lastId: metadata['last-column-id'] };
}

/** Columns are only ever added, so a new `lastId` tells a new schema. */
export function withColumns(metadata: TableMetadata, { fields, lastId }: Columns): TableMetadata {
  if (lastId === metadata['last-column-id']) return metadata;
  const id = metadata['current-schema-id'] + 1;
  const schemas = [...metadata.schemas, { type: 'struct', 'schema-id': id, fields } as const];
  return { ...metadata, schemas, 'current-schema-id': id, 'last-column-id': lastId };
}

/** Makes `spec` the default, and adds it if it is new. */
export function withSpec(metadata: TableMetadata, spec: PartitionSpec): TableMetadata {
  const known = metadata['partition-specs'];
  const specs = spec['spec-id'] < known.length ? known : [...known, spec];
  return {
    ...metadata,
    'partition-specs': specs,
    'default-spec-id': spec['spec-id'],
    'last-partition-id': lastPartitionId(specs.flatMap(({ fields }) => fields)),
  };
}

export function withSnapshot(metadata: TableMetadata, snapshot: Snapshot): TableMetadata {
  const id = snapshot['snapshot-id'];
  return {
    ...metadata,
    'last-sequence-number': snapshot['sequence-number'],
    'current-snapshot-id': id,
    snapshots: [...metadata.snapshots, snapshot],
    refs: { main: { 'snapshot-id': id, type: 'branch' } },
  };
}

/** The number of snapshots that were replaced at or before `limitMs`, or exceed the maximum number. */
export function expiredCount({ snapshots }: TableMetadata, limitMs: number): number {
  const oldestKept = snapshots.findLastIndex((snapshot) => snapshot['timestamp-ms'] <= limitMs);
  return Math.max(0, oldestKept, snapshots.length - SNAPSHOTS_MAX);
}

/** Completes the successor of the file `previous`: drops expired snapshots and unused schemas, and updates the logs. */
export function successor(
  metadata: TableMetadata,
  previous: string | null,
  nowMs: number,
  retentionMs: number,
): TableMetadata {
  const snapshots = metadata.snapshots.slice(expiredCount(metadata, nowMs - retentionMs));
  const used = new Set([metadata['current-schema-id'], ...snapshots.map((snapshot) => snapshot['schema-id'])]);
  const earlier = previous === null ? [] : [{ 'metadata-file': previous, 'timestamp-ms': metadata['last-updated-ms'] }];
  return {
    ...metadata,
    'last-updated-ms': nowMs,
    schemas: metadata.schemas.filter((schema) => used.has(schema['schema-id'])),
    snapshots,
    'snapshot-log': snapshots.map((each) => ({
      'snapshot-id': each['snapshot-id'],
      'timestamp-ms': each['timestamp-ms'],
    })),
    'metadata-log': [...metadata['metadata-log'], ...earlier].slice(-EARLIER_FILES),
  };
}
