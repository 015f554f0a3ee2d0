import type { Clock } from '../base/index.ts';
import { NO_NODE, type NodeId } from '../raft/index.ts';
import { type GroupId, RpcError, type Transport } from '../transport/index.ts';
import type { RaftPartition } from './raft-partition.ts';
import type { ReplicaDirectory } from './replica-directory.ts';

const METHOD = 'replication.may-leave';
const TAKES_PART_METHOD = 'replication.takes-part';
const IS_WHOLE_METHOD = 'replication.is-whole';
const TIMEOUT_MS = 1_000;
/** How long a leader lets no other replica leave. By then, the first one is offline, if it has got the answer. */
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
    const serve = (
      method: string,
      answer: (partition: RaftPartition, from: NodeId) => boolean | Promise<boolean>,
    ): void => {
      options.transport.serve(method, async (from, payload) => {
        const partition = options.directory.find(JSON.parse(payload.toString()) as GroupId);
        return Buffer.from(JSON.stringify(partition !== undefined && (await answer(partition, from))));
      });
    };
    serve(METHOD, (partition, from) => this.#allows(partition, from));
    serve(TAKES_PART_METHOD, ({ status }) => status.failure === undefined);
    serve(IS_WHOLE_METHOD, isWhole);
  }

  /** Asks the leader. */
  async mayLeave(replica: RaftPartition): Promise<boolean> {
    if (replica.isLeader) return await this.#allows(replica, this.#options.nodeId);
    return replica.leaderId !== NO_NODE && (await this.#ask(replica.leaderId, METHOD, replica, TIMEOUT_MS));
  }

  async #ask(peer: NodeId, method: string, { group }: RaftPartition, timeoutMs: number): Promise<boolean> {
    try {
      const answer = await this.#options.transport.call(peer, method, Buffer.from(JSON.stringify(group.id)), {
        timeoutMs,
      });
      return answer.toString() === 'true';
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      return false;
    }
  }

  /** Whether the other voters that are up, in sync and not about to leave are a majority, and one of them is known to be intact. */
  async #allows(partition: RaftPartition, asking: NodeId): Promise<boolean> {
    // Without writes, a replica that is offline still seems to be in sync.
    const peers = partition.isr.filter((id) => id !== asking && id !== this.#options.nodeId);
    const denying = async (method: string): Promise<NodeId[]> => {
      const answers = await Promise.all(peers.map((id) => this.#ask(id, method, partition, TIMEOUT_MS / 2)));
      return peers.filter((_, at) => !answers[at]);
    };
    const [offline, damaged] = await Promise.all([denying(TAKES_PART_METHOD), denying(IS_WHOLE_METHOD)]);
    if (!isWhole(partition)) damaged.push(this.#options.nodeId);
    const nowMs = this.#options.clock.monotonicMs();
    const leaving = this.#leaving.get(partition);
    if (leaving !== undefined && leaving.nodeId !== asking && nowMs < leaving.untilMs) return false;
    const { isr, target, replicas, membership } = partition;
    // A new leader counts all voters as in sync, also those that have not answered it yet.
    const answering = partition
      .followerState()
      .filter(({ isActive, lastCaughtUpMs }) => isActive && lastCaughtUpMs >= 0);
    // A replica that has joined the ISR during the calls was not asked, so it does not count.
    const online = [this.#options.nodeId, ...peers].filter((id) => id !== asking && !offline.includes(id));
    const others = answering.filter(({ nodeId }) => [online, isr, target].every((ids) => ids.includes(nodeId)));
    if (2 * others.length <= replicas.length || membership.votersOutgoing.length > 0) return false;
    // The replica may have the records that all others have lost.
    if (others.every(({ nodeId }) => damaged.includes(nodeId))) return false;
    this.#leaving.set(partition, { nodeId: asking, untilMs: nowMs + LEAVING_MS });
    return true;
  }
}

/** A node forgets damage when it restarts. */
function isWhole({ isChecked, damage }: RaftPartition): boolean {
  return isChecked && damage.ranges.length === 0;
}
