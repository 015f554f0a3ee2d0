import type { NewTopic } from '../../../../metadata/index.ts';
import type { ByRole, StreamsMemberRecord, StreamsTopology, TaskIds } from '../../records/streams-model.ts';
import { Changes } from '../consumer/changes.ts';
import { JOIN_EPOCH, STATIC_LEAVE_EPOCH } from '../consumer/member.ts';
import type { Caller } from '../environment.ts';
import { ErrorCode } from '../error-code.ts';
import type { GroupCore } from '../group-core.ts';
import { upgrade } from '../migration/upgrade.ts';
import { advanceStreamsMember, takeStreamsPlace, updateStreamsMember } from './advance.ts';
import { configuredTopology } from './configure.ts';
import type { EndpointInformation } from './derived-types.ts';
import { asksDescription } from './description.ts';
import { endpointsOf } from './endpoints.ts';
import type { StreamsGroup } from './group.ts';
import { leaveStreamsForNow, removeStreamsMember } from './leave.ts';
import { type GroupStatus, StatusCode } from './status.ts';
import { assignmentDelayMs } from './target.ts';
import { mergeOffsets, NO_OFFSETS, type TaskOffset } from './task-offsets.ts';
import { areOwned, countOf, countOfOwned, sameOwned, tasksOf } from './tasks.ts';
import { compareTopology, invalidTasks, isStreamsEpochFenced } from './validate.ts';

export interface StreamsHeartbeatCommand {
  readonly groupId: string;
  readonly memberId: string;
  readonly memberEpoch: number;
  /** For the optional fields, null (-1 for the timeout) means: unchanged. */
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly rebalanceTimeoutMs: number;
  /** Valid, and set if the member joins. */
  readonly topology: StreamsTopology | null;
  readonly reported: ByRole<TaskIds> | null;
  readonly processId: string | null;
  readonly userEndpoint: StreamsMemberRecord['userEndpoint'];
  readonly clientTags: StreamsMemberRecord['clientTags'] | null;
  readonly taskOffsets: readonly TaskOffset[] | null;
  readonly taskEndOffsets: readonly TaskOffset[] | null;
  readonly shutdownApplication: boolean;
  /** Whether the client can send a description of its topology, and knows the status of missing client tags. */
  readonly knowsDescriptions: boolean;
}

export interface StreamsHeartbeatResult {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly heartbeatIntervalMs: number;
  readonly status: readonly GroupStatus[];
  /** null: unchanged. */
  readonly tasks: ByRole<TaskIds> | null;
  /** null in refusals and in responses to members that leave. */
  readonly endpoints: EndpointInformation | null;
  /** Internal topics that the caller has to create before the group can get tasks. */
  readonly missingTopics: readonly NewTopic[];
  /** Whether the member has to describe the topology with StreamsGroupTopologyDescriptionUpdate. */
  readonly asksDescription: boolean;
}

type Reply = (result: StreamsHeartbeatResult) => void;

/**
 * Handles StreamsGroupHeartbeat (KIP-1071), with which a member joins, stays in or leaves a group. The format of the
 * request has been checked.
 */
export function heartbeatStreamsGroup(
  core: GroupCore,
  caller: Caller,
  command: StreamsHeartbeatCommand,
  reply: Reply,
): void {
  if (command.memberEpoch < JOIN_EPOCH) {
    leave(core, command, reply);
    return;
  }
  const refusal = refusalOf(core, command);
  if (refusal !== undefined) {
    reply(refusal);
    return;
  }
  const { groupId, memberId, reported } = command;
  const changes = new Changes(core);
  const classic = core.classicGroup(groupId);
  // The classic group is empty. Its offsets stay, so that an application can change its protocol.
  if (classic !== undefined) upgrade(core, changes, classic);
  const before = takeStreamsPlace(core, changes, command);
  const facts = factsOf(caller, command, before.facts);
  const group = updateStreamsMember(core, changes, groupId, before, facts, command.topology);
  noteOffsets(core, group, command);
  if (command.shutdownApplication) group.shutdownRequestedBy = memberId;
  const current = advanceStreamsMember(core, changes, group, memberId, reported);

  const hasMissedResponse =
    reported !== null &&
    !(areOwned(reported, current.assigned) && countOf(reported) === countOfOwned(current.assigned));
  const sendsTasks =
    command.memberEpoch === JOIN_EPOCH || hasMissedResponse || !sameOwned(current.assigned, before.current.assigned);
  const answer = {
    errorMessage: null,
    memberId,
    memberEpoch: current.memberEpoch,
    heartbeatIntervalMs: nextHeartbeatMs(core, group),
    status: statusOf(core, group, command),
    tasks: sendsTasks ? tasksOf(current.assigned) : null,
    endpoints: endpointsOf(core, group),
    missingTopics: configuredTopology(core, group).result.missingTopics,
    asksDescription: command.knowsDescriptions && asksDescription(core, group, group.members.get(memberId)!),
  };
  changes.commit((errorCode) =>
    reply(errorCode === ErrorCode.NONE ? { errorCode, ...answer } : refusedStreams(errorCode, null)),
  );
}

