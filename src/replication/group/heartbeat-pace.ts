import type { Clock, Limits } from '../../base/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Transport } from '../../transport/index.ts';

const INTERVAL_MS_MAX = 1_000;
/** The interval shrinks by this part of the time that passes, so that it still covers the ticks that were put off. */
const DECAY = 0.25;

/**
 * Spaces the ticks of groups that have a leader, when a node leads many active ones. Otherwise overload feeds itself:
 * slow acknowledgements keep more groups awake, and their heartbeats slow the acknowledgements further.
 *
 * A node announces its interval in its pings, and its followers tick as slowly. A failover does not wait for these
 * ticks, because the transport reports a dead or silent node for all groups at once.
 */
export class HeartbeatPace {
  readonly #nodeId: NodeId;
  readonly #limits: Limits;
  readonly #clock: Clock;
  readonly #transport: Pick<Transport, 'peer'> | undefined;
  #peakMs = 0;
  #peakedMs = 0;

  constructor(nodeId: NodeId, clock: Clock, transport: Pick<Transport, 'peer'> | undefined, limits: Limits) {
    this.#limits = limits;
    this.#nodeId = nodeId;
    this.#clock = clock;
    this.#transport = transport;
  }

  /** See NodeCondition.heartbeatMs. */
  get intervalMs(): number {
    return Math.max(0, this.#peakMs - DECAY * (this.#clock.monotonicMs() - this.#peakedMs));
  }

  noteActiveLeaders(count: number): void {
    this.#peakMs = Math.max(this.intervalMs, Math.min(INTERVAL_MS_MAX, count * this.#limits.heartbeatMsPerGroup));
    this.#peakedMs = this.#clock.monotonicMs();
  }

  /**
   * The time between the ticks of a group that this node leads. It is 0, for every tick, if no majority is up,
   * which the leader must notice soon.
   */
  ofLeader(members: readonly { readonly id: NodeId; readonly isLearner: boolean }[]): number {
    if (this.#transport === undefined) return 0;
    let margin = 0;
    for (const { id, isLearner } of members)
      if (!isLearner) margin += id === this.#nodeId || this.#transport.peer(id).state === 'up' ? 1 : -1;
    return margin > 0 ? this.intervalMs : 0;
  }

  /** A follower ticks more slowly than its leader, whose garbage collections take longer with many groups. */
  ofFollower(leader: NodeId): number {
    return Math.min(INTERVAL_MS_MAX, 2 * (this.#transport?.peer(leader).condition?.heartbeatMs ?? 0));
  }
}
