import { AclOperation, type ApiHandler } from '../../../api/index.ts';
import { joinGroupApi } from '../../../protocol/generated/join-group.ts';
import { ErrorCode, type JoinGroupRequest, type JoinGroupResponseInput } from '../../../protocol/index.ts';
import { ask } from '../../runtime/index.ts';
import {
  CONSUMER_PROTOCOL_TYPE,
  failedJoin,
  type JoinCommand,
  type JoinResult,
  joinClassicGroup,
  readSubscription,
} from '../core/index.ts';
import type { GroupCoordinator } from '../group-coordinator.ts';
import { heldJoin } from '../join-gate.ts';
import { onGroup } from './access.ts';
import { callerOf } from './caller.ts';

/**
 * From version 4, dynamic members are given an id first (KIP-394); from 9, a leader may skip the assignment (KIP-814).
 */
const KNOWN_MEMBER_ID_VERSION = 4;
const SKIP_ASSIGNMENT_VERSION = 9;
/** From version 7, the protocol name in a response may be null. */
const NULL_PROTOCOL_VERSION = 7;

/**
 * JoinGroup, versions 0 to 9: a member joins a classic group. Responds when the rebalance that the member takes part in
 * is complete, at most after the group's rebalance timeout. It does no harm if the client has disconnected by then.
 */
export function joinGroupHandler(groups: GroupCoordinator): ApiHandler<JoinGroupRequest, JoinGroupResponseInput> {
  const { runtime, settings } = groups;
  return {
    api: joinGroupApi,
    minVersion: 0,
    maxVersion: 9,
    access: onGroup(AclOperation.Read, (errorCode, _request, apiVersion) =>
      respond(apiVersion, failedJoin(errorCode, '')),
    ),
    async handle(context, request) {
      const { apiVersion } = context;
      const { groupId, memberId, sessionTimeoutMs } = request;
      if (groupId === '') return respond(apiVersion, failedJoin(ErrorCode.INVALID_GROUP_ID, memberId));
      const { classicSessionTimeoutMsMin, classicSessionTimeoutMsMax } = settings;
      if (sessionTimeoutMs < classicSessionTimeoutMsMin || sessionTimeoutMs > classicSessionTimeoutMsMax) {
        return respond(apiVersion, failedJoin(ErrorCode.INVALID_SESSION_TIMEOUT, memberId));
      }
      const holding = heldJoin(runtime, groups.joinGate, () => ({
        group: groupId,
        isShare: false,
        topics: topicsOf(request),
      }));
      const held = holding && (await holding);
      if (held !== undefined) return respond(apiVersion, failedJoin(held.errorCode, memberId));
      if (memberId === '') groups.joins.note(groupId, context.clientHost);
      const result = await ask(
        runtime,
        groupId,
        (errorCode): JoinResult => failedJoin(errorCode, memberId),
        (core, reply) => joinClassicGroup(core, callerOf(context), commandOf(apiVersion, request), reply),
      );
      return respond(apiVersion, result);
    },
  };
}

/** None for groups such as those of Kafka Connect, whose members read no topics. */
function topicsOf({ protocolType, protocols }: JoinGroupRequest): readonly string[] | null {
  if (protocolType !== CONSUMER_PROTOCOL_TYPE || protocols.length === 0) return [];
  const topics = readSubscription(protocols[0]!.metadata)?.topics ?? [];
  // A classic consumer resolves its pattern itself, and names no topic while none matches.
  return topics.length === 0 ? null : topics;
}

function commandOf(apiVersion: number, request: JoinGroupRequest): JoinCommand {
  return {
    groupId: request.groupId,
    memberId: request.memberId,
    groupInstanceId: request.groupInstanceId,
    sessionTimeoutMs: request.sessionTimeoutMs,
    // Version 0 has one field for both timeouts.
    rebalanceTimeoutMs: apiVersion === 0 ? request.sessionTimeoutMs : request.rebalanceTimeoutMs,
    protocolType: request.protocolType,
    protocols: request.protocols.map(({ name, metadata }) => ({ name, metadata: Buffer.from(metadata) })),
    requireKnownMemberId: apiVersion >= KNOWN_MEMBER_ID_VERSION,
    supportsSkippingAssignment: apiVersion >= SKIP_ASSIGNMENT_VERSION,
  };
}

function respond(apiVersion: number, { leaderId, ...result }: JoinResult): JoinGroupResponseInput {
  const protocolName = apiVersion >= NULL_PROTOCOL_VERSION ? result.protocolName : (result.protocolName ?? '');
  return { ...result, protocolName, leader: leaderId };
}
