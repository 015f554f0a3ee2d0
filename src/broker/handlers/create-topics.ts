import { AclOperation, AclResource, type ApiHandler, CLUSTER_RESOURCE, type RequestContext } from '../../api/index.ts';
import { describeTopic, ResourceType } from '../../config/index.ts';
import { ApiError, LINK_SOURCE, type NewTopic, type TopicImage, withoutRepeats } from '../../metadata/index.ts';
import { createTopicsApi } from '../../protocol/generated/create-topics.ts';
import {
  type CreateTopicsRequest,
  type CreateTopicsRequestCreatableTopic,
  type CreateTopicsResponseCreatableTopicResultInput,
  type CreateTopicsResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { asRefusal, withinTimeout } from '../requests/api-errors.ts';
import { duplicatesOf } from '../requests/duplicates.ts';
import { QUOTA_EXCEEDED } from '../security/client-quotas.ts';
import type { HandlerServices } from '../types.ts';

type Result = CreateTopicsResponseCreatableTopicResultInput;

/** CreateTopics, versions 2 to 7. Responds when the topics can be written to. */
export function createTopicsHandler(
  services: HandlerServices,
): ApiHandler<CreateTopicsRequest, CreateTopicsResponseInput> {
  return {
    api: createTopicsApi,
    minVersion: 2,
    maxVersion: 7,
    access: 'each',
    async handle(context, request) {
      const duplicates = duplicatesOf(request.topics.map(({ name }) => name));
      const single = request.topics.filter(({ name }) => !duplicates.has(name));
      const results = await Promise.all(single.map((topic) => create(services, context, request, topic)));
      const refused = [...duplicates].map((name) => refusal(name, ErrorCode.INVALID_REQUEST, 'Duplicate topic name.'));
      return { topics: [...results, ...refused] };
    },
  };
}

async function create(
  services: HandlerServices,
  context: RequestContext,
  request: CreateTopicsRequest,
  topic: CreateTopicsRequestCreatableTopic,
): Promise<Result> {
  const mayCreateAll = context.permits(AclOperation.Create, AclResource.Cluster, CLUSTER_RESOURCE);
  const refused = mayCreateAll ? ErrorCode.NONE : context.authorize(AclOperation.Create, AclResource.Topic, topic.name);
  if (refused !== ErrorCode.NONE) return refusal(topic.name, refused, 'Authorization failed.');
  const partitions = request.validateOnly ? 0 : partitionsOf(services, topic);
  if (services.clientQuotas.claimPartitions(context, partitions) !== ErrorCode.NONE)
    return refusal(topic.name, ErrorCode.THROTTLING_QUOTA_EXCEEDED, QUOTA_EXCEEDED);
  try {
    const creation = async (): Promise<TopicImage> => {
      const wanted = newTopic(services, topic);
      if (wanted.configs.has(LINK_SOURCE))
        throw new ApiError(
          ErrorCode.INVALID_CONFIG,
          `${LINK_SOURCE} is set only by a link: see "chronik link create". A link creates a deleted mirror again by itself; for an ordinary topic, leave the setting out.`,
        );
      const complete = wanted.configs.has('remote.source') ? await attached(services, context, wanted) : wanted;
      return services.controller.createTopic(complete, { validateOnly: request.validateOnly });
    };
    return created(services, context, await withinTimeout(services, request.timeoutMs, creation()));
  } catch (error) {
    services.clientQuotas.claimPartitions(context, -partitions);
    const { errorCode, errorMessage } = asRefusal(error);
    return refusal(topic.name, errorCode, errorMessage);
  }
}

function partitionsOf({ config }: HandlerServices, { numPartitions, assignments }: CreateTopicsRequestCreatableTopic) {
  if (assignments.length > 0) return assignments.length;
  return numPartitions > 0 ? numPartitions : config.number('num.partitions');
}

/**
 * Completes a topic that shows records of another cluster. The brokers' credentials open more stores than a client may
 * read, so this needs the permission to alter the cluster. Rejects with ApiError.
 */
async function attached(services: HandlerServices, context: RequestContext, topic: NewTopic): Promise<NewTopic> {
  const refused = context.authorize(AclOperation.Alter, AclResource.Cluster, CLUSTER_RESOURCE);
  if (refused !== ErrorCode.NONE) {
    throw new ApiError(refused, 'remote.source needs the permission to alter the cluster.');
  }
  if (services.attachTopic !== undefined) return services.attachTopic(topic);
  throw new ApiError(
    ErrorCode.INVALID_CONFIG,
    'remote.source needs an object store: set remote.log.storage.system.enable and the address of the store on all servers.',
  );
}

/** Throws ApiError if a partition is assigned twice. */
function newTopic({ config }: HandlerServices, topic: CreateTopicsRequestCreatableTopic): NewTopic {
  const { name, numPartitions, replicationFactor } = topic;
  const [duplicate] = duplicatesOf(topic.assignments.map(({ partitionIndex }) => partitionIndex));
  if (duplicate !== undefined) {
    throw new ApiError(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      `The manual assignment names partition ${duplicate} more than once.`,
    );
  }
  const resource = {
    resourceType: ResourceType.Topic,
    present: new Map(),
    config,
  };
  return {
    name,
    numPartitions,
    replicationFactor,
    assignments: new Map(topic.assignments.map(({ partitionIndex, brokerIds }) => [partitionIndex, brokerIds])),
    configs: withoutRepeats(new Map(topic.configs.map((each) => [each.name, each.value])), resource),
  };
}

function created(services: HandlerServices, context: RequestContext, topic: TopicImage): Result {
  const result = { name: topic.name, topicId: topic.id, errorCode: ErrorCode.NONE, errorMessage: null };
  if (!context.permits(AclOperation.DescribeConfigs, AclResource.Topic, topic.name))
    return { ...result, topicConfigErrorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, configs: null };
  return {
    ...result,
    numPartitions: topic.partitions.length,
    replicationFactor: topic.partitions[0]!.replicas.length,
    configs: describeTopic(services.config, topic.configs, null).map((config) => ({
      name: config.name,
      // Unlike DescribeConfigs, Kafka repeats the spelling of the request here.
      value: topic.configs.get(config.name) ?? config.value,
      readOnly: config.readOnly,
      configSource: config.source,
      isSensitive: config.sensitive,
    })),
  };
}

function refusal(name: string, errorCode: number, errorMessage: string | null): Result {
  return { name, errorCode, errorMessage, configs: [] };
}
