import type { Clock } from '../base/index.ts';
import { type DamageReport, LogError } from '../log/index.ts';
import { NO_NODE, type NodeId } from '../raft/index.ts';
import { type GroupId, RpcError, type Transport } from '../transport/index.ts';
import type { RaftPartition } from './raft-partition.ts';
import type { ReplicaDirectory } from './replica-directory.ts';

const METHOD = 'replication.may-leave';
const ASK_AGAIN_MS = 1_000;
/** How long a leader lets no other replica leave. By then, the first one is out of the ISR or of the group. */
const LEAVING_MS = 30_000;
const PIECE_BYTES = 1 << 20;

export interface DamagedReplicasOptions {
  readonly nodeId: NodeId;
  readonly transport: Transport;
  readonly directory: Pick<ReplicaDirectory, 'get' | 'find'>;
  readonly reports: () => readonly DamageReport[];
  readonly clock: Clock;
  /** Runs a callback after a delay, unless the node was closed. */
  readonly after: (delayMs: number, callback: () => void) => void;
}

/**
 * Takes replicas offline in which scrubbing has found damage, so that they are rebuilt. Damage in old records affects
 * neither votes nor the end of the log, so a replica keeps its place until its leader can do without it.
 */
export class DamagedReplicas {
  readonly #options: DamagedReplicasOptions;
  /** On leaders: the replica that was last allowed to leave. */
  readonly #leaving = new WeakMap<RaftPartition, { readonly nodeId: NodeId; readonly untilMs: number }>();
  #isAsking = false;

  constructor(options: DamagedReplicasOptions) {
    this.#options = options;
    options.transport.serve(METHOD, (from, payload) => {
      const partition = options.directory.find(JSON.parse(payload.toString()) as GroupId);
      return Buffer.from(JSON.stringify(partition !== undefined && this.#allows(partition, from)));
    });
  }

  /** Asks the leaders of all damaged replicas, and repeats that while any is left. */
  async handOver(): Promise<void> {
    const { directory, reports, after } = this.#options;
    const damaged = this.#isAsking ? [] : reports().filter(({ state }) => state === 'unrepaired');
    if (damaged.length === 0) return;
    this.#isAsking = true;
    for (const { topic, partition } of damaged) {
      const replica = directory.get(topic, partition);
      if (replica !== undefined && (await this.#mayLeave(replica))) await readDamageAgain(replica);
    }
    after(ASK_AGAIN_MS, () => {
      this.#isAsking = false;
      void this.handOver();
    });
  }

  async #mayLeave(replica: RaftPartition): Promise<boolean> {
    const { nodeId, transport } = this.#options;
    if (replica.isLeader) return this.#allows(replica, nodeId);
    if (replica.leaderId === NO_NODE) return false;
    const payload = Buffer.from(JSON.stringify(replica.group.id));
    try {
      const answer = await transport.call(replica.leaderId, METHOD, payload, { timeoutMs: ASK_AGAIN_MS });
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

/** The log goes offline if the damage is still there. */
async function readDamageAgain({ log }: RaftPartition): Promise<void> {
  try {
    await log.verifySome(PIECE_BYTES, Number.NEGATIVE_INFINITY, true);
  } catch (error) {
    if (!(error instanceof LogError)) throw error;
  }
}
