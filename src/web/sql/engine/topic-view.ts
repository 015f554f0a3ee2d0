import { INSTANT_MACRO } from '../duck/zone.ts';
import type { FieldType } from '../types/field-type.ts';
import { DECODED_KEY, DECODED_VALUE, type TopicTable } from './topic-table.ts';
import { literal, namedValues, type Synonyms, type TypedValues } from './typed-values.ts';

/** The columns that one query gets of a topic. */
export interface ViewColumns {
  /** Types by field name. */
  readonly fields: ReadonlyMap<string, FieldType>;
  /** Column names by field name. */
  readonly names: ReadonlyMap<string, string>;
  readonly synonyms?: Synonyms | undefined;
  readonly decodedKey: FieldType | undefined;
  readonly decodedValue: FieldType | undefined;
  /** When a record with an unknown field restarts the query: never, if it is in the result, or if it is read at all. */
  readonly newFields: 'ignored' | 'in results' | 'in records';
}

/**
 * Returns the query for a topic's scanned records. `id` is the table function's parameter. All fields are extracted in one pass over a
 * value, so `columns` should omit those that the query does not name.
 */
export function topicView(id: number, table: TopicTable, columns: ViewColumns, typed: TypedValues): string {
  const { fields, names, decodedKey, decodedValue, newFields } = columns;
  const json = table.isDecoded ? 'json' : "nullif(value, '')";
  const root = { root: 'value', path: [] } as const;
  const { shape, values } = typed.fields(fields, json, 'fields', root);
  const known = (value: string): string => typed.withoutOthers(json, [...table.fields.keys()], value, root);
  const topic = literal(table.topic);
  // Value fields come before the record's metadata.
  const selected = [
    ...namedValues(fields, names, values, columns.synonyms).map(([column, value]) => `${value} as ${column}`),
    `partition as _partition, "offset" as _offset, ${INSTANT_MACRO}("timestamp") as _timestamp, key as _key, value as _value`,
    `from_json(headers, '"MAP(VARCHAR,VARCHAR)"') as _headers, timestampType as _timestamp_type`,
    // Inside a column expression, the check runs only for rows that pass the conditions.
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
  return `select ${selected.join(',\n')} from ${source}${condition}`;
}
