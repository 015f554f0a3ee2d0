import { isSearchable, type LiveConfig } from '../../config/index.ts';
import type { LogId } from '../../log/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import type { Partition, ReplicaManager } from '../../replication/index.ts';
import { type PartObjects, partsPrefix } from '../../web/api/index.ts';
import type { SweptPartition } from './part-sweep.ts';

/** Which parts of search indexes belong into the object store, for those who upload and those who delete them. */
export class TieredParts {
  /** False before the node uploads, and while another cluster may own the store. */
  mayCopy = (): boolean => false;
  readonly #partitionPrefix: (id: LogId) => string;

  constructor(partitionPrefix: (id: LogId) => string) {
    this.#partitionPrefix = partitionPrefix;
  }

  /** Undefined unless the store has records of the partition that are this cluster's own. */
  of(partition: Partition): PartObjects | undefined {
    const [{ settings, status }, to] = [partition, storedEnd(partition)];
    const mayUpload = settings.remoteEnabled && !settings.remoteCopyDisabled && status.isLeader && this.mayCopy();
    return to === 0 ? undefined : { prefix: this.#prefixOf(partition), to, mayUpload };
  }

  *swept(
    partitions: ReplicaManager,
    metadata: Pick<MetadataView, 'topicById'>,
    config: LiveConfig,
  ): Iterable<SweptPartition> {
    for (const partition of this.mayCopy() ? partitions.all() : []) {
      const { isLeader, remoteHead, settings, log } = partition;
      if (!isLeader || remoteHead === undefined || settings.remoteSource !== '') continue;
      yield {
        prefix: this.#prefixOf(partition),
        confirmLeadership: () => partition.confirmLeadership(),
        wanted() {
          const configs = metadata.topicById(partition.topicId)?.configs;
          const isCompacted = partition.settings.cleanupCompact || log.compactedTo > 0;
          const isWanted = configs !== undefined && isSearchable(configs, config) && !isCompacted;
          return { from: log.logStartOffset, to: isWanted ? storedEnd(partition) : 0 };
        },
      };
    }
  }

  #prefixOf(id: LogId): string {
    return partsPrefix(this.#partitionPrefix(id));
  }
}

function storedEnd({ status: { remoteHead: head }, settings }: Partition): number {
  return head === undefined || head.manifest === '' || settings.remoteSource !== '' ? 0 : head.endOffset;
}
