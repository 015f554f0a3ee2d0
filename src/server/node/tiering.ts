import type { UploadState } from '../../api/index.ts';
import type { BackgroundScheduler, Clock, Lane, Limits, Logger, MetricFamily, Random } from '../../base/index.ts';
import type { ServerConfig } from '../../config/index.ts';
import type { AttachedSources, OwnedStore } from '../../disaster-recovery/index.ts';
import type { LogManagerOptions } from '../../log/index.ts';
import { GENERATIONS_SKIPPED, type Metadata, storeTokenOf, tableNextOffset } from '../../metadata/index.ts';
import type { ObjectStore, Traffic } from '../../object-store/index.ts';
import type { Partition, PartitionMetric, ReplicaManager } from '../../replication/index.ts';
import type { PointServices, UploadSettings } from '../../tiering/index.ts';
import type { PartObjects, StoreRequest } from '../../web/api/index.ts';
import { openRemoteReads } from '../web/remote-reads.ts';
import { openConfiguredStore, openOtherStore } from './object-store.ts';
import { sweepParts } from './part-sweep.ts';
import { TieredParts } from './tiered-parts.ts';

export interface TieringDependencies {
  readonly config: ServerConfig;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Replaces the configured store. The server does not close it. */
  readonly objectStore?: ObjectStore | undefined;
  /** See ServerDependencies. */
  readonly openOtherStore?: ((url: string) => Promise<ObjectStore>) | undefined;
  /** Parent folder of the cache; undefined if the server writes nothing to disk. */
  readonly dataDir: string | undefined;
  /** See LogManagerOptions. */
  readonly defer?: ((callback: () => void) => void) | undefined;
  readonly limits: Limits;
}

/** The parts of a node that segment uploads need. */
export interface TieredNode {
  readonly nodeId: number;
  readonly partitions: ReplicaManager;
  readonly background: BackgroundScheduler;
  readonly metadata: Metadata;
  readonly ownedStore: OwnedStore;
  readonly points: PointServices;
  readonly confirmSettings: () => Promise<boolean>;
  readonly confirmedMs: () => number;
}

/** A node's use of an object store. */
export interface Tiering {
  readonly store: ObjectStore;
  /** The stores of topics that are attached from other clusters. */
  readonly sources: AttachedSources;
  readonly openRemote: LogManagerOptions['openRemote'];
  readonly families: readonly MetricFamily[];
  /** How uploads fail now, such as "unreachable"; undefined if they do not. */
  failure(): string | undefined;
  readonly partitionMetrics: readonly PartitionMetric[];
  /** Starts to upload the partitions that the node leads. Returns a function that stops the uploads. */
  copy(node: TieredNode): () => Promise<void>;
  /** Upload progress of the topic's partitions that the node leads. Empty before `copy` is called. */
  copyStates(topic: string): Promise<readonly UploadState[]>;
  /** Where the store has the parts of a partition's search index. */
  partObjects(partition: Partition): PartObjects | undefined;
  /** For the requests of the web process, which has its own client: waits for the rate limits, and counts them. */
  turnFor(request: StoreRequest): Promise<void> | undefined;
  count(traffic: Traffic): void;
  /** Closes the stores; remote records can be read until then. */
  close(): Promise<void>;
}

/**
 * Opens the configured object store; without one, loads no code and returns undefined. Throws StartError for invalid
 * settings. An unreachable store does not prevent the start.
 */
