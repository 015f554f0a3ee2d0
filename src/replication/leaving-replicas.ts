import type { Clock } from '../base/index.ts';
import { NO_NODE, type NodeId } from '../raft/index.ts';
import { type GroupId, RpcError, type Transport } from '../transport/index.ts';
import type { RaftPartition } from './raft-partition.ts';
import type { ReplicaDirectory } from './replica-directory.ts';

const METHOD = 'replication.may-leave';
const TIMEOUT_MS = 1_000;
/** How long a leader lets no other replica leave. By then, the first one is out of the ISR or of the group. */
const LEAVING_MS = 30_000;

export interface LeavingReplicasOptions {
  readonly nodeId: NodeId;
  readonly transport: Transport;
  readonly directory: Pick<ReplicaDirectory, 'find'>;
  readonly clock: Clock;
}

/** Decides whether a group can do without a damaged replica while that is rebuilt. */
export class LeavingReplicas {
  readonly #options: LeavingReplicasOptions;
  /** On leaders: the replica that was last allowed to leave. */
  readonly #leaving = new WeakMap<RaftPartition, { readonly nodeId: NodeId; readonly untilMs: number }>();

  constructor(options: LeavingReplicasOptions) {
    this.#options = options;
    options.transport.serve(METHOD, (from, payload) => {
      const partition = options.directory.find(JSON.parse(payload.toString()) as GroupId);
      return Buffer.from(JSON.stringify(partition !== undefined && this.#allows(partition, from)));
    });
  }

  /** Asks the leader. */
  async mayLeave(replica: RaftPartition): Promise<boolean> {
    const { nodeId, transport } = this.#options;
    if (replica.isLeader) return this.#allows(replica, nodeId);
    if (replica.leaderId === NO_NODE) return false;
    const payload = Buffer.from(JSON.stringify(replica.group.id));
    try {
      const answer = await transport.call(replica.leaderId, METHOD, payload, { timeoutMs: TIMEOUT_MS });
      return answer.toString() === 'true';
    } catch (error) {
      if (error instanceof RpcError) return false;
      throw error;
    }
  }

  /** Whether the other voters that are up, in sync and not about to leave are a majority. */
  #allows(partition: RaftPartition, asking: NodeId): boolean {
    const nowMs = this.#options.clock.monotonicMs();
    const leaving = this.#leaving.get(partition);
    if (leaving !== undefined && leaving.nodeId !== asking && nowMs < leaving.untilMs) return false;
    const { isr, target, replicas, membership } = partition;
    // A new leader counts all voters as in sync, also those that have not answered it yet.
    const answering = partition
      .followerState()
      .filter(({ isActive, lastCaughtUpMs }) => isActive && lastCaughtUpMs >= 0);
    const others = answering.filter(
      ({ nodeId }) => nodeId !== asking && isr.includes(nodeId) && target.includes(nodeId),
    );
    if (2 * others.length <= replicas.length || membership.votersOutgoing.length > 0) return false;
    this.#leaving.set(partition, { nodeId: asking, untilMs: nowMs + LEAVING_MS });
    return true;
  }
}
