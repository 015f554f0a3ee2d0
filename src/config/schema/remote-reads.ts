import { int, LONG_MAX, long, type Setting, string } from './setting.ts';

const changing = { update: 'cluster-wide' } as const;

/** Settings for reading records that only an object store has. */
export const remoteReadSettings: readonly Setting[] = [
  long(
    'remote.cache.bytes',
    4 * 1024 ** 3,
    'Disk space for records that were read from the object store; 0: none. Emptied while the disk is more than 90 % full.',
    { ...changing, min: 0 },
  ),
  string(
    'remote.cache.dir',
    null,
    'Folder for these records, on any disk. Default: remote-cache in the data folder. What is in it may be deleted.',
    { placeholder: 'FOLDER' },
  ),
  long(
    'remote.cache.memory.bytes',
    128 * 1024 ** 2,
    'Memory for records from the object store: those that are being read, and what was read ahead.',
    { ...changing, min: 8 * 1024 ** 2 },
  ),
  int(
    'remote.fetch.max.wait.ms',
    500,
    'How long a fetch waits for the object store. After that it returns nothing, and the next one finds what was loaded.',
    { ...changing, min: 1 },
  ),
  long(
    'remote.list.offsets.request.timeout.ms',
    30_000,
    'How long a search for a timestamp may take in the object store, unless the request has a timeout.',
    { ...changing, min: 1 },
  ),
  long(
    'remote.log.index.file.cache.total.size.bytes',
    64 * 1024 ** 2,
    'Memory for indexes of segments in the object store. Kafka has them on disk.',
    { ...changing, min: 1, kafkaDefault: '1073741824', importance: 'low' },
  ),
  long(
    'remote.log.manager.fetch.max.bytes.per.second',
    LONG_MAX,
    'Limit for all that a server reads from the object store.',
    { ...changing, min: 1 },
  ),
  int(
    'remote.log.reader.max.pending.tasks',
    100,
    'Requests to the object store that may wait for their turn. Further readers wait without loading anything.',
    { min: 1 },
  ),
  int('remote.log.reader.threads', 10, 'Requests to read from the object store that run at the same time.', {
    ...changing,
    min: 1,
  }),
];
