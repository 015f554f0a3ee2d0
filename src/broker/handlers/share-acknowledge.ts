import type { ApiHandler } from '../../api/index.ts';
import { shareAcknowledgeApi } from '../../protocol/generated/share-acknowledge.ts';
import {
  ErrorCode,
  type ShareAcknowledgeRequest,
  type ShareAcknowledgeResponseInput,
  type ShareAcknowledgeResponsePartitionDataInput,
} from '../../protocol/index.ts';
import { LeaderHints, UNKNOWN_LEADER } from '../partitions/leader-hint.ts';
import { acknowledge } from '../share/acknowledgements.ts';
import { shareConsumer } from '../share/request-checks.ts';
import { CLOSING_EPOCH, OPENING_EPOCH } from '../share/sessions.ts';
import type { ShareGroups } from '../share/share-groups.ts';
import type { BrokerServices } from '../types.ts';

/** ShareAcknowledge, versions 1 and 2: acknowledges records without fetching others. Responds when they are stored. */
export function shareAcknowledgeHandler(
  services: BrokerServices,
  groups: ShareGroups,
): ApiHandler<ShareAcknowledgeRequest, ShareAcknowledgeResponseInput> {
  return {
    api: shareAcknowledgeApi,
    minVersion: 1,
    maxVersion: 2,
    access: 'each',
    async handle(context, request) {
      const consumer = shareConsumer(context, request);
      if (typeof consumer === 'number') return refuse(consumer);
      const { groupId, memberId } = consumer;
      const { shareSessionEpoch: epoch, topics, isRenewAck } = request;
      // Only a fetch opens a session.
      if (epoch === OPENING_EPOCH) return refuse(ErrorCode.INVALID_SHARE_SESSION_EPOCH);
      const session = groups.sessions.next(groupId, memberId, epoch);
      if (typeof session === 'number') return refuse(session);
      const results = await Promise.all(acknowledge(services, groups, context, consumer, topics, isRenewAck));
      if (epoch === CLOSING_EPOCH) groups.sessions.close(session);
      const hints = new LeaderHints(services, context.listener);
      const answers = new Map<string, ShareAcknowledgeResponsePartitionDataInput[]>();
      for (const { topicId, partitionIndex, partition, errorCode, errorMessage } of results) {
        const name = partition?.topic ?? services.metadata.topicById(topicId)?.name ?? '';
        const currentLeader = hints.leaderFor(errorCode, name, partitionIndex, partition) ?? UNKNOWN_LEADER;
        const answer = { partitionIndex, errorCode, errorMessage, currentLeader };
        const topic = answers.get(topicId);
        if (topic === undefined) answers.set(topicId, [answer]);
        else topic.push(answer);
      }
      return {
        errorCode: ErrorCode.NONE,
        acquisitionLockTimeoutMs: groups.settingsOf(groupId).lockDurationMs,
        responses: [...answers].map(([topicId, partitions]) => ({ topicId, partitions })),
        nodeEndpoints: hints.endpoints(),
      };
    },
  };
}

function refuse(errorCode: number): ShareAcknowledgeResponseInput {
  return { errorCode, acquisitionLockTimeoutMs: 0, responses: [], nodeEndpoints: [] };
}
