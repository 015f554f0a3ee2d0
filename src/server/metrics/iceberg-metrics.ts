import type { Clock, MetricFamily } from '../../base/index.ts';
import { type IcebergTable, type TableReport, tableLagMs } from '../../web/api/index.ts';
import type { IcebergTables } from '../node/iceberg-tables.ts';

/** Metrics of the Iceberg tables that this node writes. */
export function icebergFamilies(tables: IcebergTables, clock: Clock): readonly MetricFamily[] {
  const family = (
    name: string,
    type: MetricFamily['type'],
    help: string,
    figureOf: (table: IcebergTable, report: TableReport | undefined) => number | null | undefined,
  ): MetricFamily => ({
    name,
    type,
    help,
    collect: () =>
      tables.own().flatMap((table) => {
        const value = figureOf(table, tables.reports.get(table.id));
        return typeof value === 'number' ? [{ labels: { topic: table.topic }, value }] : [];
      }),
  });
  return [
    family(
      'chronik_iceberg_lag_records',
      'gauge',
      'Committed offsets that the Iceberg table lacks.',
      (_, report) => report?.lagRecords,
    ),
    family(
      'chronik_iceberg_lag_seconds',
      'gauge',
      'Time since the Iceberg table was last known to have all records.',
      ({ pointer }, report) => tableLagMs(pointer, report, clock.wallMs()) / 1_000,
    ),
    family(
      'chronik_iceberg_commit_interval_seconds',
      'gauge',
      'The lag that the settings of the topic allow.',
      ({ settings }) => settings!.commitIntervalMs / 1_000,
    ),
    family('chronik_iceberg_failing', 'gauge', '1 while the Iceberg table cannot be written.', (_, report) =>
      Number(typeof report?.error === 'string'),
    ),
    family(
      'chronik_iceberg_misfit_records_total',
      'counter',
      'Rows that have an _error.',
      ({ pointer }) => pointer?.misfitRecords,
    ),
    family(
      'chronik_iceberg_missed_records_total',
      'counter',
      'Offsets that were deleted before the Iceberg table got them.',
      ({ pointer }) => pointer?.missedRecords,
    ),
  ];
}
