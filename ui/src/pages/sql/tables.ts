import { signal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { type Loaded, useLoad } from '../../load.ts';
import { request, withQuery } from '../../request.ts';
import type { TopicRow } from '../topics/types.ts';
import type { TableColumn } from './complete.ts';

const LISTED_MAX = 200;
const CURRENT = '__current';

export interface TableEntry {
  /** The name as written in a query. */
  readonly name: string;
  readonly topic: string | null;
  readonly table_type: 'TOPIC' | 'VIEW' | 'METADATA';
}

/** Columns of the tables that were looked at. */
export const columnsOf = signal<ReadonlyMap<string, readonly TableColumn[]>>(new Map());
const asked = new Set<string>();

/** Makes each table's columns load again, with the fields that were added meanwhile. */
export function forgetColumns(): void {
  asked.clear();
}

/** Loads a table's columns once. */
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

/** The table with the current record of each key. Every topic has one. */
function currentName(name: string): string {
  return name.replace(/"?$/, `${CURRENT}$&`);
}

export function tablesPath(filter: string): string {
  return withQuery('_sql/tables', { filter, readable: true, limit: LISTED_MAX });
}

interface Tables extends Pick<Loaded<unknown>, 'error' | 'reload'> {
  readonly tables: readonly TableEntry[] | undefined;
  /** Tables that match, but are not listed. */
  readonly moreCount: number;
}

/** The tables with this in their names. A compacted topic is followed by the table of its current records. */
export function useTables(typed: string): Tables {
  const filter = typed.replace(/_+current$/i, '');
  const { data, error, reload } = useLoad<{ total: number; tables: readonly TableEntry[] }>(tablesPath(filter));
  const topics = useLoad<{ topics: readonly TopicRow[] }>(withQuery('_api/topics', { filter, limit: LISTED_MAX })).data;
  const tables = useMemo(() => {
    const compacted = new Set(
      topics?.topics.flatMap((each) => (each.cleanupPolicy?.includes('compact') ? each.name : [])),
    );
    const names = new Set(data?.tables.map(({ name }) => name));
    return data?.tables.flatMap((table) => {
      const current = { ...table, name: currentName(table.name) };
      const isListed = table.topic !== null && (compacted.has(table.topic) || filter !== typed);
      return isListed && !names.has(current.name) ? [table, current] : table;
    });
  }, [data, topics, typed]);
  return { tables, moreCount: data === undefined ? 0 : data.total - data.tables.length, error, reload };
}
