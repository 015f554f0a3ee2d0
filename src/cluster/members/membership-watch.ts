import type { Clock, Timer, Uuid } from '../../base/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import { ApiError, ClusterError, isFolderAwaited } from '../../metadata/index.ts';
import type { NodeId, ReplicaId } from '../../raft/index.ts';
import type { Partition } from '../../replication/index.ts';
import { RpcError, type Transport } from '../../transport/index.ts';
import type { ControllerElection } from '../controller/controller-election.ts';
import { isIn } from '../controller/metadata-voters.ts';
import type { NodeCalls } from '../node-calls.ts';

/** Part of each error with which a removed node ends. */
export const WAS_REMOVED = 'it was removed. Start it with an empty data folder to let it join again.';

const ASK_TIMEOUT_MS = 2_000;

export interface MembershipWatchOptions {
  readonly nodeId: NodeId;
  readonly directoryId: Uuid;
  /** The configured nodes; the metadata of this node may not contain any yet. */
  readonly peers: readonly NodeId[];
  /** Whether this node has been in a cluster. Its metadata cannot tell that until the commit index is known. */
  readonly hasCluster: () => boolean;
  readonly config: LiveConfig;
  readonly calls: NodeCalls;
  readonly election: ControllerElection;
  readonly metadata: Metadata;
  /** `__meta`-0. */
  readonly partition: Partition;
  /** Undefined on a standalone node, which has no other nodes to ask. */
  readonly transport: Transport | undefined;
  readonly clock: Clock;
  /** Rejects with ClusterError if this node's log of `__meta` is not the one that the cluster knows. */
  readonly checkReplica: (known: Membership | undefined) => Promise<void>;
  /** Rejects with ClusterError, since the member with this id has another data folder. */
  readonly refuseFolder: (isAwaited: boolean) => Promise<never>;
  readonly onFatal: (error: Error) => void;
}

/** What another node knows of this one and its data folder. */
export interface Membership {
  readonly isMember: boolean;
  /** The id that its log of `__meta` should have. */
  readonly replicaId: ReplicaId;
  /** The node is a member, but with another data folder. */
  readonly hasOtherFolder: boolean;
  /** Partitions wait for the folder of the node that asks. */
  readonly isAwaited: boolean;
  /** End offset of the metadata that the responding node has applied. */
  readonly end: number;
}

/**
 * Detects that this node was removed from the cluster. Its metadata log never shows that, since the node leaves the
 * group of `__meta` before its removal is written. So a node that has had no controller for some time asks the others,
 * and trusts the one with the most metadata, if that is more than its own log contains.
 */
export class MembershipWatch {
  readonly #options: MembershipWatchOptions;
  #timer: Timer | undefined;
  #closed = false;

  constructor(options: MembershipWatchOptions) {
    this.#options = options;
    const { calls, metadata } = options;
    calls.serve('cluster.membership', ({ nodeId, directoryId }: { nodeId: NodeId; directoryId: Uuid }): Membership => {
      const { state, appliedEnd: end } = metadata;
      const member = state.members.get(nodeId);
      const isMember = member?.directoryId === directoryId;
      const replicaId = state.metadataReplicaIds[nodeId] ?? 0;
      const hasOtherFolder = member !== undefined && !isMember;
      const isAwaited = hasOtherFolder && isFolderAwaited(state, nodeId, directoryId);
      return { isMember, replicaId, hasOtherFolder, isAwaited, end };
    });
  }

  start(): void {
    const { clock, config } = this.#options;
    // Longer than several elections take.
    const everyMs = 2 * config.number('broker.session.timeout.ms');
    this.#timer = clock.setTimer(everyMs, () => void this.#check().catch(this.#options.onFatal));
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
  }

  /** Asks the other nodes whether this one was removed, since its own metadata may never contain that. Rejects as `checkReplica`. */
  async isRemoved(): Promise<boolean> {
    const exclusion = await this.#askExclusion();
    return exclusion !== undefined && !exclusion.hasOtherFolder;
  }

  /** Returns the answer of the other nodes if it proves that this node, with this data folder, is no member. */
  async #askExclusion(): Promise<Membership | undefined> {
    const { metadata, partition, peers, checkReplica } = this.#options;
    const known = await askMembership(this.#options, [...metadata.state.members.keys(), ...peers]);
    await checkReplica(known);
    return isKnownAsOther(known, partition) ? known : undefined;
  }

  async #check(): Promise<void> {
    const { nodeId, refuseFolder, onFatal } = this.#options;
    const exclusion = this.#isCutOff() ? await this.#askExclusion() : undefined;
    if (this.#closed) return;
    if (exclusion !== undefined && this.#isCutOff()) {
      // If the other folder has not finished joining, this node is not in the group, and gets no metadata that says so.
      if (exclusion.hasOtherFolder) return refuseFolder(exclusion.isAwaited);
      onFatal(new ClusterError(`Node ${nodeId} is no longer a member of its cluster: ${WAS_REMOVED}`));
      return;
    }
    this.start();
  }

  /**
   * Whether this node is not in the group of `__meta` any more, or has no contact with it. A learner cannot tell: it
   * never starts an election, and keeps the last leader that it heard of. So it always asks.
   */
  #isCutOff(): boolean {
    const { election, partition, nodeId, hasCluster } = this.#options;
    const onlyLearns = partition.status.membership.learners.includes(nodeId);
    return hasCluster() && (election.leaderId === -1 || onlyLearns || !isIn(partition, nodeId));
  }
}

/** Returns the answer with the newest metadata from those of `nodes` that are up. */
export async function askMembership(
  {
    nodeId,
    directoryId,
    calls,
    transport,
  }: Pick<MembershipWatchOptions, 'nodeId' | 'directoryId' | 'calls' | 'transport'>,
  nodes: Iterable<NodeId>,
): Promise<Membership | undefined> {
  const ask = async (peer: NodeId): Promise<Membership | undefined> => {
    try {
      return await calls.call(peer, 'cluster.membership', { nodeId, directoryId }, ASK_TIMEOUT_MS);
    } catch (error) {
      if (error instanceof RpcError || error instanceof ApiError) return undefined;
      throw error;
    }
  };
  const up = [...new Set(nodes)].filter((id) => id !== nodeId && transport?.peer(id).state === 'up');
  const answers = await Promise.all(up.map(ask));
  return answers.reduce((best, answer) => ((answer?.end ?? 0) > (best?.end ?? 0) ? answer : best), undefined);
}

/** Whether the answer proves that this node, with this data folder, is no member. `partition`: its `__meta`. */
export function isKnownAsOther(known: Membership | undefined, { status }: Partition): boolean {
  // After a start, this node may not know how much of its log is committed. A node that has applied less than this
  // log contains may not know yet that this node joined.
  return known?.isMember === false && known.end > status.logEndOffset;
}
