import { assert } from '../../../../base/index.ts';
import type { ClassicGroupSnapshot, ClassicProtocol, GroupRecord } from '../../records/model.ts';
import { CONSUMER_PROTOCOL_TYPE, readSubscription } from '../embedded-protocol.ts';
import { ErrorCode } from '../error-code.ts';
import { ClassicMember, type JoinedMember, type JoinResult, NO_BYTES, type SyncResult } from './member.ts';

export type ClassicState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead';

/** The states from which each state can be entered (Kafka's group state machine). */
const PREVIOUS_STATES: Readonly<Record<ClassicState, readonly ClassicState[]>> = {
  Empty: ['PreparingRebalance'],
  PreparingRebalance: ['Stable', 'CompletingRebalance', 'Empty'],
  CompletingRebalance: ['PreparingRebalance'],
  Stable: ['CompletingRebalance'],
  Dead: ['Stable', 'PreparingRebalance', 'CompletingRebalance', 'Empty', 'Dead'],
};

/**
 * A group of the classic protocol, in which an elected member, the leader, assigns partitions for all. This class holds
 * the state and its counts; the files beside it contain one step of the protocol each.
 */
export class ClassicGroup {
  readonly kind = 'classic';
  readonly groupId: string;
  state: ClassicState = 'Empty';
  previousState: ClassicState = 'Empty';
  currentStateTimestampMs: number;
  /** '' until the first member joins; kept when the group is empty again. */
  protocolType = '';
  protocolName: string | null = null;
  generationId = 0;
  leaderId: string | null = null;
  /** A member has joined during the delay of the first rebalance, which is therefore extended. */
  newMemberAdded = false;
  readonly members = new Map<string, ClassicMember>();
  readonly staticMemberIds = new Map<string, string>();
  /** Ids that were returned with MEMBER_ID_REQUIRED and have not been used yet. */
  readonly pendingJoinMembers = new Set<string>();
  /** Members that have not sent SyncGroup in this generation. */
  readonly pendingSyncMembers = new Set<string>();
  #awaitingJoin = 0;
  /** How many members support each protocol. */
  readonly #supporters = new Map<string, number>();
  #subscribedTopics: ReadonlySet<string> | undefined;

  constructor(groupId: string, nowMs: number) {
    this.groupId = groupId;
    this.currentStateTimestampMs = nowMs;
  }

  /** Restores the group from its record in the log. Its members then have to show by heartbeats that they are alive. */
  static fromSnapshot(groupId: string, snapshot: ClassicGroupSnapshot): ClassicGroup {
    const group = new ClassicGroup(groupId, snapshot.currentStateTimestampMs);
    group.protocolType = snapshot.protocolType;
    group.protocolName = snapshot.protocol;
    group.generationId = snapshot.generation;
    for (const record of snapshot.members) {
      const member = new ClassicMember({
        memberId: record.memberId,
        groupInstanceId: record.groupInstanceId,
        clientId: record.clientId,
        clientHost: record.clientHost,
        rebalanceTimeoutMs: record.rebalanceTimeoutMs === -1 ? record.sessionTimeoutMs : record.rebalanceTimeoutMs,
        sessionTimeoutMs: record.sessionTimeoutMs,
        protocols: [{ name: snapshot.protocol ?? '', metadata: record.subscription }],
      });
      member.assignment = record.assignment;
      group.add(member);
    }
    group.leaderId = snapshot.leader;
    group.state = snapshot.members.length === 0 ? 'Empty' : 'Stable';
    group.#subscribedTopics = group.#computeSubscribedTopics();
    return group;
  }

