import { type Clock, type Uuid, ZERO_UUID } from '../../base/index.ts';
import { METADATA_TOPIC } from '../../metadata/index.ts';
import type { FollowerState, Partition, PartitionDirectory } from '../../replication/index.ts';
import type { Transport } from '../../transport/index.ts';

/** A replica of the metadata log. The timestamps are of the leader's wall clock; -1: unknown. */
export interface QuorumMember {
  readonly replicaId: number;
  readonly replicaDirectoryId: Uuid;
  readonly logEndOffset: number;
  readonly lastFetchTimestamp: number;
  readonly lastCaughtUpTimestamp: number;
}

/** The replicas of the metadata log, as its leader sees them. */
export interface QuorumState {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  readonly currentVoters: readonly QuorumMember[];
  readonly observers: readonly QuorumMember[];
}

const METHOD = 'describe-quorum';
const TIMEOUT_MS = 2_000;

export interface MetadataQuorumOptions {
  readonly nodeId: number;
  readonly partitions: PartitionDirectory;
  readonly clock: Clock;
  /** Undefined: this node runs alone. */
  readonly transport: Transport | undefined;
  /** The id of a node's data folder, if it is known. */
  readonly directoryIdOf: (nodeId: number) => Uuid | undefined;
}

/**
 * Describes the progress of the metadata log's replicas. Only the leader knows it, so other nodes ask the leader: as in
 * Kafka, clients may ask any broker.
 */
export class MetadataQuorum {
  readonly #options: MetadataQuorumOptions;

  /** Registers the method by which other nodes ask this one. */
  constructor(options: MetadataQuorumOptions) {
    this.#options = options;
    options.transport?.serve(METHOD, () => Buffer.from(JSON.stringify(this.#own() ?? null)));
  }

  /** Undefined if the metadata log has no leader, or the leader does not respond. */
  async describe(): Promise<QuorumState | undefined> {
    const own = this.#own();
    if (own !== undefined) return own;
    const leaderId = this.#partition?.status.leaderId ?? -1;
    if (leaderId === -1 || this.#options.transport === undefined) return undefined;
    try {
      const answer = await this.#options.transport.call(leaderId, METHOD, Buffer.alloc(0), { timeoutMs: TIMEOUT_MS });
      return (JSON.parse(answer.toString()) as QuorumState | null) ?? undefined;
    } catch {
      return undefined;
    }
  }

  get #partition(): Partition | undefined {
    return this.#options.partitions.get(METADATA_TOPIC, 0);
  }

  #own(): QuorumState | undefined {
    const partition = this.#partition;
    if (partition?.status.isLeader !== true) return undefined;
    const { leaderId, leaderEpoch, highWatermark } = partition.status;
    const members = partition.followerState();
    return {
      leaderId,
      leaderEpoch,
      highWatermark,
      currentVoters: members.filter(({ isLearner }) => !isLearner).map((member) => this.#memberOf(member)),
      observers: members.filter(({ isLearner }) => isLearner).map((member) => this.#memberOf(member)),
    };
  }

  #memberOf({ nodeId, logEndOffset, isActive, lastCaughtUpMs }: FollowerState): QuorumMember {
    return {
      replicaId: nodeId,
      replicaDirectoryId: this.#options.directoryIdOf(nodeId) || ZERO_UUID,
      logEndOffset,
      // Followers do not fetch: the leader sends them new entries. In Kafka's terms, an active follower has fetched
      // just now.
      lastFetchTimestamp: isActive ? this.#options.clock.wallMs() : lastCaughtUpMs,
      lastCaughtUpTimestamp: lastCaughtUpMs,
    };
  }
}
