import { int, LONG_MAX, long, type Setting } from './setting.ts';

/** Kafka's settings for copying segments to an object store. */
export const uploadSettings: readonly Setting[] = [
  int(
    'remote.log.manager.copier.thread.pool.size',
    10,
    'Partitions that a server copies to the object store at the same time.',
    { min: 1, update: 'cluster-wide' },
  ),
  long(
    'remote.log.manager.copy.max.bytes.per.second',
    LONG_MAX,
    'Limit for all copies of a server to the object store.',
    { min: 1, update: 'cluster-wide' },
  ),
  long(
    'remote.log.manager.orphan.search.interval.ms',
    24 * 3_600_000,
    'How often the leader of a partition looks for objects that a crash has left in the object store.',
    { min: 1, importance: 'low' },
  ),
  long(
    'remote.log.manager.task.interval.ms',
    30_000,
    'How often a server looks for segments to copy to the object store, or to delete there.',
    { min: 1 },
  ),
];