/** Finds every reason to reject the request before anything is changed. */
function refusalOf(core: GroupCore, command: StreamsHeartbeatCommand): StreamsHeartbeatResult | undefined {
  const { groupId, memberId, memberEpoch, instanceId, topology, reported } = command;
  const isJoining = memberEpoch === JOIN_EPOCH;
  const found = core.groups.get(groupId);
  const canReplace = isJoining && found?.kind === 'classic' && found.isDeletable;
  if (found !== undefined && found.kind !== 'streams' && !canReplace) {
    return refusedStreams(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} is not a streams group.`);
  }
  const group = core.streamsGroup(groupId);
  if (group === undefined && !isJoining) {
    return refusedStreams(ErrorCode.GROUP_ID_NOT_FOUND, `Streams group ${groupId} not found.`);
  }
  const holder = instanceId === null ? group?.members.get(memberId) : group?.staticMember(instanceId);
  if (isJoining) {
    const sizeMax = core.env.settings.streams.sizeMax;
    if (holder === undefined && group !== undefined && group.members.size >= sizeMax) {
      return refusedStreams(
        ErrorCode.GROUP_MAX_SIZE_REACHED,
        `Group ${groupId} is full: it has ${sizeMax} members (group.streams.max.size).`,
      );
    }
    if (holder !== undefined && holder.memberId !== memberId && holder.current.memberEpoch !== STATIC_LEAVE_EPOCH) {
      return refusedStreams(
        ErrorCode.UNRELEASED_INSTANCE_ID,
        `Instance id ${instanceId} is in use by member ${holder.memberId}: stop that member or wait for its session to end.`,
      );
    }
    if (topology !== null && compareTopology(group, memberId, topology) === 'conflict') {
      return refusedStreams(
        ErrorCode.INVALID_REQUEST,
        `Group ${groupId} runs another topology: stop all its members before you start a changed application.`,
      );
    }
    return undefined;
  }
  if (holder === undefined) {
    return refusedStreams(ErrorCode.UNKNOWN_MEMBER_ID, `Member ${memberId} is not in group ${groupId}: join again.`);
  }
  if (holder.memberId !== memberId) {
    const message = `Instance id ${instanceId} belongs to member ${holder.memberId} now.`;
    return refusedStreams(ErrorCode.FENCED_INSTANCE_ID, message);
  }
  if (isStreamsEpochFenced(holder, memberEpoch, reported)) {
    return refusedStreams(
      ErrorCode.FENCED_MEMBER_EPOCH,
      `Member ${memberId} sent epoch ${memberEpoch}, but has epoch ${holder.current.memberEpoch}: ` +
        'it must give up all its tasks and join again.',
    );
  }
  const { result } = configuredTopology(core, group!);
  const fault = reported === null || result.problem !== undefined ? undefined : invalidTasks(holder, reported, result);
  return fault === undefined ? undefined : refusedStreams(ErrorCode.INVALID_REQUEST, fault);
}

/** Member properties that the request omits keep their values. */
function factsOf(caller: Caller, command: StreamsHeartbeatCommand, before: StreamsMemberRecord): StreamsMemberRecord {
  const { rebalanceTimeoutMs, memberEpoch } = command;
  return {
    instanceId: command.instanceId ?? before.instanceId,
    rackId: command.rackId ?? before.rackId,
    clientId: caller.clientId,
    clientHost: caller.clientHost,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topologyEpoch: command.topology?.epoch ?? before.topologyEpoch,
    processId: command.processId ?? before.processId,
    // Only a member that joins can give up its endpoint.
    userEndpoint: command.userEndpoint ?? (memberEpoch === JOIN_EPOCH ? null : before.userEndpoint),
    clientTags: command.clientTags ?? before.clientTags,
  };
}

function noteOffsets(core: GroupCore, group: StreamsGroup, command: StreamsHeartbeatCommand): void {
  const { memberId, taskOffsets, taskEndOffsets } = command;
  if (taskOffsets === null && taskEndOffsets === null) return;
  const { offsets, endOffsets } = group.taskOffsets.get(memberId) ?? NO_OFFSETS;
  const { result } = configuredTopology(core, group);
  group.taskOffsets.set(memberId, {
    offsets: mergeOffsets(offsets, taskOffsets, result),
    endOffsets: mergeOffsets(endOffsets, taskEndOffsets, result),
  });
}

/**
 * A member that waits for the first assignment asks again when that is due. If topics are missing, it has to get the
 * usual interval: clients give up when they are still missing after two of the intervals that they were told.
 */
function nextHeartbeatMs(core: GroupCore, group: StreamsGroup): number {
  const intervalMs = core.env.settings.streams.heartbeatIntervalMs(group.groupId);
  const delayMs = assignmentDelayMs(core, group);
  const isReady = configuredTopology(core, group).result.problem === undefined;
  return isReady && delayMs > 0 ? Math.min(delayMs, intervalMs) : intervalMs;
}

function statusOf(
  core: GroupCore,
  group: StreamsGroup,
  { memberId, knowsDescriptions }: StreamsHeartbeatCommand,
): GroupStatus[] {
  const status: GroupStatus[] = [];
  const { facts } = group.members.get(memberId)!;
  const topologyEpoch = group.topology?.epoch ?? -1;
  if (facts.topologyEpoch < topologyEpoch) {
    const statusDetail = `The member's topology epoch ${facts.topologyEpoch} is behind the group's topology epoch ${topologyEpoch}.`;
    status.push({ statusCode: StatusCode.StaleTopology, statusDetail });
  }
  if (assignmentDelayMs(core, group) > 0) {
    const statusDetail = 'Assignment delayed due to the configured initial rebalance delay.';
    status.push({ statusCode: StatusCode.AssignmentDelayed, statusDetail });
  }
  const { problem } = configuredTopology(core, group).result;
  if (problem !== undefined) status.push(problem);
  if (group.shutdownRequestedBy !== undefined) {
    const statusDetail = `Streams group member ${group.shutdownRequestedBy} encountered a fatal error and requested a shutdown for the entire application.`;
    status.push({ statusCode: StatusCode.ShutdownApplication, statusDetail });
  }
  if (!knowsDescriptions) return status;
  const tags = new Set(facts.clientTags.map(({ key }) => key));
  const missingTags = core.env.settings.streams.rackTags(group.groupId).filter((tag) => !tags.has(tag));
  if (missingTags.length > 0) {
    const statusDetail = `Client tags that the group needs to spread its standby tasks are missing: ${missingTags.join(', ')}. Set client.tag.<key> in the application.`;
    status.push({ statusCode: StatusCode.MissingClientTags, statusDetail });
  }
  return status;
}

function leave(core: GroupCore, command: StreamsHeartbeatCommand, reply: Reply): void {
  const { groupId, memberId, memberEpoch, instanceId } = command;
  const group = core.streamsGroup(groupId);
  if (group === undefined) {
    reply(refusedStreams(ErrorCode.GROUP_ID_NOT_FOUND, `Streams group ${groupId} not found.`));
    return;
  }
  const member = instanceId === null ? group.members.get(memberId) : group.staticMember(instanceId);
  if (member === undefined) {
    reply(refusedStreams(ErrorCode.UNKNOWN_MEMBER_ID, `Member ${memberId} is not in group ${groupId}.`));
    return;
  }
  if (member.memberId !== memberId) {
    const message = `Instance id ${instanceId} belongs to member ${member.memberId} now.`;
    reply(refusedStreams(ErrorCode.FENCED_INSTANCE_ID, message));
    return;
  }
  if (command.shutdownApplication) group.shutdownRequestedBy = memberId;
  const changes = new Changes(core);
  if (memberEpoch === STATIC_LEAVE_EPOCH) leaveStreamsForNow(changes, group, memberId);
  else removeStreamsMember(core, changes, group, memberId);
  changes.commit((errorCode) => {
    const result = refusedStreams(errorCode, null);
    reply(errorCode === ErrorCode.NONE ? { ...result, memberId, memberEpoch } : result);
  });
}

export function refusedStreams(errorCode: number, errorMessage: string | null): StreamsHeartbeatResult {
  return {
    errorCode,
    errorMessage,
    memberId: '',
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    status: [],
    tasks: null,
    endpoints: null,
    missingTopics: [],
    asksDescription: false,
  };
}
