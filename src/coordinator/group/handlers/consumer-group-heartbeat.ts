import { AclOperation, AclResource, type ApiHandler, type RequestContext } from '../../../api/index.ts';
import { consumerGroupHeartbeatApi } from '../../../protocol/generated/consumer-group-heartbeat.ts';
import {
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponseInput,
  ErrorCode,
} from '../../../protocol/index.ts';
import { ask } from '../../runtime/index.ts';
import {
  type ConsumerHeartbeatCommand,
  type ConsumerHeartbeatResult,
  heartbeatConsumerGroup,
  JOIN_EPOCH,
  LEAVE_EPOCH,
  refused,
  STATIC_LEAVE_EPOCH,
} from '../core/index.ts';
import type { GroupCoordinator } from '../group-coordinator.ts';
import { heldJoin } from '../join-gate.ts';
import { onGroup } from './access.ts';
import { callerOf } from './caller.ts';

/** From this version on, members generate their own ids. */
const MEMBER_ID_VERSION = 1;

const NOT_OFFERED =
  'This broker does not offer the consumer protocol: use group.protocol=classic, or add consumer to group.coordinator.rebalance.protocols.';

/** ConsumerGroupHeartbeat, versions 0 and 1: a member joins, stays in or leaves a consumer group (KIP-848). */
export function consumerGroupHeartbeatHandler(
  groups: GroupCoordinator,
): ApiHandler<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponseInput> {
  return {
    api: consumerGroupHeartbeatApi,
    minVersion: 0,
    maxVersion: 1,
    access: onGroup(AclOperation.Read, (errorCode) => respond(refused(errorCode, null))),
    async handle(context, request) {
      const refusal = refusalOf(context, groups, request);
      if (refusal !== undefined) return respond(refusal);
      const holding =
        request.memberEpoch === JOIN_EPOCH
          ? heldJoin(groups.runtime, groups.joinGate, () => ({
              group: request.groupId,
              isShare: false,
              topics: request.subscribedTopicRegex ? null : request.subscribedTopicNames,
            }))
          : undefined;
      const held = holding && (await holding);
      if (held !== undefined) return respond(refused(held.errorCode, held.reason));
      if (request.memberEpoch === JOIN_EPOCH) groups.joins.note(request.groupId, context.clientHost);
      if (request.subscribedTopicRegex) await groups.loadPatterns();
      const memberId = request.memberId === '' ? groups.newId() : request.memberId;
      const result = await ask(
        groups.runtime,
        request.groupId,
        (errorCode): ConsumerHeartbeatResult => refused(errorCode, null),
        (core, reply) => heartbeatConsumerGroup(core, callerOf(context), commandOf(context, request, memberId), reply),
      );
      return respond(result);
    },
  };
}

function refusalOf(
  context: RequestContext,
  { settings }: GroupCoordinator,
  request: ConsumerGroupHeartbeatRequest,
): ConsumerHeartbeatResult | undefined {
  if (!settings.offersConsumerProtocol) return refused(ErrorCode.UNSUPPORTED_VERSION, NOT_OFFERED);
  for (const topic of request.subscribedTopicNames ?? []) {
    const errorCode = context.authorize(AclOperation.Describe, AclResource.Topic, topic);
    if (errorCode !== ErrorCode.NONE) return refused(errorCode, null);
  }
  const fault = faultOf(context.apiVersion, request);
  if (fault !== undefined) return refused(ErrorCode.INVALID_REQUEST, fault);
  const { serverAssignor } = request;
  if (serverAssignor === null || settings.consumerAssignors.includes(serverAssignor)) return undefined;
  const offered = settings.consumerAssignors.join(', ');
  const message = `ServerAssignor ${serverAssignor} is not supported. Supported assignors: ${offered}.`;
  return refused(ErrorCode.UNSUPPORTED_ASSIGNOR, message);
}

function commandOf(
  context: RequestContext,
  request: ConsumerGroupHeartbeatRequest,
  memberId: string,
): ConsumerHeartbeatCommand {
  const { topicPartitions } = request;
  return {
    groupId: request.groupId,
    memberId,
    memberEpoch: request.memberEpoch,
    instanceId: request.instanceId,
    rackId: request.rackId,
    rebalanceTimeoutMs: request.rebalanceTimeoutMs,
    subscribedTopicNames: request.subscribedTopicNames,
    subscribedTopicRegex: request.subscribedTopicRegex,
    serverAssignor: request.serverAssignor,
    reported: topicPartitions && new Map(topicPartitions.map(({ topicId, partitions }) => [topicId, partitions])),
    mayDescribe: (topic) => context.permits(AclOperation.Describe, AclResource.Topic, topic),
  };
}

/** Checks the format of the request by Kafka's rules. Returns the message for the first violation, or undefined. */
function faultOf(apiVersion: number, request: ConsumerGroupHeartbeatRequest): string | undefined {
  const { memberEpoch } = request;
  const needsMemberId = apiVersion >= MEMBER_ID_VERSION || memberEpoch > JOIN_EPOCH || memberEpoch === LEAVE_EPOCH;
  if (needsMemberId && request.memberId === '') return "MemberId can't be empty.";
  if (request.groupId === '') return "GroupId can't be empty.";
  if (request.instanceId === '') return "InstanceId can't be empty.";
  if (request.rackId === '') return "RackId can't be empty.";
  if (memberEpoch > JOIN_EPOCH || memberEpoch === LEAVE_EPOCH) return undefined;
  if (memberEpoch === STATIC_LEAVE_EPOCH) return request.instanceId === null ? "InstanceId can't be null." : undefined;
  if (memberEpoch < JOIN_EPOCH) return `MemberEpoch is ${memberEpoch}: it must be -2 or more.`;
  if (request.rebalanceTimeoutMs === -1) return 'RebalanceTimeoutMs must be provided in first request.';
  if (request.topicPartitions?.length !== 0) return 'TopicPartitions must be empty when (re-)joining.';
  // An empty list is a subscription: of a client that matches a pattern itself and has found no topic yet.
  if (request.subscribedTopicNames === null && request.subscribedTopicRegex === null) {
    return 'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.';
  }
  return undefined;
}

function respond(result: ConsumerHeartbeatResult): ConsumerGroupHeartbeatResponseInput {
  const { assignment, ...rest } = result;
  return {
    ...rest,
    assignment: assignment && {
      topicPartitions: [...assignment].map(([topicId, partitions]) => ({ topicId, partitions })),
    },
  };
}