  /** The content of the group's record. `assignments`, if given, replaces the current assignments of the members. */
  snapshot(nowMs: number, assignments?: ReadonlyMap<string, Buffer>): ClassicGroupSnapshot {
    return {
      protocolType: this.protocolType,
      generation: this.generationId,
      protocol: this.protocolName,
      leader: this.leaderId,
      currentStateTimestampMs: nowMs,
      members: [...this.members.values()].map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeoutMs: member.rebalanceTimeoutMs,
        sessionTimeoutMs: member.sessionTimeoutMs,
        subscription: member.metadataFor(this.protocolName),
        assignment: assignments === undefined ? member.assignment : (assignments.get(member.memberId) ?? NO_BYTES),
      })),
    };
  }

  transitionTo(next: ClassicState, nowMs: number): void {
    assert(
      PREVIOUS_STATES[next].includes(this.state),
      `group ${this.groupId} must not go from ${this.state} to ${next}`,
    );
    this.previousState = this.state;
    this.state = next;
    this.currentStateTimestampMs = nowMs;
  }

  add(member: ClassicMember): void {
    assert(!this.members.has(member.memberId), `member ${member.memberId} is in group ${this.groupId} already`);
    if (member.groupInstanceId !== null) this.staticMemberIds.set(member.groupInstanceId, member.memberId);
    this.members.set(member.memberId, member);
    this.#count(member, 1);
    this.leaderId ??= member.memberId;
    if (member.joinReply !== undefined) this.#awaitingJoin += 1;
    this.pendingJoinMembers.delete(member.memberId);
  }

  /** Removes a member. Its waiting requests fail with UNKNOWN_MEMBER_ID, after which a client joins again. */
  remove(memberId: string): void {
    const member = this.members.get(memberId);
    if (member !== undefined) {
      this.answerJoin(member, failedJoin(ErrorCode.UNKNOWN_MEMBER_ID, ''));
      this.answerSync(member, failedSync(ErrorCode.UNKNOWN_MEMBER_ID));
      this.members.delete(memberId);
      this.#count(member, -1);
      if (member.groupInstanceId !== null && this.staticMemberIds.get(member.groupInstanceId) === memberId) {
        this.staticMemberIds.delete(member.groupInstanceId);
      }
    }
    this.pendingJoinMembers.delete(memberId);
    this.pendingSyncMembers.delete(memberId);
    if (this.leaderId === memberId) this.leaderId = this.members.keys().next().value ?? null;
  }

  /**
   * Changes the id of a static member that has come back. The new id takes over the assignment and the leadership of
   * the old one, which is fenced.
   */
  replaceStaticMember(groupInstanceId: string, newMemberId: string): ClassicMember {
    const oldMemberId = this.staticMemberIds.get(groupInstanceId)!;
    const member = this.members.get(oldMemberId)!;
    this.answerJoin(member, failedJoin(ErrorCode.FENCED_INSTANCE_ID, oldMemberId));
    this.answerSync(member, failedSync(ErrorCode.FENCED_INSTANCE_ID));
    this.members.delete(oldMemberId);
    member.memberId = newMemberId;
    this.members.set(newMemberId, member);
    this.staticMemberIds.set(groupInstanceId, newMemberId);
    if (this.leaderId === oldMemberId) this.leaderId = newMemberId;
    if (this.pendingSyncMembers.delete(oldMemberId)) this.pendingSyncMembers.add(newMemberId);
    return member;
  }

  setProtocols(member: ClassicMember, protocols: readonly ClassicProtocol[]): void {
    this.#count(member, -1);
    member.protocols = protocols;
    this.#count(member, 1);
  }

  /**
   * Lets the member wait for the rebalance. Its previous JoinGroup fails with REBALANCE_IN_PROGRESS if it is still
   * waiting.
   */
  awaitJoin(member: ClassicMember, reply: NonNullable<ClassicMember['joinReply']>): void {
    this.answerJoin(member, failedJoin(ErrorCode.REBALANCE_IN_PROGRESS, member.memberId));
    member.joinReply = reply;
    this.#awaitingJoin += 1;
  }

  answerJoin(member: ClassicMember, result: JoinResult): void {
    const reply = member.joinReply;
    if (reply === undefined) return;
    member.joinReply = undefined;
    this.#awaitingJoin -= 1;
    reply(result);
  }

  answerSync(member: ClassicMember, result: SyncResult): boolean {
    const reply = member.syncReply;
    if (reply === undefined) return false;
    member.syncReply = undefined;
    reply(result);
    return true;
  }

  get awaitingJoinCount(): number {
    return this.#awaitingJoin;
  }

  get hasAllMembersJoined(): boolean {
    return this.members.size === this.#awaitingJoin && this.pendingJoinMembers.size === 0;
  }

  /** The longest rebalance timeout of the members, as in Kafka. */
  get rebalanceTimeoutMs(): number {
    let longestMs = 0;
    for (const member of this.members.values()) longestMs = Math.max(longestMs, member.rebalanceTimeoutMs);
    return longestMs;
  }

  supportsProtocols(protocolType: string, protocols: readonly ClassicProtocol[]): boolean {
    if (this.state === 'Empty') return protocolType !== '' && protocols.length > 0;
    return (
      this.protocolType === protocolType &&
      // Without members, any protocol has the support of all: the last member may have left while a new one is joining.
      protocols.some((protocol) => (this.#supporters.get(protocol.name) ?? 0) === this.members.size)
    );
  }

  /**
   * Each member votes for the first protocol of its list that all members support. The most votes win; of equals, the
   * one that got a vote first.
   */
  selectProtocol(): string {
    assert(this.members.size > 0, `empty group ${this.groupId} cannot select a protocol`);
    const candidates = new Set<string>();
    for (const [name, supporters] of this.#supporters) if (supporters === this.members.size) candidates.add(name);
    const votes = new Map<string, number>();
    for (const member of this.members.values()) {
      const choice = member.vote(candidates);
      assert(choice !== undefined, `member ${member.memberId} supports no protocol of all of group ${this.groupId}`);
      votes.set(choice, (votes.get(choice) ?? 0) + 1);
    }
    let selected = '';
    let most = 0;
    for (const [name, count] of votes) {
      if (count > most) {
        selected = name;
        most = count;
      }
    }
    return selected;
  }

  /** Starts the next generation with the members that have joined. Without members, the group becomes empty. */
  initNextGeneration(nowMs: number): void {
    this.generationId += 1;
    this.pendingSyncMembers.clear();
    if (this.members.size > 0) {
      this.protocolName = this.selectProtocol();
      this.#subscribedTopics = this.#computeSubscribedTopics();
      this.transitionTo('CompletingRebalance', nowMs);
    } else {
      this.protocolName = null;
      this.#subscribedTopics = this.#computeSubscribedTopics();
      this.transitionTo('Empty', nowMs);
    }
  }

  /** Keeps the leader if it has rejoined, otherwise chooses the first member that has. Returns false if none has. */
  electJoinedLeader(): boolean {
    const leader = this.leaderId === null ? undefined : this.members.get(this.leaderId);
    if (leader?.joinReply !== undefined) return true;
    for (const member of this.members.values()) {
      if (member.joinReply === undefined) continue;
      this.leaderId = member.memberId;
      return true;
    }
    return false;
  }

  joinedMembers(): JoinedMember[] {
    return [...this.members.values()].map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      metadata: member.metadataFor(this.protocolName),
    }));
  }

  /**
   * Whether members consume `topic` now. If a subscription cannot be decoded, any topic counts as consumed while there
   * are members.
   */
  isSubscribedTo(topic: string): boolean {
    if (this.#subscribedTopics !== undefined) return this.#subscribedTopics.has(topic);
    return this.usesConsumerProtocol && this.state !== 'Empty' && this.state !== 'Dead';
  }

  /** The members' subscribed topics; empty if they are unknown. */
  get subscribedTopics(): Iterable<string> {
    return this.#subscribedTopics ?? [];
  }

  /**
   * Unused member ids do not prevent deletion: a client that joins with one gets an error and joins again without it.
   */
  get isDeletable(): boolean {
    return this.state === 'Empty';
  }

  tombstones(): GroupRecord[] {
    return [{ kind: 'group-metadata', groupId: this.groupId, value: null }];
  }

  get usesConsumerProtocol(): boolean {
    return this.protocolType === CONSUMER_PROTOCOL_TYPE;
  }

  #computeSubscribedTopics(): ReadonlySet<string> | undefined {
    if (!this.usesConsumerProtocol) return undefined;
    if (this.members.size === 0) return new Set();
    const all = new Set<string>();
    for (const member of this.members.values()) {
      const topics = readSubscription(member.metadataFor(this.protocolName))?.topics;
      if (topics === undefined) return undefined;
      for (const topic of topics) all.add(topic);
    }
    return all;
  }

  #count(member: ClassicMember, change: 1 | -1): void {
    for (const name of new Set(member.protocols.map((protocol) => protocol.name))) {
      const supporters = (this.#supporters.get(name) ?? 0) + change;
      if (supporters === 0) this.#supporters.delete(name);
      else this.#supporters.set(name, supporters);
    }
  }
}

export function failedJoin(errorCode: number, memberId: string): JoinResult {
  return {
    errorCode,
    memberId,
    generationId: -1,
    protocolType: null,
    protocolName: null,
    leaderId: '',
    skipAssignment: false,
    members: [],
  };
}

export function failedSync(errorCode: number): SyncResult {
  return { errorCode, protocolType: null, protocolName: null, assignment: NO_BYTES };
}
