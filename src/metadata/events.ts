import type { Uuid } from '../base/index.ts';
import type { RemoteHead } from '../log/index.ts';
import type { NodeId, ReplicaId, Term } from '../raft/index.ts';
import type { Assignment } from './assignment.ts';
import { ClusterError } from './cluster-error.ts';

/**
 * A metadata change, as recorded in `__meta`. Events stay readable: a kind never changes its meaning. A new kind, or a
 * field that must not be ignored, requires a new feature level.
 */
export type MetadataEvent =
  | {
      readonly kind: 'cluster-created';
      readonly clusterId: string;
      /** The initial members, which are fenced until they register. Absent if a single node created the cluster. */
      readonly founders?: readonly NewMember[];
      readonly featureLevel?: number;
      /** True if `balancer.enable=auto` means on. Older releases, which have no balancer, ignore it. */
      readonly balances?: boolean;
    }
  | {
      readonly kind: 'broker-registered';
      readonly nodeId: NodeId;
      readonly host: string;
      readonly port: number;
      readonly rack: string | null;
      /** See EventLoop. Older releases ignore it. */
      readonly owner?: NodeId;
      /** All addresses for clients, by listener: `PLAINTEXT://host:9092,SSL://host:9093`. Older releases ignore it. */
      readonly listeners?: string;
      /** This and the following fields are absent if a release that ran only single nodes wrote the event. */
      readonly raftHost?: string;
      readonly raftPort?: number;
      readonly directoryId?: Uuid;
      /** Identifies one run of the process. */
      readonly incarnation?: Uuid;
      readonly release?: string;
      readonly featureLevelMin?: number;
      readonly featureLevelMax?: number;
      /** True if the member does not serve clients yet. */
      readonly fenced?: boolean;
    }
  | { readonly kind: 'broker-fenced'; readonly nodeId: NodeId }
  | { readonly kind: 'broker-unfenced'; readonly nodeId: NodeId }
  /** A member came back with an empty data folder: its replicas are lost and must not vote in their groups any more. */
  | { readonly kind: 'broker-replaced'; readonly nodeId: NodeId; readonly directoryId: Uuid }
  /**
   * The log of a replica is damaged: its group, possibly that of `__meta`, must remove it, so that it can join again as
   * a new replica.
   */
  | { readonly kind: 'replica-damaged'; readonly id: Uuid; readonly partition: number; readonly nodeId: NodeId }
  /** Starts the removal of a node, which ends when all its replicas have moved away, or cancels it. */
  | { readonly kind: 'broker-draining'; readonly nodeId: NodeId; readonly draining: boolean }
  | { readonly kind: 'broker-removed'; readonly nodeId: NodeId }
  /** The members that the group of `__meta` should have. */
  | { readonly kind: 'metadata-members'; readonly voters: readonly NodeId[]; readonly learners: readonly NodeId[] }
  /** The node starts with an empty log of `__meta`, which gets this id. From feature level 8 on. */
  | { readonly kind: 'metadata-replica'; readonly nodeId: NodeId; readonly replicaId: ReplicaId }
  | { readonly kind: 'leaders-changed'; readonly topics: readonly LeadersOfTopic[] }
  /** Starts a reassignment of the partition to these replicas, the preferred leader first. */
  | {
      readonly kind: 'partition-reassigned';
      readonly id: Uuid;
      readonly partition: number;
      readonly replicas: readonly NodeId[];
    }
  /** The group of the partition consists of exactly these replicas: other nodes may delete their logs of it. */
  | {
      readonly kind: 'reassignment-completed';
      readonly id: Uuid;
      readonly partition: number;
      readonly replicas: readonly NodeId[];
    }
  /** Replicas that lost their data have left the group: they may join it again with an empty log. */
  | {
      readonly kind: 'lost-replicas-left';
      readonly id: Uuid;
      readonly partition: number;
      readonly nodes: readonly NodeId[];
      /** The nodes have their logs again instead, which keep their replica ids. */
      readonly isBack?: boolean;
    }
  /** Gives up all replicas of a partition. It continues with a new log on this node, which begins with `head`. */
  | {
      readonly kind: 'partition-restarted';
      readonly id: Uuid;
      readonly partition: number;
      readonly nodeId: NodeId;
      readonly head: RemoteHead;
    }
  /** In snapshots and recoveries: the assignment of a partition that has changed since the partition was created. */
  | ({ readonly kind: 'partition-assignment'; readonly id: Uuid; readonly partition: number } & Omit<
      Assignment,
      'target' | 'hasInitialVoters'
    > & { readonly target: readonly NodeId[] | null; readonly founding?: boolean })
  /** A no-op. Its commit proves that the writer was the controller, and shows how far the log reaches. */
  | { readonly kind: 'confirmed' }
  /** Raises the feature level to one that all members support. */
  | { readonly kind: 'feature-level'; readonly level: number }
  | {
      readonly kind: 'topic-created';
      readonly id: Uuid;
      readonly name: string;
      readonly internal: boolean;
      /** Replicas of each partition, the preferred leader first. */
      readonly replicas: readonly (readonly NodeId[])[];
      readonly configs: Readonly<Record<string, string>>;
      /** See NewTopic. */
      readonly firstHeads?: readonly (RemoteHead | null)[];
    }
  | { readonly kind: 'topic-deleted'; readonly id: Uuid }
  /** The object store may have objects of a deleted topic, until `topic-objects-deleted`. */
  | { readonly kind: 'topic-objects-left'; readonly id: Uuid; readonly name: string }
  | { readonly kind: 'topic-objects-deleted'; readonly id: Uuid }
  | { readonly kind: 'partitions-added'; readonly id: Uuid; readonly replicas: readonly (readonly NodeId[])[] }
  | {
      readonly kind: 'configs-changed';
      readonly resourceType: number;
      readonly resourceName: string;
      /** null: the key is deleted. */
      readonly changes: Readonly<Record<string, string | null>>;
    }
  /** All producer ids below `next` are taken. */
  | { readonly kind: 'producer-ids-allocated'; readonly next: number };

