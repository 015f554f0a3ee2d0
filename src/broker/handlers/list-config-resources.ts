import { AclOperation, type ApiHandler } from '../../api/index.ts';
import { ResourceType } from '../../config/index.ts';
import { listConfigResourcesApi } from '../../protocol/generated/list-config-resources.ts';
import {
  ErrorCode,
  type ListConfigResourcesRequest,
  type ListConfigResourcesResponseInput,
} from '../../protocol/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import type { BrokerServices } from '../types.ts';

const ALL_TYPES: readonly number[] = Object.values(ResourceType);

/**
 * ListConfigResources, versions 0 and 1: resources that have a configuration (KIP-1142). Version 0 lists client metrics
 * only.
 */
export function listConfigResourcesHandler(
  services: BrokerServices,
): ApiHandler<ListConfigResourcesRequest, ListConfigResourcesResponseInput> {
  return {
    api: listConfigResourcesApi,
    minVersion: 0,
    maxVersion: 1,
    access: onCluster(AclOperation.DescribeConfigs, (errorCode) => ({ errorCode, configResources: [] })),
    handle({ apiVersion }, request) {
      const asked = apiVersion === 0 ? [ResourceType.ClientMetrics] : request.resourceTypes;
      const types = asked.length === 0 ? ALL_TYPES : [...new Set(asked)];
      if (types.some((type) => !ALL_TYPES.includes(type))) {
        return { errorCode: ErrorCode.UNSUPPORTED_VERSION, configResources: [] };
      }
      const configResources = types.flatMap((resourceType) =>
        namesOf(services, resourceType).map((resourceName) => ({ resourceName, resourceType })),
      );
      return { errorCode: ErrorCode.NONE, configResources };
    },
  };
}

function namesOf({ metadata }: BrokerServices, resourceType: number): readonly string[] {
  switch (resourceType) {
    case ResourceType.Topic:
      return metadata.topics().map(({ name }) => name);
    case ResourceType.Broker:
    case ResourceType.BrokerLogger:
      return [...metadata.brokers.keys()].map(String);
    default:
      return metadata.configuredResources(resourceType);
  }
}
