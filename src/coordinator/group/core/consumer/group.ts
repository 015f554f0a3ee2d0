import type { Uuid } from '../../../../base/index.ts';
import { MemberState, type PartitionsByTopic } from '../../records/assignment.ts';
import type { CurrentAssignmentRecord, GroupRecord, ResolvedRegex } from '../../records/model.ts';
import { type ConsumerMember, NO_PARTITIONS, newConsumerMember } from './member.ts';
import { Subscriptions } from './subscriptions.ts';

export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable';

/**
 * A group of the consumer protocol (KIP-848). The group epoch increases when members, subscriptions or topics change,
 * and a target assignment is computed for it. Each member moves to its target on its own, and revokes partitions before
 * it gets new ones.
 */
export class ConsumerGroup {
  readonly kind = 'consumer';
  readonly groupId: string;
  groupEpoch = 0;
  /** Hash of the subscribed topics and their partition counts at the group epoch; 0 if there are none. */
  metadataHash = 0;
  /** The version of the topics (see TopicLookup) that the group was last compared with. */
  topicsVersion = -1;
  /** When this coordinator last matched each pattern. */
  readonly regexMatches = new Map<string, { readonly topicsVersion: number; readonly wallMs: number }>();
  /** The last result of hashTopics for this group, and its input. */
  topicsHash: { readonly names: ReadonlySet<string>; readonly version: number; readonly hash: number } | undefined;
  /** The group epoch that the target assignment was computed for. */
  assignmentEpoch = 0;
  assignmentTimestampMs = 0;
  readonly members = new Map<string, ConsumerMember>();
  readonly staticMemberIds = new Map<string, string>();
  readonly targets = new Map<string, PartitionsByTopic>();
  /** The current owners of partitions, by member id. A partition in this map is not assigned to another member. */
  readonly #owners = new Map<Uuid, Map<number, string>>();
  readonly #subscriptions = new Subscriptions();

  constructor(groupId: string) {
    this.groupId = groupId;
  }

  get state(): ConsumerGroupState {
    if (this.members.size === 0) return 'Empty';
    if (this.groupEpoch > this.assignmentEpoch) return 'Assigning';
    for (const { current } of this.members.values()) {
      if (current.state !== MemberState.Stable || current.memberEpoch !== this.assignmentEpoch) return 'Reconciling';
    }
    return 'Stable';
  }

  get isDeletable(): boolean {
    return this.members.size === 0;
  }

  memberOrNew(memberId: string): ConsumerMember {
    return this.members.get(memberId) ?? newConsumerMember(memberId);
  }

  staticMember(instanceId: string): ConsumerMember | undefined {
    const memberId = this.staticMemberIds.get(instanceId);
    return memberId === undefined ? undefined : this.members.get(memberId);
  }

  setMember(member: ConsumerMember): void {
    const before = this.members.get(member.memberId);
    if (before !== undefined) this.#release(before.memberId, before.current);
    this.members.set(member.memberId, member);
    const { instanceId } = member.facts;
    if (instanceId !== null) this.staticMemberIds.set(instanceId, member.memberId);
    this.#take(member.memberId, member.current);
    if (before?.facts === member.facts) return;
    this.#subscriptions.add(member.facts);
    if (before !== undefined) this.#subscriptions.remove(before.facts);
  }

  removeMember(memberId: string): void {
    const member = this.members.get(memberId);
    if (member === undefined) return;
    this.#release(memberId, member.current);
    this.members.delete(memberId);
    const { instanceId } = member.facts;
    if (instanceId !== null && this.staticMemberIds.get(instanceId) === memberId)
      this.staticMemberIds.delete(instanceId);
    this.#subscriptions.remove(member.facts);
  }

  setRegex(regex: string, resolved: ResolvedRegex | null): void {
    this.#subscriptions.setRegex(regex, resolved);
    if (resolved === null) this.regexMatches.delete(regex);
  }

  get regexes(): ReadonlyMap<string, ResolvedRegex> {
    return this.#subscriptions.regexes;
  }

  target(memberId: string): PartitionsByTopic {
    return this.targets.get(memberId) ?? NO_PARTITIONS;
  }

  /** The member that owns a partition, including one that it still has to revoke. */
  ownerOf(topicId: Uuid, partition: number): string | undefined {
    return this.#owners.get(topicId)?.get(partition);
  }

  /** Names of the topics that a member consumes, by list and by regular expression. */
  topicsOf(member: ConsumerMember): ReadonlySet<string> {
    const { subscribedTopicNames, subscribedTopicRegex } = member.facts;
    const resolved = subscribedTopicRegex === null ? undefined : this.regexes.get(subscribedTopicRegex);
    return new Set([...subscribedTopicNames, ...(resolved?.topics ?? [])]);
  }

  get subscribedTopics(): ReadonlySet<string> {
    return this.#subscriptions.topics;
  }

  isSubscribedTo(topic: string): boolean {
    return this.subscribedTopics.has(topic);
  }

  /** How many members subscribe with this regular expression. */
  regexSubscribers(regex: string): number {
    return this.#subscriptions.regexSubscribers(regex);
  }

  /** The assignor that most members prefer; undefined if none has a preference. Of equals, the one named first. */
  get preferredAssignor(): string | undefined {
    const votes = new Map<string, number>();
    for (const { facts } of this.members.values()) {
      if (facts.serverAssignor !== null) votes.set(facts.serverAssignor, (votes.get(facts.serverAssignor) ?? 0) + 1);
    }
    let preferred: string | undefined;
    for (const [name, count] of votes) {
      if (preferred === undefined || count > votes.get(preferred)!) preferred = name;
    }
    return preferred;
  }

  /** The tombstones for a member, in the order that suits Kafka's replay best. */
  memberTombstones(memberId: string): GroupRecord[] {
    const { groupId } = this;
    return [
      { kind: 'current-assignment', groupId, memberId, value: null },
      { kind: 'target-member', groupId, memberId, value: null },
      { kind: 'consumer-member', groupId, memberId, value: null },
    ];
  }

  tombstones(): GroupRecord[] {
    const { groupId } = this;
    const records: GroupRecord[] = [];
    for (const memberId of this.members.keys()) {
      records.push({ kind: 'current-assignment', groupId, memberId, value: null });
    }
    for (const memberId of this.targets.keys()) records.push({ kind: 'target-member', groupId, memberId, value: null });
    records.push({ kind: 'target-metadata', groupId, value: null });
    for (const memberId of this.members.keys())
      records.push({ kind: 'consumer-member', groupId, memberId, value: null });
    for (const regex of this.regexes.keys()) records.push({ kind: 'resolved-regex', groupId, regex, value: null });
    records.push({ kind: 'consumer-group-metadata', groupId, value: null });
    return records;
  }

  #take(memberId: string, current: CurrentAssignmentRecord): void {
    for (const owned of [current.assigned, current.pendingRevocation]) {
      for (const [topicId, partitions] of owned) {
        const owners = this.#owners.getOrInsertComputed(topicId, () => new Map());
        for (const partition of partitions.keys()) owners.set(partition, memberId);
      }
    }
  }

  #release(memberId: string, current: CurrentAssignmentRecord): void {
    for (const owned of [current.assigned, current.pendingRevocation]) {
      for (const [topicId, partitions] of owned) {
        const owners = this.#owners.get(topicId);
        if (owners === undefined) continue;
        for (const partition of partitions.keys()) if (owners.get(partition) === memberId) owners.delete(partition);
        if (owners.size === 0) this.#owners.delete(topicId);
      }
    }
  }
}
