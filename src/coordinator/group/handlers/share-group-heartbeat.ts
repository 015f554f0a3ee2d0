import { AclOperation, AclResource, type ApiHandler, type RequestContext } from '../../../api/index.ts';
import { shareGroupHeartbeatApi } from '../../../protocol/generated/share-group-heartbeat.ts';
import {
  ErrorCode,
  type ShareGroupHeartbeatRequest,
  type ShareGroupHeartbeatResponseInput,
} from '../../../protocol/index.ts';
import { ask } from '../../runtime/index.ts';
import {
  heartbeatShareGroup,
  JOIN_EPOCH,
  LEAVE_EPOCH,
  refusedShare,
  type ShareHeartbeatResult,
} from '../core/index.ts';
import type { GroupCoordinator } from '../group-coordinator.ts';
import { heldJoin } from '../join-gate.ts';
import { onGroup } from './access.ts';
import { callerOf } from './caller.ts';

/** ShareGroupHeartbeat, version 1: a member joins, stays in or leaves a share group (KIP-932). */
export function shareGroupHeartbeatHandler(
  groups: GroupCoordinator,
): ApiHandler<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponseInput> {
  return {
    api: shareGroupHeartbeatApi,
    minVersion: 1,
    maxVersion: 1,
    access: onGroup(AclOperation.Read, (errorCode) => respond(refusedShare(errorCode, null))),
    async handle(context, request) {
      const refusal = refusalOf(context, request);
      if (refusal !== undefined) return respond(refusal);
      const holding =
        request.memberEpoch === JOIN_EPOCH
          ? heldJoin(groups.runtime, groups.joinGate, () => ({
              group: request.groupId,
              isShare: true,
              topics: request.subscribedTopicNames,
            }))
          : undefined;
      const held = holding && (await holding);
      if (held !== undefined) return respond(refusedShare(held.errorCode, held.reason));
      if (request.memberEpoch === JOIN_EPOCH) groups.joins.note(request.groupId, context.clientHost);
      const { groupId } = request;
      const send = async (memberEpoch: number): Promise<ShareHeartbeatResult> => {
        const result = await ask(
          groups.runtime,
          groupId,
          (errorCode): ShareHeartbeatResult => refusedShare(errorCode, null),
          (core, reply) => heartbeatShareGroup(core, callerOf(context), { ...request, memberEpoch }, reply),
        );
        if (result.initialization !== undefined) groups.shareStates.begin(result.initialization);
        return result;
      };
      const result = await send(request.memberEpoch);
      const initialization = result.assignment?.size === 0 ? groups.shareStates.whenInitialized(groupId) : undefined;
      if (initialization === undefined) return respond(result);
      // Otherwise the member would get its first partitions only with its next heartbeat, seconds later.
      await initialization;
      const next = await send(result.memberEpoch);
      if (next.errorCode !== ErrorCode.NONE) return respond(result);
      return respond({ ...next, assignment: next.assignment ?? result.assignment });
    },
  };
}

function refusalOf(context: RequestContext, request: ShareGroupHeartbeatRequest): ShareHeartbeatResult | undefined {
  for (const topic of request.subscribedTopicNames ?? []) {
    const errorCode = context.authorize(AclOperation.Describe, AclResource.Topic, topic);
    if (errorCode !== ErrorCode.NONE) return refusedShare(errorCode, null);
  }
  const fault = faultOf(request);
  return fault === undefined ? undefined : refusedShare(ErrorCode.INVALID_REQUEST, fault);
}

/** Checks the format of the request by Kafka's rules. Returns the message for the first violation, or undefined. */
function faultOf(request: ShareGroupHeartbeatRequest): string | undefined {
  if (request.memberId === '') return "MemberId can't be empty.";
  if (request.groupId === '') return "GroupId can't be empty.";
  if (request.rackId === '') return "RackId can't be empty.";
  if (request.memberEpoch < LEAVE_EPOCH) return `MemberEpoch is ${request.memberEpoch}: it must be -1 or more.`;
  const hasTopics = request.subscribedTopicNames !== null && request.subscribedTopicNames.length > 0;
  if (request.memberEpoch === JOIN_EPOCH && !hasTopics) return 'SubscribedTopicNames must be set in first request.';
  return undefined;
}

function respond({ initialization: _, assignment, ...rest }: ShareHeartbeatResult): ShareGroupHeartbeatResponseInput {
  return {
    ...rest,
    assignment: assignment && {
      topicPartitions: [...assignment].map(([topicId, partitions]) => ({ topicId, partitions })),
    },
  };
}
