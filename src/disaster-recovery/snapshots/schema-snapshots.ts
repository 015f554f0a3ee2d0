import type { Offset } from '../../log/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import type { Partition, PartitionDirectory } from '../../replication/index.ts';
import { schemasNumber, snapshotPrefix } from '../format/keys.ts';
import { type ListedKeys, leaderOf, type SeriesStore, SnapshotSeries } from './snapshot-series.ts';

const READ_BYTES = 1_048_576;
/** Maximum snapshot size; a larger topic needs `remote.storage.enable`. Thousands of schemas take a few megabytes. */
const COPY_BYTES_MAX = 268_435_456;

export interface SchemaSnapshotsOptions {
  readonly store: SeriesStore;
  readonly metadata: MetadataView;
  readonly partitions: Pick<PartitionDirectory, 'get'>;
  /** The topic of the schema registry. */
  readonly schemaTopic: string;
}

/**
 * Writes a snapshot of the schema registry's whole topic whenever it changes, because records of other topics cannot be
 * decoded without it. Runs on the leader of its only partition.
 */
export class SchemaSnapshots {
  readonly #options: SchemaSnapshotsOptions;
  #topicId = '';
  #term = -1;
  #copiedEnd: Offset = 0;
  #series: SnapshotSeries | undefined;

  constructor(options: SchemaSnapshotsOptions) {
    this.#options = options;
  }

  get keys(): string[] {
    return this.#series?.keys ?? [];
  }

  /** Rejects with ObjectStoreError or LogError. */
  async write(signal: AbortSignal, listed?: ListedKeys): Promise<void> {
    const { store, metadata, partitions, schemaTopic } = this.#options;
    if (this.#series?.noticeLoss(listed) === true) this.#copiedEnd = -1;
    const partition = partitions.get(schemaTopic, 0);
    if (partition?.status.isLeader !== true) return;
    const { leaderEpoch } = partition.status;
    const { topicId } = partition;
    if (topicId !== this.#topicId || leaderEpoch !== this.#term || this.#series === undefined) {
      // Until it has committed in its term, a leader may not know that the last schemas are committed.
      if (!(await partition.confirmLeadership()) || partition.status.leaderEpoch !== leaderEpoch) return;
      this.#topicId = topicId;
      this.#term = leaderEpoch;
      // Write a snapshot of an empty topic too, or that of its predecessor would be restored.
      this.#copiedEnd = -1;
      this.#series = new SnapshotSeries(
        store,
        snapshotPrefix(metadata.clusterId, 'schemas', schemasNumber(topicId)),
        leaderOf(partitions, schemaTopic, 0, leaderEpoch),
        { isRare: true },
      );
    }
    const { highWatermark } = partition.status;
    if (highWatermark === this.#copiedEnd) return;
    const batches = await readAll(partition, highWatermark);
    if (batches === 'later') return;
    if (batches === undefined || (await this.#series.write(batches, signal))) this.#copiedEnd = highWatermark;
  }
}

/** The batches below `end`, or undefined if they are too large. 'later': the object store has not delivered some yet. */
async function readAll(partition: Partition, end: Offset): Promise<Buffer | undefined | 'later'> {
  const copies: Buffer[] = [];
  let bytes = 0;
  let offset = partition.status.logStartOffset;
  while (offset < end) {
    const read = await partition.read(offset, READ_BYTES, true, false);
    try {
      for (const buffer of read.buffers) copies.push(Buffer.from(buffer));
    } finally {
      read.release();
    }
    if (read.nextOffset === offset && offset < partition.status.localStartOffset) return 'later';
    if (read.nextOffset === offset) break;
    offset = read.nextOffset;
    bytes += read.sizeBytes;
    if (bytes > COPY_BYTES_MAX) return undefined;
  }
  return Buffer.concat(copies);
}
