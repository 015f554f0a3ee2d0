// Release 0.4 wrote Connect's types as they were sent, such as a date as a number. Its columns keep getting those values.
import type { Field, Type } from '../format/schema.ts';
import { columnsOf, type TableMetadata } from '../format/table-metadata.ts';
import { sourceName } from './evolution.ts';
import { valueFields, WHOLE_VALUE } from './record-columns.ts';

/** A table property: the highest field id at the first append of a later release. */
const LAST_EARLIER_ID = 'chronik.last-untyped-field-id';

export function withEarlierColumnsMarked(metadata: TableMetadata): TableMetadata {
  const properties = { [LAST_EARLIER_ID]: String(metadata['last-column-id']), ...metadata.properties };
  return { ...metadata, properties };
}

/** Whether the field with these names goes to such a column, or into the JSON text of one. */
export function hasEarlierColumn(metadata: TableMetadata, path: readonly string[]): boolean {
  const lastId = Number(metadata.properties[LAST_EARLIER_ID]);
  const isIn = (fields: readonly Field[], [name, ...rest]: readonly string[]): boolean =>
    fields.some((field) => field.id <= lastId && sourceName(field) === name && takes(field.type, rest));
  const takes = (type: Type, rest: readonly string[]): boolean => {
    if (rest.length === 0 || typeof type === 'string') return true;
    if (type.type === 'struct') return isIn(type.fields, rest);
    return takes(type.type === 'list' ? type.element : type.value, rest);
  };
  const fields = valueFields(columnsOf(metadata));
  return isIn(fields, path) || isIn(fields, [WHOLE_VALUE, ...path]);
}
