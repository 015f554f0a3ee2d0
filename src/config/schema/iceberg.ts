import { parsePartitionBy } from '../iceberg.ts';
import { boolean, long, type Setting, string } from './setting.ts';

/** The columns that every table has, by whether their types rule out a term alone, or in a function of time. */
const NOT_ALONE = ['_timestamp', '_key', '_headers', '_value'];
const NOT_TIMES = ['_kafka_partition', '_offset', '_key', '_headers', '_is_tombstone', '_value', '_error'];

function checkPartitionBy(value: string): string | undefined {
  const terms = parsePartitionBy(value);
  if (terms === undefined) return 'a list of different columns, each alone or in year(), month(), day() or hour()';
  const wrong = terms.find(({ transform, column }) =>
    (transform === 'identity' ? NOT_ALONE : NOT_TIMES).includes(column),
  );
  if (wrong === undefined) return undefined;
  return `a list of strings, integers, booleans, dates or functions of times, such as day(_timestamp); ${wrong.column} cannot be used like this`;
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
    259_200_000,
    'How long a snapshot of the Iceberg table stays readable after the next one. At most 1000 are kept.',
    { min: 1_000 },
  ),
];
