import type { Clock, Limits } from '../../base/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Transport } from '../../transport/index.ts';

const INTERVAL_MS_MAX = 1_000;
/** The interval shrinks by this part of the time that passes, so that it still covers the ticks that were put off. */
const DECAY = 0.25;
/**
 * Time between two ticks for each active group, in milliseconds: about three times what its heartbeats cost. Otherwise
 * they would leave no time for the work after which the groups can quiesce.
 */
const TICK_MS_PER_GROUP = 0.1;

export interface HeartbeatPaceOptions {
  readonly nodeId: NodeId;
  readonly clock: Clock;
  readonly transport: Pick<Transport, 'peer'> | undefined;
  readonly limits: Limits;
  readonly electionTimeoutMs: number;
}

/**
 * Spaces the ticks of a node's groups while many of them are active. Otherwise overload feeds itself:
 * slow acknowledgements keep more groups awake, and their heartbeats slow the acknowledgements further.
 *
 * A node announces its interval in its pings, and its followers tick as slowly. A failover does not wait for these
 * ticks, because the transport reports a dead or silent node for all groups at once.
 */
export class HeartbeatPace {
  readonly #options: HeartbeatPaceOptions;
  #peakMs = 0;
  #peakedMs = 0;
  #urgentMs = 0;

  constructor(options: HeartbeatPaceOptions) {
    this.#options = options;
  }

  /** See NodeCondition.heartbeatMs. */
  get intervalMs(): number {
    return Math.max(0, this.#peakMs - DECAY * (this.#options.clock.monotonicMs() - this.#peakedMs));
  }

  noteActive(groups: number, leaders: number): void {
    const { clock, limits, electionTimeoutMs } = this.#options;
    this.#peakMs = Math.max(this.intervalMs, Math.min(INTERVAL_MS_MAX, leaders * limits.heartbeatMsPerGroup));
    this.#peakedMs = clock.monotonicMs();
    // Followers on a node that ticks at the usual rate must get two heartbeats within their election timeout.
    this.#urgentMs = Math.min(electionTimeoutMs / 2, groups * TICK_MS_PER_GROUP);
  }

  /**
   * The time between the ticks of a group that this node leads. It is shortest during a transfer, when producers are
   * refused, and if no majority is up, which the leader must notice soon.
   */
  ofLeader(members: readonly { readonly id: NodeId; readonly isLearner: boolean }[], isTransferring: boolean): number {
    const { nodeId, transport } = this.#options;
    if (transport === undefined || isTransferring) return this.#urgentMs;
    let margin = 0;
    for (const { id, isLearner } of members)
      if (!isLearner) margin += id === nodeId || transport.peer(id).state === 'up' ? 1 : -1;
    return Math.max(this.#urgentMs, margin > 0 ? this.intervalMs : 0);
  }

  /** A follower ticks more slowly than its leader, whose garbage collections take longer with many groups. */
  ofFollower(leader: NodeId): number {
    const leaderMs = this.#options.transport?.peer(leader).condition?.heartbeatMs ?? 0;
    return Math.max(this.#urgentMs, Math.min(INTERVAL_MS_MAX, 2 * leaderMs));
  }
}
