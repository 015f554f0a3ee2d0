import { COLUMNS_MAX } from '../duck/functions.ts';
import type { FieldType } from './field-types.ts';
import type { FieldColumn, TopicTable } from './topic-table.ts';

export function identifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/** The macro that makes a typed value of a field's JSON text. */
const EXACT: Partial<Record<FieldType, string>> = {
  BIGINT: 'chronik_bigint',
  HUGEINT: 'chronik_hugeint',
  DOUBLE: 'chronik_double',
  BOOLEAN: 'chronik_boolean',
  TIMESTAMP: 'chronik_timestamp',
  'JSON[]': 'chronik_list',
};

/** What a value that does not fit its column tells: the number of the column, and expressions for the place of the record. */
interface RecordPlace {
  readonly number: number;
  readonly partition: string;
  readonly offset: string;
}

function isString(type: FieldType): boolean {
  return type === 'VARCHAR' || type === 'TIMESTAMP';
}

/** The field at `path` in a JSON expression, with its type. */
export function typedValue(type: FieldType, json: string, path: readonly string[], place: RecordPlace): string {
  const pointer = path.map((name) => `/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
  // Strings come without quotes, all else as JSON text.
  const text = `${isString(type) ? 'json_extract_string' : 'json_extract'}(${json}, ${literal(pointer)})`;
  return exactValue(type, text, place);
}

function exactValue(type: FieldType, text: string, { number, partition, offset }: RecordPlace): string {
  const macro = EXACT[type];
  return macro === undefined ? text : `${macro}(${text}::varchar, ${number}, ${partition}, ${offset})`;
}

/**
 * The view that makes a table of a topic. `id` is that of the table function's table. All fields are read in one pass over a value, so those
 * that the query does not name are better left out of `columns`.
 */
export function topicView(name: string, id: number, table: TopicTable, columns: readonly FieldColumn[]): string {
  const json = table.isDecoded ? 'json' : table.valueType === 'BLOB' ? 'try(decode(value))' : 'value';
  const valid = table.isMixed && !table.isDecoded ? `case when json_valid(${json}) then ${json} end` : json;
  const shape: Record<string, string> = {};
  const names = new Set<string>();
  const fields = columns.map(({ path: [field], name: column, type }, index) => {
    const place = { number: id * COLUMNS_MAX + index, partition: 'partition', offset: '"offset"' };
    // The engine does not tell capitals in the names of fields.
    const isNew = !names.has(field!.toLowerCase());
    names.add(field!.toLowerCase());
    if (isNew) shape[field!] = isString(type) ? 'VARCHAR' : 'JSON';
    const value = isNew
      ? exactValue(type, `fields.${identifier(field!)}`, place)
      : typedValue(type, valid, [field!], place);
    return `${value} as ${identifier(column)}`;
  });
  const source =
    columns.length === 0
      ? `chronik_topic(${id})`
      : `(select *, from_json(${valid}, ${literal(JSON.stringify(shape))}) as fields from chronik_topic(${id}))`;
  // What people look for first comes first.
  return `create or replace view ${name} as select
  ${fields.map((each) => `${each}, `).join('')}partition as _partition, "offset" as _offset, "timestamp" as _timestamp, key as _key, value as _value,
  from_json(headers, '"MAP(VARCHAR,VARCHAR)"') as _headers, timestampType as _timestamp_type, ${literal(table.topic)} as _topic
  from ${source}`;
}
