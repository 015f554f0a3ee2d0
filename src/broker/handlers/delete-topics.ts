import { AclOperation, AclResource, type ApiHandler, CLUSTER_RESOURCE, type RequestContext } from '../../api/index.ts';
import { ZERO_UUID } from '../../base/index.ts';
import { deleteTopicsApi } from '../../protocol/generated/delete-topics.ts';
import {
  type DeleteTopicsRequest,
  type DeleteTopicsResponseDeletableTopicResultInput,
  type DeleteTopicsResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { refusalOf, withinTimeout } from '../requests/api-errors.ts';
import { duplicatesOf } from '../requests/duplicates.ts';
import { QUOTA_EXCEEDED } from '../security/client-quotas.ts';
import type { HandlerServices } from '../types.ts';

type Result = DeleteTopicsResponseDeletableTopicResultInput;

interface Asked {
  readonly name: string | null;
  readonly topicId: string;
}

/** DeleteTopics, versions 1 to 6: deletes topics by name, from version 6 on also by id (KIP-516). */
export function deleteTopicsHandler(
  services: HandlerServices,
): ApiHandler<DeleteTopicsRequest, DeleteTopicsResponseInput> {
  return {
    api: deleteTopicsApi,
    minVersion: 1,
    maxVersion: 6,
    access: 'each',
    async handle(context, request) {
      const { apiVersion } = context;
      const asked: readonly Asked[] =
        apiVersion >= 6 ? request.topics : request.topicNames.map((name) => ({ name, topicId: ZERO_UUID }));
      if (!services.config.boolean('delete.topic.enable')) {
        // Clients before version 3 do not know TOPIC_DELETION_DISABLED.
        const errorCode = apiVersion < 3 ? ErrorCode.INVALID_REQUEST : ErrorCode.TOPIC_DELETION_DISABLED;
        return {
          responses: asked.map((topic) =>
            refusal(topic, errorCode, 'Topic deletion is disabled (delete.topic.enable).'),
          ),
        };
      }
      // Topic names are resolved on this node, which may not have applied the latest changes yet.
      const behind = await refusalOf(() => services.controller.catchUp());
      if (behind !== undefined) return { responses: asked.map(({ name, topicId }) => ({ ...behind, name, topicId })) };
      const duplicates = duplicatesOf(asked.map((topic) => idOf(services, topic)).filter((id) => id !== undefined));
      const responses = new Map<string, Promise<Result> | Result>();
      for (const topic of asked) {
        const key = `${topic.name ?? ''}:${topic.topicId}`;
        const earlier = responses.has(key);
        responses.set(
          key,
          earlier
            ? refusal(topic, ErrorCode.INVALID_REQUEST, 'Duplicate topic.')
            : remove(services, context, request, topic, duplicates),
        );
      }
      return { responses: await Promise.all(responses.values()) };
    },
  };
}

function idOf(services: HandlerServices, { name, topicId }: Asked): string | undefined {
  if (topicId !== ZERO_UUID) return topicId;
  return name === null ? undefined : services.metadata.topic(name)?.id;
}

function remove(
  services: HandlerServices,
  context: RequestContext,
  request: DeleteTopicsRequest,
  asked: Asked,
  duplicates: ReadonlySet<string>,
): Promise<Result> | Result {
  const { name, topicId } = asked;
  const byId = topicId !== ZERO_UUID;
  if (byId && name !== null) {
    return refusal(asked, ErrorCode.INVALID_REQUEST, 'You may not specify both topic name and topic id.');
  }
  if (!byId && (name === null || name === '')) {
    return refusal(asked, ErrorCode.INVALID_REQUEST, 'Neither topic name nor id were specified.');
  }
  const isHidden = !byId && !mayAccess(context, AclOperation.Describe, name!);
  if (isHidden) return refusal(asked, ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'Topic authorization failed.');
  const topic = byId ? services.metadata.topicById(topicId) : services.metadata.topic(name!);
  if (topic === undefined) {
    return byId
      ? refusal(asked, ErrorCode.UNKNOWN_TOPIC_ID, 'This server does not host this topic ID.')
      : refusal(asked, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'This server does not host this topic-partition.');
  }
  if (!mayAccess(context, AclOperation.Delete, topic.name)) {
    // The name of an id is revealed only to clients that may describe the topic.
    const isKnown = byId && mayAccess(context, AclOperation.Describe, topic.name);
    const refused = isKnown ? { name: topic.name, topicId } : asked;
    return refusal(refused, ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'Topic authorization failed.');
  }
  const full: Asked = { name: topic.name, topicId: topic.id };
  if (duplicates.has(topic.id)) {
    return refusal(full, ErrorCode.INVALID_REQUEST, 'The provided topic name maps to an ID that was already supplied.');
  }
  const { length } = topic.partitions;
  if (services.clientQuotas.claimPartitions(context, length) !== ErrorCode.NONE)
    return refusal(full, ErrorCode.THROTTLING_QUOTA_EXCEEDED, QUOTA_EXCEEDED);
  return deleteOne(services, request, full).then((result) => {
    if (result.errorCode !== ErrorCode.NONE) services.clientQuotas.claimPartitions(context, -length);
    return result;
  });
}

function mayAccess(context: RequestContext, operation: AclOperation, topic: string): boolean {
  return (
    context.permits(AclOperation.Delete, AclResource.Cluster, CLUSTER_RESOURCE) ||
    context.authorize(operation, AclResource.Topic, topic) === ErrorCode.NONE
  );
}

async function deleteOne(services: HandlerServices, request: DeleteTopicsRequest, topic: Asked): Promise<Result> {
  const { timeoutMs } = request;
  const waitMs = timeoutMs > 0 ? timeoutMs / 2 : Number.POSITIVE_INFINITY;
  const now = (): Promise<void> => services.controller.deleteTopic(topic.topicId);
  const problem = await refusalOf(() =>
    withinTimeout(services, timeoutMs, services.aroundDeletion?.(topic.topicId, waitMs, now) ?? now()),
  );
  return { ...topic, ...(problem ?? { errorCode: ErrorCode.NONE, errorMessage: null }) };
}

function refusal({ name, topicId }: Asked, errorCode: number, errorMessage: string): Result {
  return { name, topicId, errorCode, errorMessage };
}
