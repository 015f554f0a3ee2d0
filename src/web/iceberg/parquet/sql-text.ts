// Iceberg's types and field ids in DuckDB's SQL.
import type { Field, Primitive, Type } from '../format/schema.ts';

const TYPES: Readonly<Partial<Record<Primitive, string>>> = { long: 'bigint', string: 'varchar', binary: 'blob' };

export function identifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

export function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/** The columns of a table or struct. */
export function definitions(fields: readonly Field[]): string {
  return fields.map(({ name, type }) => `${identifier(name)} ${typeText(type)}`).join(', ');
}

export function typeText(type: Type): string {
  if (typeof type === 'string') return TYPES[type] ?? type;
  if (type.type === 'struct') return `struct(${definitions(type.fields)})`;
  return type.type === 'list' ? `${typeText(type.element)}[]` : `map(varchar, ${typeText(type.value)})`;
}

/** The entries of the option FIELD_IDS. */
export function fieldIds(fields: readonly Field[]): string {
  return fields.map(({ id, name, type }) => `${literal(name)}: ${idsOf(id, type)}`).join(', ');
}

function idsOf(id: number, type: Type): string {
  if (typeof type === 'string') return String(id);
  const nested = (inner: string): string => `{__duckdb_field_id: ${id}, ${inner}}`;
  if (type.type === 'struct') return nested(fieldIds(type.fields));
  if (type.type === 'list') return nested(`element: ${idsOf(type['element-id'], type.element)}`);
  return nested(`key: ${type['key-id']}, value: ${idsOf(type['value-id'], type.value)}`);
}
