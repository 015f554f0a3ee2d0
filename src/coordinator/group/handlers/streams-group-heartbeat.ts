import {
  AclOperation,
  AclResource,
  type ApiHandler,
  CLUSTER_RESOURCE,
  type RequestContext,
} from '../../../api/index.ts';
import type { NewTopic } from '../../../metadata/index.ts';
import { streamsGroupHeartbeatApi } from '../../../protocol/generated/streams-group-heartbeat.ts';
import {
  ErrorCode,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponseInput,
} from '../../../protocol/index.ts';
import { ask } from '../../runtime/index.ts';
import {
  heartbeatStreamsGroup,
  invalidTopology,
  JOIN_EPOCH,
  refusedStreams,
  STATIC_LEAVE_EPOCH,
  StatusCode,
  type StreamsHeartbeatCommand,
  type StreamsHeartbeatResult,
  topicsOf,
} from '../core/index.ts';
import type { GroupCoordinator } from '../group-coordinator.ts';
import { heldJoin } from '../join-gate.ts';
import { onGroup } from './access.ts';
import { callerOf } from './caller.ts';

const NOT_OFFERED =
  'This broker does not offer the streams protocol: use group.protocol=classic, or add streams to group.coordinator.rebalance.protocols.';

/** From this version on, the coordinator can ask for a description of the topology (KIP-1331). */
const DESCRIPTION_VERSION = 1;

type TaskList = StreamsGroupHeartbeatRequest['activeTasks'];

/**
 * StreamsGroupHeartbeat, versions 0 and 1: a Kafka Streams client joins, stays in or leaves its group (KIP-1071). Creates the
 * internal topics that the application needs.
 */
export function streamsGroupHeartbeatHandler(
  groups: GroupCoordinator,
): ApiHandler<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponseInput> {
  return {
    api: streamsGroupHeartbeatApi,
    minVersion: 0,
    maxVersion: 1,
    access: onGroup(AclOperation.Read, (errorCode, request) =>
      respond(groups, request, refusedStreams(errorCode, null)),
    ),
    async handle(context, request) {
      const refusal = refusalOf(context, groups, request);
      if (refusal !== undefined) return respond(groups, request, refusal);
      const holding =
        request.memberEpoch === JOIN_EPOCH
          ? heldJoin(groups.runtime, groups.joinGate, () => ({
              group: request.groupId,
              isShare: false,
              topics: topicsOf(request.topology!),
            }))
          : undefined;
      const held = holding && (await holding);
      if (held !== undefined) return respond(groups, request, refusedStreams(held.errorCode, held.reason));
      if (request.memberEpoch === JOIN_EPOCH) groups.joins.note(request.groupId, context.clientHost);
      const beat = (command: StreamsHeartbeatCommand): Promise<StreamsHeartbeatResult> =>
        ask(
          groups.runtime,
          command.groupId,
          (errorCode) => refusedStreams(errorCode, null),
          (core, reply) => heartbeatStreamsGroup(core, callerOf(context), command, reply),
        );
      const command = commandOf(context.apiVersion, request);
      const first = await beat(command);
      if (first.missingTopics.length === 0) return respond(groups, request, first);
      const problem = await createTopics(context, groups, first.missingTopics);
      if (problem !== undefined) return respond(groups, request, withDetail(first, problem));
      // The group can go on now, and its client need not learn that topics were missing.
      const second = await beat({ ...command, memberEpoch: first.memberEpoch, topology: null });
      const result = second.errorCode === ErrorCode.NONE ? merge(first, second) : first;
      return respond(groups, request, result);
    },
  };
}

/** The response to a member that has sent one heartbeat, which was handled twice. */
function merge(first: StreamsHeartbeatResult, second: StreamsHeartbeatResult): StreamsHeartbeatResult {
  const asksDescription = first.asksDescription || second.asksDescription;
  return { ...second, tasks: second.tasks ?? first.tasks, asksDescription };
}

/** Returns why topics are still missing, or undefined. Either all of them may be created, or none is. */
async function createTopics(
  context: RequestContext,
  groups: GroupCoordinator,
  topics: readonly NewTopic[],
): Promise<string | undefined> {
  const { Create } = AclOperation;
  if (!context.permits(Create, AclResource.Cluster, CLUSTER_RESOURCE)) {
    const refused = topics.filter(({ name }) => context.authorize(Create, AclResource.Topic, name) !== ErrorCode.NONE);
    if (refused.length > 0) return `Unauthorized to CREATE on topics ${refused.map(({ name }) => name).join(', ')}.`;
  }
  const reasons = await groups.internalTopics.create(topics);
  if (reasons === 'late') return 'they are being created.';
  return reasons.length === 0 ? undefined : `Creation failed: ${reasons.join('; ')}`;
}

function withDetail(result: StreamsHeartbeatResult, detail: string): StreamsHeartbeatResult {
  const status = result.status.map((entry) =>
    entry.statusCode === StatusCode.MissingInternalTopics
      ? { ...entry, statusDetail: `${entry.statusDetail}; ${detail}` }
      : entry,
  );
  return { ...result, status };
}

