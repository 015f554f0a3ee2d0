import type { ScanRange } from '../../scan/index.ts';
import { commonShape, type Shape } from '../../store/index.ts';
import { TIMESTAMP_MS_MAX } from '../duck/types.ts';
import { INSTANT_MACRO } from '../duck/zone.ts';
import type { Condition } from '../engine/bounds.ts';
import { isOnlyTestedForNull } from '../engine/query-forms.ts';
import type { Syntax } from '../engine/syntax.ts';
import { DECODED_KEY, DECODED_VALUE, type TopicTable } from '../engine/topic-table.ts';
import type { ViewColumns } from '../engine/topic-view.ts';
import { literal, namedValues, type TypedValues } from '../engine/typed-values.ts';
import type { FieldType } from '../types/field-type.ts';
import type { DescribedPart } from './parquet-rows.ts';
import type { StoredTopic } from './stored-topic.ts';
import { type Stored, StoredValues, storedField } from './stored-values.ts';

const ROW = 'chronik_row';

export interface ViewParts {
  readonly id: number;
  readonly table: TopicTable;
  readonly columns: ViewColumns;
  readonly typed: TypedValues;
  /** The view is limited by `_timestamp`, whether or not the query names it. */
  readonly hasWindow: boolean;
  readonly conditions: readonly Condition[];
}

/**
 * The rows of some parts of a topic, with the columns of `topicView`. Those that `syntax` does not name fail if they are
 * used, which saves planning them and checking their files. `scanned`: single records to leave out.
 */
export async function storedRows(
  stored: StoredTopic,
  parts: readonly DescribedPart[],
  { id, table, columns, typed, hasWindow }: ViewParts,
  syntax: Syntax,
  scanned: readonly ScanRange[],
): Promise<string> {
  const values = new StoredValues(id, typed);
  const shapes = parts.map(({ description }) => description.shape);
  const root: Stored = { shape: commonShape(shapes, false), path: [], row: ROW };
  const isNamed = (name: string): boolean =>
    syntax.hasStar || syntax.words.has(name.toLowerCase()) || (hasWindow && name === '_timestamp');
  const hasSynonyms = (columns.synonyms?.size ?? 0) > 0;
  const value = storedField(root, 'value');
  const fields = [...columns.fields].map(([name, type]) => {
    const isUsed = hasSynonyms || isNamed(columns.names.get(name)!);
    return values.value(type, isUsed ? storedField(value, name) : { ...value, shape: GAP });
  });
  const decoded = (side: 'key' | 'value', name: string, type: FieldType | undefined): string[] => {
    if (type === undefined) return [];
    const lacks = values.column(storedField(root, `_lacks_${side}`), 'boolean') ?? 'null';
    const at = isNamed(name) ? storedField(root, side) : { ...value, shape: GAP };
    return [`case when ${lacks} is null then ${values.value(type, at)} end as ${name}`];
  };
  const isKnown =
    columns.newFields === 'ignored' || !syntax.hasStar ? 'true' : values.withoutOthers(value, [...table.fields.keys()]);
  const topic = literal(table.topic);
  const selected = [
    ...namedValues(columns.fields, columns.names, fields, columns.synonyms).map(([name, each]) => `${each} as ${name}`),
    'partition as _partition, "offset" as _offset',
    ...Object.entries(recordColumns(values, root, table, syntax)).map(
      ([name, [type, expression]]) => `${isNamed(name) ? expression() : `${values.unstored}::${type}`} as ${name}`,
    ),
    `${columns.newFields === 'in results' ? `case when ${isKnown} then ${topic} end` : topic} as _topic`,
    ...decoded('key', DECODED_KEY, columns.decodedKey),
    ...decoded('value', DECODED_VALUE, columns.decodedValue),
  ];
  // The checks of types name the record by these columns.
  const [partition, offset] = ['_partition', '_offset'].map(
    (name) => values.column(storedField(root, name), 'integer')!,
  );
  const rows = await stored.source(parts, values.used);
  const left = [...Map.groupBy(scanned, (each) => each.partition)].map(
    ([number, own]) => `(${partition} <> ${number} or ${offset} not in (${own.map(({ from }) => from).join(', ')}))`,
  );
  const isLeft = ['true', ...left].join(' and ');
  const source = `(select *, ${partition}::integer as partition, ${offset}::bigint as "offset" from (${rows}) ${ROW} where ${isLeft}) ${ROW}`;
  return `select ${selected.join(',\n')} from ${source}${columns.newFields === 'in records' ? ` where ${isKnown}` : ''}`;
}

const GAP: Shape = { columns: {}, gap: 'all' };

/** The type and the expression of the columns after `_offset` that every topic has, in the order of `topicView`. */
function recordColumns(
  values: StoredValues,
  root: Stored,
  { keyType, valueType }: TopicTable,
  syntax: Syntax,
): Record<string, readonly [type: string, expression: () => string]> {
  const column = (name: string, kind: Parameters<StoredValues['column']>[1]): string => {
    const at = storedField(root, name);
    return at.shape?.gap === undefined ? (values.column(at, kind) ?? 'null') : values.unstored;
  };
  const key = (): string => {
    const [text, bytes] = [`${column('_key', 'string')}::varchar`, column('_key', 'bytes')];
    if (keyType === 'BLOB') return `coalesce(encode(${text}), from_base64(${bytes}::varchar))`;
    return bytes === 'null' ? text : `case when ${bytes} is null then ${text} else ${values.unstored} end`;
  };
  const anyValue = isOnlyTestedForNull(syntax, '_value') ? "''" : values.unstored;
  const ms = (): string => `${column('_timestamp', 'integer')}::bigint`;
  return {
    _timestamp: [
      'timestamp',
      () =>
        `${INSTANT_MACRO}(make_timestamp(case when ${ms()} between 0 and ${TIMESTAMP_MS_MAX} then ${ms()} * 1000 end))`,
    ],
    _key: [keyType, key],
    _value: [
      valueType,
      () => `(case when ${column('_is_tombstone', 'boolean')} is null then ${anyValue} end)::${valueType}`,
    ],
    _headers: [
      'map(varchar, varchar)',
      () => `from_json(coalesce(${column('_headers', 'string')}::varchar, '{}'), '"MAP(VARCHAR,VARCHAR)"')`,
    ],
    _timestamp_type: [
      'varchar',
      () => `case when ${column('_is_append_time', 'boolean')} is null then 'CreateTime' else 'LogAppendTime' end`,
    ],
  };
}