/** A member of a cluster that several nodes create together. */
export interface NewMember {
  readonly nodeId: NodeId;
  readonly directoryId: Uuid;
  readonly raftHost: string;
  readonly raftPort: number;
}

/** Leader (-1: none) and ISR of a partition. A tuple, since there are thousands of them. */
export type LeaderTuple = readonly [
  partition: number,
  leaderId: NodeId | -1,
  leaderEpoch: Term,
  isr: readonly NodeId[],
];

export interface LeadersOfTopic {
  readonly id: Uuid;
  readonly partitions: readonly LeaderTuple[];
}

type EventKind = MetadataEvent['kind'];

const KINDS: ReadonlySet<string> = new Set<EventKind>([
  'cluster-created',
  'broker-registered',
  'broker-fenced',
  'broker-unfenced',
  'broker-replaced',
  'replica-damaged',
  'broker-draining',
  'broker-removed',
  'metadata-members',
  'metadata-replica',
  'leaders-changed',
  'partition-reassigned',
  'reassignment-completed',
  'lost-replicas-left',
  'partition-restarted',
  'partition-assignment',
  'feature-level',
  'confirmed',
  'topic-created',
  'topic-deleted',
  'topic-objects-left',
  'topic-objects-deleted',
  'partitions-added',
  'configs-changed',
  'producer-ids-allocated',
]);

/** Version of the encoding below; increased when readers of the older version would misinterpret it. */
const FORMAT_VERSION = 1;

/**
 * Prefix of the key of an event that belongs to a snapshot. A log may start with a snapshot, which replaces the deleted
 * events before it. Snapshots elsewhere in the log contain nothing new.
 */
const SNAPSHOT_PREFIX = 'snapshot:';

/** Encodes an event as a record: the key is its kind, the value JSON with the format version in `v`. */
export function encodeEvent(event: MetadataEvent, snapshot: boolean): { readonly key: Buffer; readonly value: Buffer } {
  const { kind, ...fields } = event;
  const key = Buffer.from(snapshot ? SNAPSHOT_PREFIX + kind : kind);
  return { key, value: Buffer.from(JSON.stringify({ v: FORMAT_VERSION, ...fields })) };
}

/**
 * Decodes what {@link encodeEvent} returned. Throws ClusterError for a kind or version that this release does not know,
 * since skipping the event would lose metadata.
 */
export function decodeEvent(key: Buffer, value: Buffer): { readonly event: MetadataEvent; readonly snapshot: boolean } {
  const name = key.toString();
  const snapshot = name.startsWith(SNAPSHOT_PREFIX);
  const kind = snapshot ? name.slice(SNAPSHOT_PREFIX.length) : name;
  const { v: version, ...fields } = JSON.parse(value.toString()) as { v: number };
  if (!KINDS.has(kind) || version > FORMAT_VERSION) {
    throw new ClusterError(
      `__meta contains an event "${kind}" of version ${version} that this release does not know: use the newer release that wrote it.`,
    );
  }
  return { event: { kind, ...fields } as MetadataEvent, snapshot };
}
