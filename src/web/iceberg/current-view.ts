// The view with the current row of each key of a compacted topic. It follows from the table's metadata, and is not stored.

import { createHash } from 'node:crypto';
import { DELETE_MARKS, EVENT_PATHS } from '../../decoding/index.ts';
import { PARTITION_PREFIX } from './format/partition-spec.ts';
import type { Field } from './format/schema.ts';
import { schemaOf, type TableMetadata } from './format/table-metadata.ts';
import { NAMESPACE } from './named-tables.ts';

/** Follows the name of the table. */
export const VIEW_SUFFIX = '__current';
/** Shown after the columns of a database's row. */
const BESIDE_ROW = ['_kafka_partition', '_offset', '_timestamp', '_key', '_error'];

interface Column {
  readonly field: Field;
  readonly sql: string;
}

/** In the format of Iceberg's view specification. */
export function currentView(table: string, metadata: TableMetadata) {
  const { fields, 'schema-id': schemaId } = schemaOf(metadata);
  const { columns, conditions } = contentOf(columnsIn(fields, ''));
  // No column has this prefix.
  const [place, age] = ['place', 'age'].map((name) => PARTITION_PREFIX + name);
  // Offsets decide within a partition. Timestamps decide between them, since a key moves when partitions are added.
  const sql = `select ${columns.map((column) => column.sql).join(', ')}
from (
  select *, row_number() over (partition by _key order by _timestamp desc nulls last, _kafka_partition desc) as ${age}
  from (
    select *, row_number() over (partition by _key, _kafka_partition order by _offset desc) as ${place}
    from ${NAMESPACE}.${quoted(table)} where _key is not null
  ) as all_rows where ${place} = 1
) as last_rows where ${[`${age} = 1`, 'not _is_tombstone', ...conditions].join(' and ')}`;
  const version = { 'version-id': schemaId + 1, 'timestamp-ms': metadata['last-updated-ms'] };
  const hash = createHash('sha256').update(metadata['table-uuid']).digest('hex');
  return {
    'view-uuid': hash.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, '$1-$2-8$3-8$4-$5'),
    'format-version': 1,
    location: metadata.location,
    schemas: [{ type: 'struct', 'schema-id': schemaId, fields: columns.map(({ field }) => field) }],
    'current-version-id': version['version-id'],
    versions: [
      {
        ...version,
        'schema-id': schemaId,
        summary: {},
        representations: [{ type: 'sql', sql, dialect: 'spark' }],
        'default-namespace': [NAMESPACE],
      },
    ],
    'version-log': [version],
    properties: {},
  };
}

/**
 * Returns the view's columns and filters. For Debezium's events, these give the database's rows and leave out deletes,
 * since a tombstone need not follow a delete.
 */
function contentOf(all: readonly Column[]): { readonly columns: readonly Column[]; readonly conditions: string[] } {
  const events = EVENT_PATHS.map((path) => path.reduce(inside, all));
  const conditions = events.flatMap((event) =>
    DELETE_MARKS.flatMap(({ field: name, text, beside }) => {
      const { field, sql } = event.find((each) => each.field.name === name) ?? {};
      if (beside !== undefined && inside(event, beside).length === 0) return [];
      if (field?.type === 'boolean' && text === 'true') return `not coalesce(${sql}, false)`;
      return field?.type === 'string' ? `coalesce(${sql}, '') <> '${text}'` : [];
    }),
  );
  const change = events.find((event) => textColumn(event, 'op') !== undefined && inside(event, 'source').length > 0);
  const row = inside(change ?? [], 'after');
  const names = new Set(row.map(({ field }) => field.name.toLowerCase()));
  const beside = all.filter(({ field }) => BESIDE_ROW.includes(field.name) && !names.has(field.name));
  return { columns: row.length === 0 ? all : [...row, ...beside], conditions };
}

function columnsIn(fields: readonly Field[], prefix: string): Column[] {
  return fields.map((field) => ({ field, sql: prefix + quoted(field.name) }));
}

/** Empty unless there is a struct of this name. */
function inside(columns: readonly Column[], name: string): Column[] {
  return columns.flatMap(({ field: { name: own, type }, sql }) =>
    own === name && typeof type !== 'string' && type.type === 'struct' ? columnsIn(type.fields, `${sql}.`) : [],
  );
}

function textColumn(columns: readonly Column[], name: string): Column | undefined {
  return columns.find(({ field }) => field.name === name && field.type === 'string');
}

function quoted(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``;
}
