import { NO_ITEMS } from '../../base/index.ts';
import { epochBefore, type RemoteHead } from '../../log/index.ts';
import {
  type Assignment,
  type LeaderState,
  type Metadata,
  replicationFactorOf,
  sameOrder,
  standInsOf,
  twinsOf,
  wantedMembers,
} from '../../metadata/index.ts';
import type { MembershipTarget, Partition } from '../../replication/index.ts';
import type { ReplicaOpener } from './replica-opener.ts';

export interface LocalReplicaEvents {
  readonly metadata: Metadata;
  /**
   * Called when a partition was opened, when this node stops leading one, and when the leader, ISR, members or
   * assignment of one that it leads have changed.
   */
  readonly onLed: ((partition: Partition) => void) | undefined;
  /**
   * Called when the log of a replica is damaged. Resolves when the metadata on this node says that the group removes or
   * has removed the replica, or once it is closed; see `DamageReporter`. Undefined if no other node has the
   * partition.
   */
  readonly onDamaged: ((partition: Partition, isOpen: () => boolean) => Promise<void>) | undefined;
  /** Called when the group has given up the damaged replica, so that it can be rebuilt. */
  readonly onReleased: (partition: Partition) => void;
  /** Called when a replica was opened, and when its members have changed. */
  readonly onMembers: (partition: Partition) => void;
}

/** The members that the group of a partition should have; undefined if all its replicas are lost. */
export function targetOf(assignment: Assignment): MembershipTarget | undefined {
  const voters = wantedMembers(assignment);
  if (voters === undefined) return undefined;
  const { holders, replicaIds, epoch } = assignment;
  const replicationFactor = replicationFactorOf(assignment);
  const standIns = standInsOf(assignment);
  const twins = twinsOf(holders, assignment.target ?? assignment.replicas);
  return { voters, learners: NO_ITEMS, replicationFactor, standIns, holders, twins, replicaIds, epoch };
}

/** What the metadata said when a replica was opened. */
export interface ReplicaTarget {
  readonly target: MembershipTarget;
  /** Whether the replica has initial voters, so that it may start its group. */
  readonly mayStartGroup: boolean;
  /** See NewTopic.firstHeads. */
  readonly firstHead: RemoteHead | undefined;
}

/** An open replica of this node. Reports changes of its leader, and damage of its log. */
export class LocalReplica {
  readonly partition: Partition;
  readonly mayStartGroup: boolean;
  /** Changes when the partition is restarted empty. */
  readonly formerEpoch: number;
  readonly #events: LocalReplicaEvents;
  readonly #stopWatching: () => void;
  #target: MembershipTarget;
  /** `reported`: the controller is being told. `released`: the group has given up this replica. */
  #damage: 'none' | 'reported' | 'released' = 'none';
  #isOpen = true;

  constructor(partition: Partition, target: ReplicaTarget, events: LocalReplicaEvents) {
    this.partition = partition;
    this.mayStartGroup = target.mayStartGroup;
    this.formerEpoch = epochBefore(target.firstHead);
    this.#target = target.target;
    this.#events = events;
    this.#stopWatching = this.#watch();
    this.#checkDamage();
    events.onMembers(partition);
  }

  get isDamaged(): boolean {
    return this.#damage !== 'none';
  }

  /** Whether the log is damaged and the group has given it up, so that an empty one may replace it. */
  get mustBeRebuilt(): boolean {
    return this.#damage === 'released';
  }

  /** Tells the group which members it should have, if that has changed. */
  retarget(assignment: Assignment, opener: ReplicaOpener): void {
    const target = targetOf(assignment);
    if (target === undefined || isSameTarget(target, this.#target)) return;
    this.#target = target;
    opener.setTarget(this.partition.topic, this.partition.partition, target);
  }

  close(): void {
    this.#isOpen = false;
    this.#stopWatching();
  }

  #watch(): () => void {
    const { partition } = this;
    const { metadata, onLed, onMembers } = this.#events;
    let before = partition.status;
    return partition.onStateChange(() => {
      this.#checkDamage();
      const now = partition.status;
      const hasSameLeader =
        now.leaderEpoch === before.leaderEpoch && now.leaderId === before.leaderId && now.isLeader === before.isLeader;
      if (hasSameLeader && now.isr === before.isr && now.membership === before.membership) return;
      const isLocal = before.isLeader || now.isLeader;
      const hasOtherMembers = now.membership !== before.membership;
      before = now;
      metadata.observeLeaders(partition.topicId, [leaderStateOf(partition)]);
      if (isLocal) onLed?.(partition);
      if (hasOtherMembers) onMembers(partition);
    });
  }

  #checkDamage(): void {
    const { onDamaged, onReleased } = this.#events;
    if (onDamaged === undefined || this.#damage !== 'none') return;
    if (this.partition.status.failure?.reason !== 'damaged') return;
    this.#damage = 'reported';
    void onDamaged(this.partition, () => this.#isOpen).then(() => {
      if (!this.#isOpen) return;
      this.#damage = 'released';
      onReleased(this.partition);
    });
  }
}

export function leaderStateOf({ partition, status }: Partition): LeaderState {
  const { leaderId, leaderEpoch, isr } = status;
  return { partition, leaderId, leaderEpoch, isr };
}

function isSameTarget(a: MembershipTarget, b: MembershipTarget): boolean {
  const hasSameNodes =
    sameOrder(a.voters, b.voters) &&
    sameOrder(a.standIns ?? NO_ITEMS, b.standIns ?? NO_ITEMS) &&
    sameOrder(a.holders ?? NO_ITEMS, b.holders ?? NO_ITEMS);
  return hasSameNodes && a.replicationFactor === b.replicationFactor && a.epoch === b.epoch;
}
