import { AclOperation, type ApiHandler, type RequestContext } from '../../api/index.ts';
import {
  type DescribedConfig,
  describeBroker,
  describeClientMetrics,
  describeClusterDefaults,
  describeGroup,
  describeTopic,
  ResourceType,
} from '../../config/index.ts';
import { ApiError, invalidTopicName } from '../../metadata/index.ts';
import { describeConfigsApi } from '../../protocol/generated/describe-configs.ts';
import {
  type DescribeConfigsRequest,
  type DescribeConfigsRequestDescribeConfigsResource,
  type DescribeConfigsResponseDescribeConfigsResourceResultInput,
  type DescribeConfigsResponseDescribeConfigsResultInput,
  type DescribeConfigsResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { describeLoggers } from '../cluster/broker-loggers.ts';
import { requireConfigAccess, requireOwnBroker } from '../cluster/config-resources.ts';
import { asRefusal } from '../requests/api-errors.ts';
import type { BrokerServices } from '../types.ts';

type Resource = DescribeConfigsRequestDescribeConfigsResource;

/**
 * DescribeConfigs, versions 1 to 4: settings with their source, type, synonyms and documentation (KIP-133, KIP-569).
 */
export function describeConfigsHandler(
  services: BrokerServices,
): ApiHandler<DescribeConfigsRequest, DescribeConfigsResponseInput> {
  return {
    api: describeConfigsApi,
    minVersion: 1,
    maxVersion: 4,
    access: 'each',
    handle(context, request) {
      return { results: request.resources.map((resource) => describe(services, context, request, resource)) };
    },
  };
}

function describe(
  services: BrokerServices,
  context: RequestContext,
  request: DescribeConfigsRequest,
  resource: Resource,
): DescribeConfigsResponseDescribeConfigsResultInput {
  const { resourceType, resourceName } = resource;
  try {
    requireConfigAccess(context, AclOperation.DescribeConfigs, resourceType, resourceName);
    const configs = rowsOf(services, resource).map((row) => present(row, request));
    return { errorCode: ErrorCode.NONE, errorMessage: null, resourceType, resourceName, configs };
  } catch (error) {
    return { ...asRefusal(error), resourceType, resourceName, configs: [] };
  }
}

function rowsOf(services: BrokerServices, resource: Resource): readonly DescribedConfig[] {
  const { config, metadata } = services;
  const { resourceType, resourceName } = resource;
  const keys = resource.configurationKeys;
  const names = keys === null || keys.length === 0 ? null : keys;
  switch (resourceType) {
    case ResourceType.Topic: {
      const problem = invalidTopicName(resourceName);
      if (problem !== undefined) throw new ApiError(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
      const topic = metadata.topic(resourceName);
      if (topic === undefined) {
        throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `The topic ${resourceName} does not exist.`);
      }
      return describeTopic(config, topic.configs, names);
    }
    case ResourceType.Broker:
      if (resourceName === '') return describeClusterDefaults(config, names);
      requireOwnBroker(services, resourceName);
      return describeBroker(config, names);
    case ResourceType.BrokerLogger:
      requireOwnBroker(services, resourceName);
      return describeLoggers(services).filter(({ name }) => names === null || names.includes(name));
    case ResourceType.Group:
      if (resourceName === '') throw new ApiError(ErrorCode.INVALID_REQUEST, 'The group id must not be empty.');
      return describeGroup(config, metadata.dynamicConfigs(ResourceType.Group, resourceName), names);
    case ResourceType.ClientMetrics:
      if (resourceName === '') throw new ApiError(ErrorCode.INVALID_REQUEST, "Subscription name can't be empty.");
      return describeClientMetrics(metadata.dynamicConfigs(ResourceType.ClientMetrics, resourceName), names);
    default:
      throw new ApiError(ErrorCode.INVALID_REQUEST, `Resources of type ${resourceType} have no settings.`);
  }
}

function present(
  row: DescribedConfig,
  request: DescribeConfigsRequest,
): DescribeConfigsResponseDescribeConfigsResourceResultInput {
  return {
    name: row.name,
    value: row.value,
    readOnly: row.readOnly,
    configSource: row.source,
    isSensitive: row.sensitive,
    synonyms: request.includeSynonyms ? row.synonyms : [],
    configType: row.type,
    documentation: request.includeDocumentation ? row.documentation : null,
  };
}
