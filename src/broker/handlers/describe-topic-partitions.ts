import { AclOperation, AclResource, type ApiHandler, type RequestContext } from '../../api/index.ts';
import { ZERO_UUID } from '../../base/index.ts';
import { invalidTopicName } from '../../metadata/index.ts';
import { describeTopicPartitionsApi } from '../../protocol/generated/describe-topic-partitions.ts';
import {
  type DescribeTopicPartitionsRequest,
  type DescribeTopicPartitionsResponseInput,
  type DescribeTopicPartitionsResponseTopicInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { partitionState } from '../partitions/partition-state.ts';
import type { HandlerServices } from '../types.ts';

/**
 * DescribeTopicPartitions, version 0: topics by name, in pages of partitions (KIP-966). An empty list of topics means
 * all.
 */
export function describeTopicPartitionsHandler(
  services: HandlerServices,
): ApiHandler<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponseInput> {
  return {
    api: describeTopicPartitionsApi,
    minVersion: 0,
    maxVersion: 0,
    access: 'each',
    handle(context, request) {
      const { cursor } = request;
      const all = request.topics.length === 0;
      const isAsked = all || request.topics.some(({ name }) => name === cursor?.topicName);
      if (cursor !== null && (cursor.partitionIndex < 0 || !isAsked)) {
        return { topics: request.topics.map(({ name }) => absent(name, ErrorCode.INVALID_REQUEST)) };
      }
      const pageMax = services.config.number('max.request.partition.size.limit');
      let remaining = Math.max(1, Math.min(pageMax, request.responsePartitionLimit));
      const topics: DescribeTopicPartitionsResponseTopicInput[] = [];
      for (const name of namesFromCursor(services, request)) {
        if (remaining === 0) return { topics, nextCursor: { topicName: name, partitionIndex: 0 } };
        const refused = context.authorize(AclOperation.Describe, AclResource.Topic, name);
        if (refused !== ErrorCode.NONE) {
          if (!all) topics.push(absent(name, refused));
          continue;
        }
        const first = cursor?.topicName === name ? cursor.partitionIndex : 0;
        const described = describe(services, context, name, first, remaining);
        if (described === undefined) {
          const invalid = invalidTopicName(name) !== undefined;
          const errorCode = invalid ? ErrorCode.INVALID_TOPIC_EXCEPTION : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
          const topicAuthorizedOperations = context.authorizedOperations(AclResource.Topic, name);
          if (!all) topics.push({ ...absent(name, errorCode), topicAuthorizedOperations });
          continue;
        }
        topics.push(described.topic);
        if (described.nextPartition !== undefined) {
          return { topics, nextCursor: { topicName: name, partitionIndex: described.nextPartition } };
        }
        remaining -= described.topic.partitions.length;
      }
      return { topics };
    },
  };
}

/** Topic names from the cursor's topic on, sorted and without duplicates. */
function namesFromCursor(services: HandlerServices, request: DescribeTopicPartitionsRequest): readonly string[] {
  const from = request.cursor?.topicName ?? '';
  if (request.topics.length === 0) {
    return services.metadata.topics().flatMap(({ name }) => (name >= from ? [name] : []));
  }
  const names = new Set(request.topics.map(({ name }) => name).filter((name) => name >= from));
  return [...names].sort();
}

function describe(
  services: HandlerServices,
  context: RequestContext,
  name: string,
  first: number,
  limit: number,
):
  | { readonly topic: DescribeTopicPartitionsResponseTopicInput; readonly nextPartition: number | undefined }
  | undefined {
  const image = services.metadata.topic(name);
  if (image === undefined) return undefined;
  const end = first + limit;
  const partitions = image.partitions.slice(first, end).map((partition) => ({
    ...partitionState(services, image, partition),
    eligibleLeaderReplicas: [],
    lastKnownElr: [],
  }));
  const topic = {
    errorCode: ErrorCode.NONE,
    name,
    topicId: image.id,
    isInternal: image.internal,
    partitions,
    topicAuthorizedOperations: context.authorizedOperations(AclResource.Topic, name),
  };
  return { topic, nextPartition: end < image.partitions.length ? end : undefined };
}

function absent(name: string, errorCode: number): DescribeTopicPartitionsResponseTopicInput {
  return { errorCode, name, topicId: ZERO_UUID, partitions: [] };
}
