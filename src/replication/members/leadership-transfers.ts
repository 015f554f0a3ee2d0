import { NO_NODE, type NodeId } from '../../raft/index.ts';
import type { GroupContext, StateListener } from '../group/group-types.ts';
import type { RaftGroup } from '../group/raft-group.ts';

interface Transfer {
  readonly to: NodeId;
  readonly untilMs: number;
  readonly settle: (succeeded: boolean) => void;
}

/**
 * Transfers the leadership of a partition and waits for the new leader. Bounded by the transfers that periodic tasks
 * and operators start.
 */
export class LeadershipTransfers implements StateListener {
  readonly #group: RaftGroup;
  readonly #context: GroupContext;
  #waiting: Transfer[] = [];

  constructor(group: RaftGroup, context: GroupContext) {
    this.#group = group;
    this.#context = context;
  }

  get isUnderWay(): boolean {
    return this.#waiting.length > 0;
  }

  /** See Partition.transferLeadership, and RaftNode.transferLeader for `isForced`. */
  transferTo(to: NodeId, isForced = false): Promise<boolean> {
    const { leaderId, membership } = this.#group;
    if (leaderId === to) return Promise.resolve(true);
    if (leaderId === NO_NODE || !membership.voters.includes(to)) return Promise.resolve(false);
    const { clock, metrics, settings } = this.#context;
    metrics.leadershipTransfers++;
    const untilMs = clock.monotonicMs() + 2 * settings.electionTimeoutMs;
    const result = new Promise<boolean>((settle) => this.#waiting.push({ to, untilMs, settle }));
    this.#group.transferTo(to, isForced);
    return result;
  }

  /** Settles the requests whose node leads now, and those that timed out. */
  settle(nowMs: number): void {
    if (this.#waiting.length === 0) return;
    const { leaderId } = this.#group;
    const all = this.#waiting;
    this.#waiting = [];
    for (const transfer of all) {
      if (leaderId === transfer.to) transfer.settle(true);
      else if (transfer.untilMs <= nowMs) transfer.settle(false);
      else this.#waiting.push(transfer);
    }
  }

  onRole(): void {
    this.settle(this.#context.clock.monotonicMs());
  }

  /** Fails all requests: the partition is closed on this node. */
  close(): void {
    for (const { settle } of this.#waiting.splice(0)) settle(false);
  }
}
