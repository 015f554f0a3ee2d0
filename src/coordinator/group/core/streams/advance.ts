import { isDeepStrictEqual } from 'node:util';
import { MemberState } from '../../records/assignment.ts';
import type {
  ByRole,
  StreamsAssignmentRecord,
  StreamsMemberRecord,
  StreamsTopology,
  TaskIds,
} from '../../records/streams-model.ts';
import type { Changes } from '../consumer/changes.ts';
import { JOIN_EPOCH, LEAVE_EPOCH } from '../consumer/member.ts';
import { cancelTimers } from '../consumer/timers.ts';
import type { GroupCore } from '../group-core.ts';
import type { StreamsGroup } from './group.ts';
import { fenceStreamsMember } from './leave.ts';
import { newStreamsMember, type StreamsMember } from './member.ts';
import { reconcileTasks } from './reconcile.ts';
import { bumpGroupEpoch, isOutdated, updateTargetAssignment } from './target.ts';
import { extendStreamsSession, watchTaskRevocation } from './timers.ts';
import { compareTopology } from './validate.ts';

interface StreamsIdentity {
  readonly groupId: string;
  readonly memberId: string;
  readonly instanceId: string | null;
}

/**
 * Returns the member as it was before this request. A static member that returns with a new id takes over all that
 * belonged to the old one.
 */
export function takeStreamsPlace(core: GroupCore, changes: Changes, identity: StreamsIdentity): StreamsMember {
  const { groupId, memberId, instanceId } = identity;
  const group = core.streamsGroup(groupId);
  const holder = instanceId === null ? group?.members.get(memberId) : group?.staticMember(instanceId);
  if (group === undefined || holder === undefined) return newStreamsMember(memberId);
  if (holder.memberId === memberId) return holder;
  const target = group.target(holder.memberId);
  const offsets = group.taskOffsets.get(holder.memberId);
  cancelTimers(core, groupId, holder.memberId);
  changes.add(...group.memberTombstones(holder.memberId));
  const current: StreamsAssignmentRecord = {
    ...holder.current,
    memberEpoch: JOIN_EPOCH,
    previousMemberEpoch: LEAVE_EPOCH,
    state: MemberState.Stable,
  };
  changes.add(
    { kind: 'streams-member', groupId, memberId, value: holder.facts },
    { kind: 'streams-target-member', groupId, memberId, value: target },
    { kind: 'streams-assignment', groupId, memberId, value: current },
  );
  if (offsets !== undefined) group.taskOffsets.set(memberId, offsets);
  return { memberId, facts: holder.facts, current };
}

/**
 * Records what has changed in the properties of a member and in the topology. The group epoch increases if tasks may
 * have to be reassigned because of that, or because of the topics or settings.
 */
export function updateStreamsMember(
  core: GroupCore,
  changes: Changes,
  groupId: string,
  before: StreamsMember,
  facts: StreamsMemberRecord,
  topology: StreamsTopology | null,
): StreamsGroup {
  const { memberId } = before;
  const present = core.streamsGroup(groupId);
  const isNew = present?.members.has(memberId) !== true;
  const startsGroup = present === undefined || present.members.size === 0;
  const replacesTopology = topology !== null && compareTopology(present, memberId, topology) === 'replacement';
  if (isNew || !isDeepStrictEqual(facts, before.facts)) {
    changes.add({ kind: 'streams-member', groupId, memberId, value: facts });
  }
  if (replacesTopology) changes.add({ kind: 'streams-topology', groupId, value: topology });
  const group = core.streamsGroup(groupId)!;
  if (isNew || replacesTopology || canChangeTasks(facts, before.facts) || isOutdated(core, group)) {
    bumpGroupEpoch(core, changes, group);
  }
  if (startsGroup) {
    group.delayedUntilMs = core.env.wallMs() + core.env.settings.streams.initialRebalanceDelayMs(groupId);
  }
  return group;
}

function canChangeTasks(one: StreamsMemberRecord, other: StreamsMemberRecord): boolean {
  return (
    one.topologyEpoch !== other.topologyEpoch ||
    one.processId !== other.processId ||
    one.rackId !== other.rackId ||
    !isDeepStrictEqual(one.clientTags, other.clientTags)
  );
}

/**
 * Moves the member one step towards its target assignment, which is recomputed first if it is out of date, and restarts
 * its session.
 */
export function advanceStreamsMember(
  core: GroupCore,
  changes: Changes,
  group: StreamsGroup,
  memberId: string,
  reported: ByRole<TaskIds> | null,
): StreamsAssignmentRecord {
  const { groupId, holders } = group;
  updateTargetAssignment(core, changes, group);
  const member = group.members.get(memberId)!;
  const target = group.target(memberId);
  const current = reconcileTasks({ member, targetEpoch: group.assignmentEpoch, target, reported, holders });
  if (current !== member.current) {
    changes.add({ kind: 'streams-assignment', groupId, memberId, value: current });
    watchTaskRevocation(core, group, memberId, fenceStreamsMember);
  }
  extendStreamsSession(core, groupId, memberId, fenceStreamsMember);
  return current;
}
