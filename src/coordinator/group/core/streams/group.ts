import { MemberState } from '../../records/assignment.ts';
import type { GroupRecord } from '../../records/model.ts';
import type { AssignmentSettings, ByRole, StreamsTopology, TaskIds } from '../../records/streams-model.ts';
import type { ConfiguredTopology, EndpointInformation, KnownDescription } from './derived-types.ts';
import { newStreamsMember, type StreamsMember } from './member.ts';
import { TaskHolders } from './task-holders.ts';
import type { TaskOffsets } from './task-offsets.ts';
import { NO_TASKS } from './tasks.ts';

export type StreamsGroupState = 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable';

/**
 * A group of Kafka Streams clients (KIP-1071). They describe their topology, from which the coordinator derives the
 * tasks and the internal topics. As in consumer groups, the group epoch increases with each change, a target assignment
 * is computed for it, and each member moves to its target on its own.
 */
export class StreamsGroup {
  readonly kind = 'streams';
  readonly protocolType = 'streams';
  readonly groupId: string;
  groupEpoch = 0;
  /** Hash of the topology's topics and their partition counts at the group epoch; 0 if there are none. */
  metadataHash = 0;
  /** See StreamsGroupMetadata. */
  validatedTopologyEpoch = -1;
  assignmentSettings: AssignmentSettings = [];
  topology: StreamsTopology | undefined;
  /** The group epoch that the target assignment was computed for. */
  assignmentEpoch = 0;
  assignmentTimestampMs = 0;
  readonly members = new Map<string, StreamsMember>();
  readonly staticMemberIds = new Map<string, string>();
  readonly targets = new Map<string, ByRole<TaskIds>>();
  readonly holders = new TaskHolders();

  // The fields below are not in the log. A new coordinator derives them again, or learns them from the members.
  /** The last result of configuredTopology for this group, and its input. */
  configured:
    | {
        readonly topology: StreamsTopology | undefined;
        readonly topicsVersion: number;
        readonly hash: number;
        readonly result: ConfiguredTopology;
      }
    | undefined;
  /** The last result of endpointsOf for this group. */
  endpoints: EndpointInformation | undefined;
  /** The first assignment waits until then for more members; wall clock. */
  delayedUntilMs = 0;
  /** The member that asked for the shutdown of the whole application. */
  shutdownRequestedBy: string | undefined;
  readonly taskOffsets = new Map<string, TaskOffsets>();
  description: KnownDescription | undefined;

  constructor(groupId: string) {
    this.groupId = groupId;
  }

  get state(): StreamsGroupState {
    if (this.members.size === 0) return 'Empty';
    if (this.topology === undefined || this.topology.epoch !== this.validatedTopologyEpoch) return 'NotReady';
    if (this.groupEpoch > this.assignmentEpoch) return 'Assigning';
    for (const { current } of this.members.values()) {
      if (current.state !== MemberState.Stable || current.memberEpoch !== this.assignmentEpoch) return 'Reconciling';
    }
    return 'Stable';
  }

  get isDeletable(): boolean {
    return this.members.size === 0;
  }

  memberOrNew(memberId: string): StreamsMember {
    return this.members.get(memberId) ?? newStreamsMember(memberId);
  }

  staticMember(instanceId: string): StreamsMember | undefined {
    const memberId = this.staticMemberIds.get(instanceId);
    return memberId === undefined ? undefined : this.members.get(memberId);
  }

  setMember(member: StreamsMember): void {
    const before = this.members.get(member.memberId);
    if (before !== undefined) this.holders.release(before);
    this.members.set(member.memberId, member);
    const { instanceId } = member.facts;
    if (instanceId !== null) this.staticMemberIds.set(instanceId, member.memberId);
    this.holders.take(member);
    this.endpoints = undefined;
  }

  removeMember(memberId: string): void {
    const member = this.members.get(memberId);
    if (member === undefined) return;
    this.holders.release(member);
    this.members.delete(memberId);
    this.taskOffsets.delete(memberId);
    const { instanceId } = member.facts;
    if (instanceId !== null && this.staticMemberIds.get(instanceId) === memberId)
      this.staticMemberIds.delete(instanceId);
    if (this.members.size === 0) this.shutdownRequestedBy = undefined;
    this.endpoints = undefined;
  }

  target(memberId: string): ByRole<TaskIds> {
    return this.targets.get(memberId) ?? NO_TASKS;
  }

  /** Whether the application reads the topic. Offsets of its topics do not expire while it has members. */
  isSubscribedTo(topic: string): boolean {
    return this.members.size > 0 && this.subtopologyOf(topic) !== undefined;
  }

  get subscribedTopics(): Iterable<string> {
    const subtopologies = this.members.size > 0 ? (this.topology?.subtopologies ?? []) : [];
    return subtopologies.flatMap(({ sourceTopics, repartitionSourceTopics }) => [
      ...sourceTopics,
      ...repartitionSourceTopics.map(({ name }) => name),
    ]);
  }

  /** The subtopology that reads a topic. */
  subtopologyOf(topic: string): string | undefined {
    return this.topology?.subtopologies.find(
      ({ sourceTopics, repartitionSourceTopics }) =>
        sourceTopics.includes(topic) || repartitionSourceTopics.some(({ name }) => name === topic),
    )?.subtopologyId;
  }

  memberTombstones(memberId: string): GroupRecord[] {
    const { groupId } = this;
    return [
      { kind: 'streams-assignment', groupId, memberId, value: null },
      { kind: 'streams-target-member', groupId, memberId, value: null },
      { kind: 'streams-member', groupId, memberId, value: null },
    ];
  }

  tombstones(): GroupRecord[] {
    const { groupId } = this;
    const records: GroupRecord[] = [];
    for (const memberId of new Set([...this.members.keys(), ...this.targets.keys()])) {
      records.push(...this.memberTombstones(memberId));
    }
    records.push(
      { kind: 'streams-target-metadata', groupId, value: null },
      { kind: 'streams-topology', groupId, value: null },
      { kind: 'streams-group', groupId, value: null },
    );
    return records;
  }
}
