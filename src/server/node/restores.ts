import type { Clock, Logger, Random } from '../../base/index.ts';
import type { ClusterNode, ClusterRecovery } from '../../cluster/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { GroupCoordinator, ShareStarts } from '../../coordinator/index.ts';
import type { OwnedStore } from '../../disaster-recovery/index.ts';
import type { NewTopic } from '../../metadata/index.ts';
import type { ReplicaManager } from '../../replication/index.ts';
import type { PointServices } from '../../tiering/index.ts';
import type { Tiering } from './tiering.ts';

export interface NodeRestoresOptions {
  readonly tiering: Pick<Tiering, 'store' | 'sources'>;
  readonly cluster: ClusterNode;
  /** This process has created its data folder. */
  readonly isNewFolder: boolean;
  readonly partitions: ReplicaManager;
  readonly groups: GroupCoordinator;
  readonly shareStarts: ShareStarts;
  readonly config: LiveConfig;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** What a node with an object store does for disaster recovery. */
export interface NodeRestores extends ClusterRecovery {
  /** See BrokerServices. */
  attachTopic(topic: NewTopic): Promise<NewTopic>;
  /** The store for everything that deletes objects. */
  readonly ownedStore: OwnedStore;
  readonly points: PointServices;
  /** See ClusterSnapshots.finish. */
  finishCopies(): Promise<void>;
  close(): Promise<void>;
}

/** Starts to upload metadata and offsets to the object store, and to follow attached topics. */
export async function openRestores(options: NodeRestoresOptions): Promise<NodeRestores> {
  const { attachTopic, AttachedTopics, ClusterSnapshots, OwnedStore, Restores } = await import(
    '../../disaster-recovery/index.ts'
  );
  const { tiering, cluster, partitions, config } = options;
  const { store, sources } = tiering;
  const { metadata } = cluster;
  const services = { ...options, ...cluster, store, sources };
  sources.follow(metadata);
  const attach = (topic: NewTopic): Promise<NewTopic> => attachTopic(services, topic);
  const ownedStore = new OwnedStore({ ...services, intervalMs: () => config.number('recovery.copy.interval.ms') });
  const copies = new ClusterSnapshots({ ...services, store: ownedStore, partitions });
  const attached = new AttachedTopics({ ...services, store: ownedStore, partitions: () => partitions.all() });
  const recovery = new Restores({ ...services, ownedStore, points: copies.points, partitions, attachTopic: attach });
  return {
    attachTopic: attach,
    restoreCluster: (request, signal) => recovery.restoreCluster(request, signal),
    freeNames: () => recovery.freeNames(),
    restoreTopic: (request, signal) => recovery.restoreTopic(request, signal),
    ownedStore,
    points: copies.points,
    finishCopies: () => copies.finish(),
    async close() {
      await Promise.all([attached.close(), copies.close()]);
    },
  };
}
