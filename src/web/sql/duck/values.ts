import {
  DuckDBArrayValue,
  DuckDBBlobValue,
  DuckDBDecimalValue,
  DuckDBListValue,
  DuckDBMapValue,
  type DuckDBStructType,
  DuckDBStructValue,
  DuckDBTimestampTZValue,
  type DuckDBType,
  DuckDBTypeId,
  DuckDBUnionValue,
  type DuckDBValue,
} from '@duckdb/node-api';

// Times are shown in UTC, whatever the zone of this machine.
DuckDBTimestampTZValue.timezoneOffsetInMinutes = 0;

const TIMESTAMPS: ReadonlySet<unknown> = new Set(
  Object.entries(DuckDBTypeId).flatMap(([name, id]) => (name.startsWith('TIMESTAMP') ? [id] : [])),
);

/** A value as JSON text: numbers with all their digits, times in ISO 8601, bytes in Base64. */
export function jsonOf(value: DuckDBValue, type: DuckDBType, isZoned: boolean): string {
  if (value === null) return 'null';
  switch (typeof value) {
    case 'boolean':
    case 'bigint':
      return String(value);
    case 'number':
      return Number.isFinite(value) ? String(value) : `"${value}"`;
    case 'string':
      return type.alias === 'JSON' ? oneLineOfJson(value) : JSON.stringify(value);
  }
  if (value instanceof DuckDBDecimalValue) return value.toString();
  if (value instanceof DuckDBListValue || value instanceof DuckDBArrayValue) {
    const { valueType } = type as DuckDBType & { readonly valueType: DuckDBType };
    return `[${value.items.map((item) => jsonOf(item, valueType, isZoned)).join(',')}]`;
  }
  if (value instanceof DuckDBStructValue) {
    const { entryNames, entryTypes } = type as DuckDBStructType;
    const entry = (name: string, index: number): string =>
      `${JSON.stringify(name)}:${jsonOf(Object.hasOwn(value.entries, name) ? value.entries[name]! : null, entryTypes[index]!, isZoned)}`;
    return `{${entryNames.map(entry).join(',')}}`;
  }
  if (type.typeId === DuckDBTypeId.STRUCT) {
    // A tuple, such as (1, 'a').
    const { items } = value as unknown as DuckDBListValue;
    return `[${items.map((item, index) => jsonOf(item, type.entryTypes[index]!, isZoned)).join(',')}]`;
  }
  if (value instanceof DuckDBMapValue) {
    const { keyType, valueType } = type as DuckDBType & {
      readonly keyType: DuckDBType;
      readonly valueType: DuckDBType;
    };
    return `{${value.entries.map((each) => `${JSON.stringify(textOf(each.key, keyType, isZoned) ?? 'null')}:${jsonOf(each.value, valueType, isZoned)}`).join(',')}}`;
  }
  if (value instanceof DuckDBUnionValue) {
    const { memberTags, memberTypes } = type as DuckDBType & {
      readonly memberTags: readonly string[];
      readonly memberTypes: readonly DuckDBType[];
    };
    return jsonOf(value.value, memberTypes[memberTags.indexOf(value.tag)]!, isZoned);
  }
  return JSON.stringify(textOf(value, type, isZoned));
}

/** Returns the engine's JSON on one line. Text that only the engine accepts as JSON, such as NaN, becomes a string. */
function oneLineOfJson(text: string): string {
  try {
    if (/NaN|Inf|,\s*[\]}]/i.test(text)) JSON.parse(text);
    return text.replaceAll(/[\r\n]/g, ' ');
  } catch {
    return JSON.stringify(text);
  }
}

/** Formats a value for display and CSV; nested values as JSON. */
export function textOf(value: DuckDBValue, type: DuckDBType, isZoned: boolean): string | null {
  if (value === null) return null;
  if (typeof value !== 'object') return String(value);
  if (value instanceof DuckDBBlobValue) return Buffer.from(value.bytes).toString('base64');
  if (TIMESTAMPS.has(type.typeId)) return isoTime(value.toString(), isZoned);
  if (
    value instanceof DuckDBListValue ||
    value instanceof DuckDBArrayValue ||
    value instanceof DuckDBStructValue ||
    type.typeId === DuckDBTypeId.STRUCT ||
    value instanceof DuckDBMapValue ||
    value instanceof DuckDBUnionValue
  )
    return jsonOf(value, type, isZoned);
  return value.toString();
}

/**
 * `2026-01-31 12:00:00.5+00` is 2026-01-31T12:00:00.5Z. Infinity and years before Christ stay as they are. In a query
 * with a time zone (`isZoned`), a plain timestamp is not in UTC and gets no Z.
 */
function isoTime(text: string, isZoned: boolean): string {
  const match = /^(\d{4,}-\d\d-\d\d) (\d\d:\d\d:\d\d(?:\.\d+)?)(\+00)?$/.exec(text);
  return match === null ? text : `${match[1]}T${match[2]}${isZoned && match[3] === undefined ? '' : 'Z'}`;
}
