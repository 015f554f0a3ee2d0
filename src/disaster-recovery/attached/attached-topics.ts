import type { Clock, Logger } from '../../base/index.ts';
import { IntervalTask } from '../../base/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { RemoteHead } from '../../log/index.ts';
import type { Metadata, MetadataChange } from '../../metadata/index.ts';
import { ObjectStoreError } from '../../object-store/index.ts';
import type { Partition } from '../../replication/index.ts';
import { decodeManifest, isBackupKey, manifestKey, manifestsPrefix, topicPrefix } from '../../tiering/index.ts';
import type { OwnedStore } from '../snapshots/owned-store.ts';
import { backupProblem } from '../source/backups.ts';
import { headOf } from './attach-topic.ts';
import type { AttachedSources } from './attached-sources.ts';
import { parseSourceAddress } from './source-address.ts';
import { isDeleted, newestManifest } from './source-topic.ts';

/** A partition whose leader can update its remote head. */
export interface HeadedPartition extends Partition {
  readonly remoteHead: RemoteHead | undefined;
  proposeRemoteHead(head: RemoteHead): Promise<boolean>;
}

export interface AttachedTopicsOptions {
  /** This cluster's store, which holds duplicates of the sources' manifests. */
  readonly store: OwnedStore;
  readonly sources: AttachedSources;
  readonly metadata: Metadata;
  readonly partitions: () => Iterable<HeadedPartition>;
  readonly config: LiveConfig;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Follows the sources of the attached partitions that this node leads. */
export class AttachedTopics {
  readonly #options: AttachedTopicsOptions;
  readonly #task: IntervalTask;
  readonly #stopListening: () => void;
  /** Key of the last source manifest processed for each partition, with the leader's term at that time. */
  readonly #seen = new WeakMap<HeadedPartition, { readonly term: number; readonly version: string }>();
  readonly #failing = new Set<string>();
  #counter = 0;

  constructor(options: AttachedTopicsOptions) {
    const { clock, config, metadata } = options;
    this.#options = options;
    const intervalMs = (): number => config.number('remote.source.interval.ms');
    this.#task = new IntervalTask({ clock, intervalMs, run: (signal) => this.#followAll(signal) });
    this.#stopListening = metadata.onChange((change) => this.#onChange(change));
  }

  close(): Promise<void> {
    this.#stopListening();
    return this.#task.close();
  }

