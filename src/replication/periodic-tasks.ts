import type { Clock, Logger } from '../base/index.ts';
import { type Index, NO_NODE, type NodeId } from '../raft/index.ts';
import type { Appends } from './append/appends.ts';
import type { StateListener } from './group/group-types.ts';
import type { RaftGroup } from './group/raft-group.ts';
import type { LeadershipTransfers } from './members/leadership-transfers.ts';
import type { ReplicaSet } from './members/replica-set.ts';

/**
 * Limit for all partitions together in one run of the periodic tasks, so that a node that returns does not get all its
 * leaderships back at once.
 */
export interface TransferBudget {
  transfers: number;
}

/** A group without a leader for this long lacks a majority: an election would be over by then. */
const QUORUM_LOST_AFTER_MS = 3_000;
/** A leader whose disk takes longer than this for an entry that the others have committed counts as stuck. */
const DISK_STUCK_AFTER_MS = 5_000;

export interface PeriodicTasksOptions {
  readonly group: RaftGroup;
  readonly replicas: ReplicaSet;
  readonly appends: Appends;
  readonly transfers: LeadershipTransfers;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The tasks of the node that have something to do or to watch. These add and remove themselves. */
  readonly active: Set<PeriodicTasks>;
}

/**
 * Runs the periodic checks of partitions: producer timeouts, the ISR, the next step of a membership change, and whether
 * the preferred leader can lead again. Idle partitions are skipped, so thousands of them cost nothing.
 */
export class PeriodicTasks implements StateListener {
  readonly #options: PeriodicTasksOptions;
  /** When a leader was last known. */
  #leaderSeenMs: number;
  /** Set while the disk of this leader lacks a committed entry: its durable index, and since when. */
  #behind: { readonly index: Index; readonly sinceMs: number } | undefined;
  /** The last hand-over may have failed because the disk of that successor hangs too. */
  #lastSuccessor: NodeId | undefined;
  /** `idle`: the last run found nothing to do or to watch, and nothing has happened since. */
  #state: 'active' | 'idle' | 'closed' = 'active';

  constructor(options: PeriodicTasksOptions) {
    this.#options = options;
    this.#leaderSeenMs = options.clock.monotonicMs();
    options.active.add(this);
  }

  /** The group is quiesced, and all members have the whole log. */
  get isQuiesced(): boolean {
    return this.#state === 'idle' && this.#options.replicas.isComplete;
  }

  /** No record is under way, so no client notices if the next run is late. */
  get canWait(): boolean {
    const { group, appends, transfers } = this.#options;
    return group.isQuiesced && group.leaderId !== NO_NODE && appends.waiting === 0 && !transfers.isUnderWay;
  }

  /** To be called when something outside of the group happens that the next run must see. */
  markActive(): void {
    if (this.#state !== 'idle') return;
    const { clock, replicas, active } = this.#options;
    this.#state = 'active';
    this.#leaderSeenMs = clock.monotonicMs();
    replicas.endIdle(this.#leaderSeenMs);
    active.add(this);
  }

  onRole(): void {
    this.markActive();
  }

  onMembership(): void {
    this.markActive();
  }

  onWake(): void {
    this.markActive();
  }

  close(): void {
    this.#state = 'closed';
    this.#options.active.delete(this);
  }

  run(nowMs: number, budget: TransferBudget, isDiskHung: boolean): void {
    if (this.#state !== 'active') return;
    const { group, replicas, appends, transfers, active } = this.#options;
    appends.expire(nowMs);
    transfers.settle(nowMs);
    if (group.leaderId !== NO_NODE) this.#leaderSeenMs = nowMs;
    group.log.lacksQuorum = nowMs - this.#leaderSeenMs >= QUORUM_LOST_AFTER_MS;
    const isDiskStuck = this.#isDiskStuck(nowMs);
    if (group.isLeader && (group.membership.voters.length > 1 || !replicas.isAsWanted)) {
      replicas.checkIsr(nowMs);
      const isHeldUp = isDiskStuck && (!replicas.isAsWanted || group.log.isMemoryFull);
      // A node whose disk hangs cannot vote, so the others must be a majority.
      if (isHeldUp || (isDiskHung && replicas.isr.length > replicas.quorum)) this.#leaveStuckDisk();
      else this.#changeMembersOrLeader(nowMs, budget);
    }
    const isWaiting = appends.waiting > 0 || transfers.isUnderWay || this.#behind !== undefined;
    if (!group.isQuiesced || group.leaderId === NO_NODE || isWaiting || !replicas.isSettled) return;
    this.#state = 'idle';
    replicas.beginIdle();
    active.delete(this);
  }

  /**
   * Takes the next step towards the members that the metadata wants, and after the last one towards the preferred
   * leader.
   */
  #changeMembersOrLeader(nowMs: number, budget: TransferBudget): void {
    const { group, replicas, transfers } = this.#options;
    if (!replicas.isAsWanted) {
      const step = replicas.nextStep(nowMs);
      if (step?.kind === 'change') group.changeMembership(step.change);
      else if (step?.kind === 'transfer-leadership' && !transfers.isUnderWay) {
        const successor = replicas.successor();
        if (successor !== undefined) void transfers.transferTo(successor);
      }
      // With a full disk, this node takes no records, and may be unable to make the snapshot that the move waits for.
      if (step !== undefined || !replicas.isOwnDiskFull) return;
    }
    const preferred = budget.transfers === 0 ? undefined : replicas.preferredLeader(nowMs);
    if (preferred === undefined || transfers.isUnderWay) return;
    budget.transfers--;
    void transfers.transferTo(preferred);
  }

  /**
   * The followers commit without their leader's disk, so nobody would replace it. But it applies no membership change,
   * and its memory fills up. Only then does it hand over early, so that a disk that is merely slow causes no elections.
   */
  #isDiskStuck(nowMs: number): boolean {
    const { isLeader, commitIndex, log } = this.#options.group;
    const index = log.durableIndex;
    if (!isLeader || index >= commitIndex) this.#behind = undefined;
    else if (this.#behind?.index !== index) this.#behind = { index, sinceMs: nowMs };
    return this.#behind !== undefined && nowMs - this.#behind.sinceMs >= DISK_STUCK_AFTER_MS;
  }

  #leaveStuckDisk(): void {
    const { group, replicas, transfers, logger } = this.#options;
    const successor = transfers.isUnderWay ? undefined : replicas.successor(group.commitIndex, this.#lastSuccessor);
    if (successor === undefined) return;
    this.#lastSuccessor = successor;
    const { topic, partition } = group.log.id;
    logger.warn(
      { topic, partition },
      `the disk of this node hangs, so node ${successor} is to lead ${topic}-${partition}. Check the disk`,
    );
    void transfers.transferTo(successor);
  }
}
