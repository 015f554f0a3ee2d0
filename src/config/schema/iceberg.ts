import { parsePartitionBy } from '../iceberg.ts';
import { boolean, long, type Setting, string } from './setting.ts';

function checkPartitionBy(value: string): string | undefined {
  if (parsePartitionBy(value) !== undefined) return undefined;
  return 'a list of different columns, each alone or in year(), month(), day() or hour()';
}

/** Topic settings for the Iceberg table of a topic. */
export const icebergSettings: readonly Setting[] = [
  boolean('iceberg.enable', false, 'Whether the records are also written to an Iceberg table in the object store.'),
  long('iceberg.commit.interval.ms', 300_000, 'How long new records may wait until the Iceberg table gets them.', {
    min: 1_000,
  }),
  string(
    'iceberg.partition.by',
    'day(_timestamp)',
    'Columns by which new files of the Iceberg table are partitioned, each alone or in year(), month(), day() or hour(); empty: none.',
    { check: checkPartitionBy },
  ),
  long(
    'iceberg.snapshot.retention.ms',
    3_600_000,
    'How long a snapshot of the Iceberg table stays readable after the next one. At most 1000 are kept.',
    { min: 1_000 },
  ),
];