  async #followAll(signal: AbortSignal): Promise<void> {
    for (const partition of [...this.#options.partitions()]) {
      if (partition.settings.remoteSource === '' || !partition.status.isLeader || signal.aborted) continue;
      const name = `${partition.topicId}/${partition.partition}`;
      try {
        await this.#follow(partition);
        this.#failing.delete(name);
      } catch (error) {
        if (signal.aborted) return;
        const { topic, partition: number, settings } = partition;
        const fields = { topic, partition: number, source: settings.remoteSource, err: error };
        if (!this.#failing.has(name))
          this.#options.logger.warn(fields, 'the source of an attached topic cannot be read');
        this.#failing.add(name);
      }
    }
  }

  async #follow(partition: HeadedPartition): Promise<void> {
    const { store, sources } = this.#options;
    const source = parseSourceAddress(partition.settings.remoteSource);
    if (source === undefined) return;
    const { leaderEpoch } = partition.status;
    const seen = this.#seen.get(partition);
    const known = seen?.term === leaderEpoch ? seen.version : undefined;
    const id = { topic: source.topic, topicId: source.topicId, partition: partition.partition };
    const sourceStore = await sources.open(source.url);
    const found = await newestManifest(sourceStore, id, known);
    if (found === undefined) {
      if (await isDeleted(sourceStore, id)) await this.#dropRecords(partition, leaderEpoch);
      else if (known !== undefined && (await this.#lacksManifest(partition))) this.#seen.delete(partition);
      return;
    }
    const own = { topic: partition.topic, topicId: partition.topicId, partition: partition.partition };
    const key = manifestKey(own, { term: leaderEpoch, counter: this.#counter++ });
    const manifest = decodeManifest(found.bytes, found.key);
    const problem = isBackupKey(found.key) && (await backupProblem(sourceStore, id, [manifest], { isWhole: false }));
    if (problem) throw new Error(problem);
    const head = keepingEnd(headOf(manifest, key, partition.status.logEndOffset), partition);
    await store.put(key, found.bytes);
    if (!(await proposeInTerm(partition, leaderEpoch, head))) return;
    this.#seen.set(partition, { term: leaderEpoch, version: found.version });
    await this.#removeOlder(manifestsPrefix(own), key);
  }

  /** The duplicate may have been deleted, or written below a disk that was mounted later. */
  async #lacksManifest({ remoteHead }: HeadedPartition): Promise<boolean> {
    try {
      if (remoteHead !== undefined) await this.#options.store.get(remoteHead.manifest, { from: 0, to: 1 });
      return false;
    } catch (error) {
      // Other errors are not those of the source, and prove nothing.
      return error instanceof ObjectStoreError && error.reason === 'missing';
    }
  }

  /** Empties a partition whose source objects were deleted. The records return if the source was only unreachable. */
  async #dropRecords(partition: HeadedPartition, term: number): Promise<void> {
    const head = partition.remoteHead;
    if (head === undefined || head.startOffset === head.endOffset) return;
    if (!(await proposeInTerm(partition, term, { ...head, startOffset: head.endOffset, sizeBytes: 0 }))) return;
    this.#seen.delete(partition);
    const { topic, partition: number, settings } = partition;
    this.#options.logger.warn(
      { topic, partition: number, source: settings.remoteSource },
      'the source of an attached partition was deleted, so the partition has no records any more',
    );
  }

  async #removeOlder(prefix: string, newest: string): Promise<void> {
    const { store } = this.#options;
    if (store.isStarting) return;
    const older: string[] = [];
    for await (const { key } of store.list(prefix)) if (key < newest) older.push(key);
    if (older.length > 0) await store.remove(older);
  }

  /** Removes the manifests of a deleted topic; its source stays as it is. */
  #onChange(change: MetadataChange): void {
    const { metadata, logger } = this.#options;
    if (change.kind !== 'topic-deleted' || metadata.controllerId !== metadata.nodeId) return;
    const { name: topic, id: topicId, configs } = change.topic;
    if (parseSourceAddress(configs.get('remote.source') ?? '') === undefined) return;
    const folder = topicPrefix({ topic, topicId });
    this.#removeAll(folder).catch((error: unknown) => {
      logger.warn({ topic, folder, err: error }, 'the manifests of a detached topic are not deleted');
    });
  }

  async #removeAll(folder: string): Promise<void> {
    const { store } = this.#options;
    const keys: string[] = [];
    for await (const { key } of store.list(folder)) keys.push(key);
    if (keys.length > 0) await store.remove(keys);
  }
}

/** In a later term, another leader may have committed a newer head meanwhile. */
async function proposeInTerm(partition: HeadedPartition, term: number, head: RemoteHead): Promise<boolean> {
  return partition.status.leaderEpoch === term && partition.proposeRemoteHead(head);
}

/**
 * A source ends before what was shown if it never committed a manifest, or has lost records. A log cannot become
 * shorter, so reads of the difference fail until the source has it again. Such a manifest can also be an old one from
 * a listing that lags, so it brings no deleted records back.
 */
function keepingEnd(head: RemoteHead, { status, remoteHead }: HeadedPartition): RemoteHead {
  const { logEndOffset } = status;
  if (head.endOffset >= logEndOffset) return head;
  const startOffset = Math.max(head.startOffset, remoteHead?.startOffset ?? 0);
  return { ...head, startOffset, endOffset: logEndOffset, beginAt: logEndOffset };
}
