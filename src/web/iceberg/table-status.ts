import { type TableReport, tableLagMs } from '../api/index.ts';
import type { NamedTable } from './named-tables.ts';

/** A table as the console and `chronik iceberg` show it. */
export function tableStatus(table: NamedTable, report: TableReport | undefined, nowMs: number) {
  const { name, topic, pointer, settings, writerId } = table;
  const error = settings === null ? null : errorOf(table, report);
  return {
    name,
    topic,
    state: stateOf(table, error),
    /** The node that writes the table. */
    node: writerId,
    location: pointer?.location ?? null,
    rows: pointer?.rows ?? 0,
    files: pointer?.files ?? 0,
    sizeBytes: pointer?.sizeBytes ?? 0,
    lagRecords: settings === null ? null : (report?.lagRecords ?? null),
    lagMs: settings === null ? null : tableLagMs(pointer, report, nowMs),
    /** Time of the last commit with new records. */
    committedMs: pointer?.appendedMs ?? null,
    misfitRecords: pointer?.misfitRecords ?? 0,
    missedRecords: pointer?.missedRecords ?? 0,
    error,
    warning: settings === null ? null : (report?.warning ?? null),
  };
}

export type TableStatus = ReturnType<typeof tableStatus>;

function errorOf({ writerId }: NamedTable, report: TableReport | undefined): string | null {
  return writerId === null ? 'no partition of the topic has a leader' : (report?.error ?? null);
}

function stateOf({ pointer, settings, hasTopic }: NamedTable, error: string | null) {
  if (pointer?.isDropped === true) return 'dropping';
  if (settings === null) return hasTopic ? 'stopped' : 'topic deleted';
  if (error !== null) return 'failing';
  return pointer === null || pointer.metadata === null ? 'starting' : 'writing';
}
