import { signal } from '@preact/signals';
import { request, withQuery } from '../../request.ts';

export interface TableEntry {
  /** The name as written in a query. */
  readonly name: string;
  readonly topic: string | null;
  readonly table_type: 'TOPIC' | 'METADATA';
}

export interface TableColumn {
  readonly name: string;
  readonly data_type: string;
}

/** Columns of the tables that were looked at. */
export const columnsOf = signal<ReadonlyMap<string, readonly TableColumn[]>>(new Map());
const asked = new Set<string>();

/** Loads a table's columns once. Fields added later appear at the next visit. */
export async function loadColumns(name: string): Promise<void> {
  if (asked.has(name)) return;
  asked.add(name);
  try {
    const { columns } = await request<{ columns: readonly TableColumn[] }>(`_sql/describe/${encodeURIComponent(name)}`);
    columnsOf.value = new Map([...columnsOf.value, [name, columns]]);
  } catch {
    // The query itself will say what is wrong.
    asked.delete(name);
  }
}

export function tablesPath(filter: string): string {
  return withQuery('_sql/tables', { filter, readable: true, limit: 200 });
}

/** A name as a query needs it: in quotes unless it is a plain word. */
export function asName(name: string): string {
  return /^[a-z_]\w*$/i.test(name) ? name : `"${name.replaceAll('"', '""')}"`;
}