function refusalOf(
  context: RequestContext,
  { settings }: GroupCoordinator,
  request: StreamsGroupHeartbeatRequest,
): StreamsHeartbeatResult | undefined {
  if (!settings.streams.isOffered) return refusedStreams(ErrorCode.UNSUPPORTED_VERSION, NOT_OFFERED);
  const { topology } = request;
  if (topology !== null) {
    if (topology.subtopologies.some(({ sourceTopicRegex }) => sourceTopicRegex.length > 0)) {
      const message = 'Regular expressions for source topics are not supported yet.';
      return refusedStreams(ErrorCode.INVALID_REQUEST, message);
    }
    const fault = invalidTopology(topology);
    if (fault !== undefined) return refusedStreams(ErrorCode.STREAMS_INVALID_TOPOLOGY, fault);
    for (const topic of topicsOf(topology)) {
      const errorCode = context.authorize(AclOperation.Describe, AclResource.Topic, topic);
      if (errorCode !== ErrorCode.NONE) return refusedStreams(errorCode, null);
    }
  }
  const fault = faultOf(request);
  return fault === undefined ? undefined : refusedStreams(ErrorCode.INVALID_REQUEST, fault);
}

/** Checks the format of the request by Kafka's rules. Returns the message for the first violation, or undefined. */
function faultOf(request: StreamsGroupHeartbeatRequest): string | undefined {
  const { memberEpoch, activeTasks, standbyTasks, warmupTasks } = request;
  if (request.memberId === '') return "MemberId can't be empty.";
  if (request.groupId === '') return "GroupId can't be empty.";
  if (request.instanceId === '') return "InstanceId can't be empty.";
  if (request.rackId === '') return "RackId can't be empty.";
  if (memberEpoch < STATIC_LEAVE_EPOCH) return `MemberEpoch is ${memberEpoch}: it must be -2 or more.`;
  if (memberEpoch === STATIC_LEAVE_EPOCH && request.instanceId === null) return "InstanceId can't be null.";
  if (memberEpoch === JOIN_EPOCH) {
    if (request.rebalanceTimeoutMs === -1) return 'RebalanceTimeoutMs must be provided in first request.';
    for (const [name, tasks] of Object.entries({ activeTasks, standbyTasks, warmupTasks })) {
      if (tasks?.length !== 0) return `${name[0]!.toUpperCase()}${name.slice(1)} must be empty when (re-)joining.`;
    }
    if (request.topology === null) return 'Topology must be non-null when (re-)joining.';
  } else if (request.topology !== null) {
    return 'Topology can only be provided when (re-)joining.';
  }
  const given = [activeTasks, standbyTasks, warmupTasks].filter((tasks) => tasks !== null).length;
  return given === 0 || given === 3 ? undefined : 'If one task-type is non-null, all must be non-null.';
}

function commandOf(apiVersion: number, request: StreamsGroupHeartbeatRequest): StreamsHeartbeatCommand {
  const { activeTasks, standbyTasks, warmupTasks } = request;
  const tasksOf = (list: TaskList) =>
    new Map((list ?? []).map(({ subtopologyId, partitions }) => [subtopologyId, partitions]));
  return {
    groupId: request.groupId,
    memberId: request.memberId,
    memberEpoch: request.memberEpoch,
    instanceId: request.instanceId,
    rackId: request.rackId,
    rebalanceTimeoutMs: request.rebalanceTimeoutMs,
    topology: request.topology,
    reported: activeTasks && {
      active: tasksOf(activeTasks),
      standby: tasksOf(standbyTasks),
      warmup: tasksOf(warmupTasks),
    },
    processId: request.processId,
    userEndpoint: request.userEndpoint,
    clientTags: request.clientTags,
    taskOffsets: request.taskOffsets,
    taskEndOffsets: request.taskEndOffsets,
    shutdownApplication: request.shutdownApplication,
    knowsDescriptions: apiVersion >= DESCRIPTION_VERSION,
  };
}

function respond(
  { settings }: GroupCoordinator,
  request: StreamsGroupHeartbeatRequest,
  result: StreamsHeartbeatResult,
): StreamsGroupHeartbeatResponseInput {
  const { tasks, endpoints, missingTopics: _, asksDescription, ...rest } = result;
  const { streams } = settings;
  const listOf = (role: 'active' | 'standby' | 'warmup') =>
    tasks && [...tasks[role]].map(([subtopologyId, partitions]) => ({ subtopologyId, partitions }));
  return {
    ...rest,
    // Kafka does not fill the field of version 0 either.
    acceptableRecoveryLag: 0,
    acceptableRecoveryLagLong: endpoints === null ? -1 : streams.acceptableRecoveryLag(request.groupId),
    taskOffsetIntervalMs: endpoints === null ? 0 : streams.taskOffsetIntervalMs(request.groupId),
    topologyDescriptionRequired: asksDescription,
    activeTasks: listOf('active'),
    standbyTasks: listOf('standby'),
    warmupTasks: listOf('warmup'),
    endpointInformationEpoch: endpoints?.epoch ?? 0,
    partitionsByUserEndpoint:
      endpoints === null || endpoints.epoch === request.endpointInformationEpoch ? null : endpoints.endpoints,
  };
}
