import { IN_WAL_FOLDER } from '../../log/index.ts';
import { StartError } from '../start-error.ts';
import { listFolder } from './list-folder.ts';

/** The first file that this server writes to a data folder. */
const OWN_FILE = 'format';
/** Exists in every data folder of Apache Kafka. */
const KAFKA_FILE = 'meta.properties';
/** Kafka and this server name the folders of partitions alike; the log deletes those that it does not know. */
const PARTITION_FOLDER = /^.+-\d+$/;

/**
 * Rejects a folder with the data of another program, such as the one that a Kafka server.properties names. Throws
 * StartError.
 */
export async function refuseForeignData(folder: string): Promise<void> {
  const entries = await listFolder(folder);
  if (entries.some(({ name }) => name === OWN_FILE)) return;
  if (entries.some((entry) => entry.isFile() && entry.name === IN_WAL_FOLDER)) {
    throw new StartError(
      `${folder} holds only a write-ahead log. Name it in wal.dir, and the data folder in data.dir.`,
    );
  }
  const foreign =
    entries.find(({ name }) => name === KAFKA_FILE) ??
    entries.find((entry) => entry.isDirectory() && PARTITION_FOLDER.test(entry.name));
  if (foreign === undefined) return;
  const owner = foreign.name === KAFKA_FILE ? 'data of Apache Kafka' : 'something else';
  throw new StartError(
    `${folder} contains ${owner} (${foreign.name}), which this server cannot read and would remove. Name an empty folder in data.dir or log.dirs.`,
  );
}