export async function openTiering(dependencies: TieringDependencies): Promise<Tiering | undefined> {
  const { config, clock, random, logger, objectStore, dataDir, defer = setImmediate } = dependencies;
  const configured = objectStore === undefined ? await openConfiguredStore(dependencies) : undefined;
  const store = objectStore ?? configured?.store;
  if (store === undefined) return undefined;
  const tiering = await import('../../tiering/index.ts');
  const { UploadStates, uploadFamilies, uploadPartitionMetrics, NodeUploader } = tiering;
  const { AttachedSources } = await import('../../disaster-recovery/index.ts');
  const sources = new AttachedSources(
    dependencies.openOtherStore ?? ((url) => openOtherStore(url, { config, clock, random })),
  );
  const reads = await openRemoteReads(sources.routed(store), { config, clock, logger, dataDir });
  const families: MetricFamily[] = [...reads.families(), ...(configured?.metrics.families() ?? [])];
  let copyStates: Tiering['copyStates'] = async () => [];
  let health: { readonly failure: string | undefined } | undefined;
  let uploads: Lane | undefined;
  const parts = new TieredParts(tiering.partitionPrefix);
  return {
    store,
    partObjects: (partition) => parts.of(partition),
    turnFor: ({ kind, bytes }) => (kind === 'upload' ? uploads?.take(bytes) : reads.turnFor(bytes, kind === 'read')),
    count: (traffic) => configured?.metrics.add(traffic),
    failure: () => health?.failure,
    sources,
    openRemote: (id, head) => reads.open(id, head),
    families,
    partitionMetrics: uploadPartitionMetrics(clock),
    copyStates: (topic) => copyStates(topic),
    copy({ nodeId, partitions, background, metadata, ownedStore, points, confirmSettings, confirmedMs }) {
      const mayCopy = (): boolean => !ownedStore.isReplaced && !ownedStore.isTakingOver;
      const copier = new NodeUploader({
        store: ownedStore,
        background,
        points,
        clock,
        random,
        logger,
        partitions: () => (mayCopy() ? partitions.all() : []),
        settings: () => uploadSettings(config),
        confirmSettings,
        confirmedMs,
        neededFrom: ({ topicId, partition, settings }) =>
          settings.iceberg === undefined ? Number.POSITIVE_INFINITY : tableNextOffset(metadata, topicId, partition),
        hasTakenOver: () => storeTokenOf(metadata).generation >= GENERATIONS_SKIPPED && !ownedStore.isStarting,
        mayDelete: () => !ownedStore.isStarting,
        isReplaced: () => ownedStore.isReplaced,
        configsOf: ({ topicId }) => Object.fromEntries(metadata.topicById(topicId)?.configs ?? []),
        hasTopic: (topicId) => metadata.topicById(topicId) !== undefined,
        deletedTopics: {
          list: () => (metadata.controllerId === nodeId && !ownedStore.isReplaced ? deletedTopics(metadata) : []),
          forget: (id) => metadata.propose([{ kind: 'topic-objects-deleted', id }]),
        },
        defer: (callback) => void defer(callback),
        limits: dependencies.limits,
      });
      health = copier.health;
      uploads = copier.lane;
      families.push(...uploadFamilies(copier));
      const states = new UploadStates(copier, clock, mayCopy);
      copyStates = (topic) =>
        states.of((metadata.topic(topic)?.partitions ?? []).flatMap((_, index) => partitions.get(topic, index) ?? []));
      copier.start();
      parts.mayCopy = mayCopy;
      const swept = () => (ownedStore.isStarting ? [] : parts.swept(partitions, metadata, config));
      const orphanSearchMs = (): number => uploadSettings(config).orphanSearchMs;
      const sweep = sweepParts({ store: ownedStore, partitions: swept, orphanSearchMs, clock, logger });
      return async () => void (await Promise.all([copier.close(), sweep.close()]));
    },
    async close() {
      await reads.close();
      await sources.close();
      await configured?.store.close();
    },
  };
}

function uploadSettings(config: ServerConfig): UploadSettings {
  return {
    intervalMs: config.number('remote.log.manager.task.interval.ms'),
    partitionsMax: config.number('remote.log.manager.copier.thread.pool.size'),
    bytesPerSecondMax: config.share('remote.log.manager.copy.max.bytes.per.second'),
    orphanSearchMs: config.number('remote.log.manager.orphan.search.interval.ms'),
  };
}

/** Lists deleted topics that still have objects, except topics restored under their old id. */
function deletedTopics({ state }: Metadata): readonly { readonly topic: string; readonly topicId: string }[] {
  const deleted = [...state.topicsWithObjects].map(([topicId, topic]) => ({ topic, topicId }));
  return deleted.filter(({ topicId }) => state.topicById(topicId) === undefined);
}
