import type { Field, Type } from '../format/schema.ts';
import type { Columns } from '../format/table-metadata.ts';

const field = (id: number, name: string, type: Type): Field => ({ id, name, required: false, type });

/** The first columns of every table. `RowBuffer` fills them in this order. */
export const RECORD_COLUMNS: Columns = {
  fields: [
    // Iceberg reserves `_partition`: Spark refuses to select a column of that name.
    field(1, '_kafka_partition', 'int'),
    field(2, '_offset', 'long'),
    field(3, '_timestamp', 'timestamptz'),
    field(4, '_key', 'binary'),
    field(5, '_headers', {
      type: 'list',
      'element-id': 9,
      'element-required': false,
      element: { type: 'struct', fields: [field(10, 'key', 'string'), field(11, 'value', 'binary')] },
    }),
    field(6, '_is_tombstone', 'boolean'),
    field(7, '_value', 'binary'),
    field(8, '_error', 'string'),
  ],
  lastId: 11,
};

/** The column of values that have no fields, such as arrays. */
export const WHOLE_VALUE = '_decoded_value';

/** The sources of the columns `_schema_id` and `_record_type`, which come with the first record that has a schema. */
export const [SCHEMA_ID, RECORD_TYPE] = ['.schema_id', '.record_type'];

/** The source of the column `_decoded_key`, which comes with the first key that has a schema or is a JSON object. */
export const DECODED_KEY = '.decoded_key';

export function valueFields({ fields }: Columns): readonly Field[] {
  return fields.slice(RECORD_COLUMNS.fields.length);
}
