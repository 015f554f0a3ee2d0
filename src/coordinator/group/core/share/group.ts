import type { PartitionsByTopic } from '../../records/assignment.ts';
import type { GroupRecord } from '../../records/model.ts';
import type { ShareAssignmentRecord, ShareMemberRecord, ShareStatesRecord } from '../../records/share-model.ts';
import { Subscriptions } from '../consumer/subscriptions.ts';

/** A member of a share group, as its records describe it. Immutable: a new record creates a new object. */
export interface ShareMember {
  readonly memberId: string;
  readonly facts: ShareMemberRecord;
  readonly current: ShareAssignmentRecord;
}

const NO_FACTS: ShareMemberRecord = { rackId: null, clientId: '', clientHost: '', subscribedTopicNames: [] };
const JOINING: ShareAssignmentRecord = { memberEpoch: 0, previousMemberEpoch: -1, assigned: new Map() };
const NO_STATES: ShareStatesRecord = { initializing: new Map(), initialized: new Map(), deleting: new Map() };
const NO_PARTITIONS: PartitionsByTopic = new Map();

/**
 * A share group (KIP-932). Its members consume the same partitions together. The group epoch increases when members,
 * subscriptions, topics or the initialized partitions change, and a target assignment is computed for it.
 */
export class ShareGroup {
  readonly kind = 'share';
  readonly groupId: string;
  groupEpoch = 0;
  /** Hash of the subscribed topics and their partition counts at the group epoch; 0 if there are none. */
  metadataHash = 0;
  /** The version of the topics (see TopicLookup) that the group was last compared with. */
  topicsVersion = -1;
  /** The group epoch that the target assignment was computed for. */
  assignmentEpoch = 0;
  assignmentTimestampMs = 0;
  readonly members = new Map<string, ShareMember>();
  readonly targets = new Map<string, PartitionsByTopic>();
  states = NO_STATES;
  /**
   * Whether this coordinator is creating, resetting or deleting states. It does one of these at a time, since their
   * requests are repeated and would overtake each other.
   */
  isChangingStates = false;
  /** The change is a reset. Nobody may join meanwhile: leaders would read the old states and keep them. */
  isResetting = false;
  readonly #subscriptions = new Subscriptions();

  constructor(groupId: string) {
    this.groupId = groupId;
  }

  get state(): 'Empty' | 'Stable' {
    return this.members.size === 0 ? 'Empty' : 'Stable';
  }

  get isDeletable(): boolean {
    return this.members.size === 0;
  }

  get mayHaveStates(): boolean {
    const { initializing, initialized, deleting } = this.states;
    return this.isChangingStates || initializing.size + initialized.size + deleting.size > 0;
  }

  memberOrNew(memberId: string): ShareMember {
    return this.members.get(memberId) ?? newShareMember(memberId);
  }

  setMember(member: ShareMember): void {
    const before = this.members.get(member.memberId);
    this.members.set(member.memberId, member);
    if (before?.facts === member.facts) return;
    this.#subscriptions.add(subscriptionOf(member));
    if (before !== undefined) this.#subscriptions.remove(subscriptionOf(before));
  }

  removeMember(memberId: string): void {
    const member = this.members.get(memberId);
    if (member === undefined) return;
    this.members.delete(memberId);
    this.#subscriptions.remove(subscriptionOf(member));
  }

  target(memberId: string): PartitionsByTopic {
    return this.targets.get(memberId) ?? NO_PARTITIONS;
  }

  get subscribedTopics(): ReadonlySet<string> {
    return this.#subscriptions.topics;
  }

  isSubscribedTo(topic: string): boolean {
    return this.subscribedTopics.has(topic);
  }

  memberTombstones(memberId: string): GroupRecord[] {
    const { groupId } = this;
    return [
      { kind: 'share-assignment', groupId, memberId, value: null },
      { kind: 'share-target-member', groupId, memberId, value: null },
      { kind: 'share-member', groupId, memberId, value: null },
    ];
  }

  tombstones(): GroupRecord[] {
    const { groupId } = this;
    return [
      ...[...this.members.keys()].flatMap((memberId) => this.memberTombstones(memberId)),
      { kind: 'share-target-metadata', groupId, value: null },
      { kind: 'share-states', groupId, value: null },
      { kind: 'share-group-metadata', groupId, value: null },
    ];
  }

  clearStates(): void {
    this.states = NO_STATES;
  }
}

export function newShareMember(memberId: string): ShareMember {
  return { memberId, facts: NO_FACTS, current: JOINING };
}

function subscriptionOf({ facts: { subscribedTopicNames } }: ShareMember) {
  return { subscribedTopicNames, subscribedTopicRegex: null };
}
