import type { FieldType } from '../types/field-type.ts';
import { DECODED_KEY, DECODED_VALUE, type TopicTable } from './topic-table.ts';
import { identifier, literal, type TypedValues } from './typed-values.ts';

/** The columns that one query gets of a topic. */
export interface ViewColumns {
  /** By the names of the fields. */
  readonly fields: ReadonlyMap<string, FieldType>;
  /** Names of the columns, by those of the fields. */
  readonly names: ReadonlyMap<string, string>;
  readonly decodedKey: FieldType | undefined;
  readonly decodedValue: FieldType | undefined;
  /** When a record with a new field makes the query start again: if it is in the result, or if it is read at all. */
  readonly newFields: 'ignored' | 'in results' | 'in records';
}

/**
 * The view that makes a table of a topic. `id` is that of the table function's table. All fields are read in one pass over a value, so those
 * that the query does not name are better left out of `columns`.
 */
export function topicView(
  name: string,
  id: number,
  table: TopicTable,
  columns: ViewColumns,
  typed: TypedValues,
): string {
  const { fields, names, decodedKey, decodedValue, newFields } = columns;
  const json = table.isDecoded ? 'json' : "nullif(value, '')";
  const root = { root: 'value', path: [] } as const;
  const { shape, values } = typed.fields(fields, json, 'fields', root);
  const known = (value: string): string => typed.withoutOthers(json, [...table.fields.keys()], value, root);
  const topic = literal(table.topic);
  // Value fields come before the record's metadata.
  const selected = [
    ...[...fields.keys()].map((field, index) => `${values[index]} as ${identifier(names.get(field)!)}`),
    'partition as _partition, "offset" as _offset, "timestamp" as _timestamp, key as _key, value as _value',
    `from_json(headers, '"MAP(VARCHAR,VARCHAR)"') as _headers, timestampType as _timestamp_type`,
    // As a part of a column, the check is only made for the rows that have passed the conditions.
    `${newFields === 'in results' ? known(topic) : topic} as _topic`,
  ];
  if (decodedKey !== undefined)
    selected.push(`${typed.ofJson(decodedKey, 'keyJson', { root: 'key', path: [] })} as ${DECODED_KEY}`);
  if (decodedValue !== undefined) selected.push(`${typed.ofJson(decodedValue, 'json', root)} as ${DECODED_VALUE}`);
  const source =
    fields.size === 0
      ? `chronik_topic(${id})`
      : `(select *, from_json(${json}, ${shape}) as fields from chronik_topic(${id}))`;
  const condition = newFields === 'in records' ? ` where ${known('true')}` : '';
  return `create or replace view ${name} as select ${selected.join(',\n')} from ${source}${condition}`;
}
