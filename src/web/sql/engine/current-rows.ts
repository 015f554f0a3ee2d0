// The view TOPIC__current. It follows the rules of Iceberg's view of that name, but keeps the topic's columns.

import { DELETE_MARKS, EVENT_PATHS } from '../../../decoding/index.ts';
import type { FieldType } from '../types/field-type.ts';
import type { TopicTable } from './topic-table.ts';

/**
 * A query for the partition and offset of each key's current record. `rows` names a view of all records of the topic.
 * Offsets decide within a partition. Timestamps decide between them, since a key moves when partitions are added.
 */
export function currentPlaces(table: TopicTable, rows: string): string {
  const isDeleted = ['_value is null', ...deleteMarks(table)].join(' or ');
  // Aggregates of structs cannot spill to disk, so the timestamp and the partition are packed into one number.
  return `select (max(recency) & ${2 ** 32 - 1})::integer as _partition, arg_max(code, recency) // 2 as _offset
from (
  select _key, max(2 * _offset + coalesce(${isDeleted}, false)::bigint) as code,
    arg_max(coalesce(epoch_ms(_timestamp), -1), _offset)::hugeint * ${2 ** 32} + _partition as recency
  from ${rows} where _key is not null group by _key, _partition
) group by _key having arg_max(code, recency) % 2 = 0`;
}

/** `isDelete` as conditions on the columns. */
function deleteMarks({ fields }: TopicTable): string[] {
  const typeAt = (path: readonly string[]): FieldType | undefined =>
    path.reduce<FieldType | undefined>((type, name) => (type?.kind === 'struct' ? type.fields.get(name) : undefined), {
      kind: 'struct',
      fields,
    });
  return EVENT_PATHS.flatMap((path) =>
    DELETE_MARKS.flatMap(({ field, text, beside }) => {
      const kind = typeAt([...path, field])?.kind;
      const hasOther = beside === undefined || typeAt([...path, beside])?.kind === 'struct';
      return (kind === 'text' || kind === 'boolean') && hasOther
        ? `${[...path, field].join('.')}::varchar = '${text}'`
        : [];
    }),
  );
}
