import type { ApiHandler } from '../../api/index.ts';
import { inheritedListValue, isListConfig, splitList } from '../../config/index.ts';
import { ApiError } from '../../metadata/index.ts';
import { incrementalAlterConfigsApi } from '../../protocol/generated/incremental-alter-configs.ts';
import {
  ErrorCode,
  type IncrementalAlterConfigsRequest,
  type IncrementalAlterConfigsRequestAlterableConfig,
  type IncrementalAlterConfigsRequestAlterConfigsResource,
  type IncrementalAlterConfigsResponseInput,
} from '../../protocol/index.ts';
import { alterLoggers } from '../cluster/broker-loggers.ts';
import { alterResources } from '../cluster/config-resources.ts';
import type { BrokerServices } from '../types.ts';

/** AlterConfigOp.OpType. */
const Operation = { set: 0, delete: 1, append: 2, subtract: 3 } as const;

/** IncrementalAlterConfigs, versions 0 and 1: changes only the given settings (KIP-339). */
export function incrementalAlterConfigsHandler(
  services: BrokerServices,
): ApiHandler<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponseInput> {
  return {
    api: incrementalAlterConfigsApi,
    minVersion: 0,
    maxVersion: 1,
    access: 'each',
    async handle(context, request) {
      const responses = await alterResources(services, context, request.resources, request.validateOnly, {
        target(resource, present) {
          const wanted = new Map(present);
          for (const change of resource.configs) applyChange(services, resource, change, wanted);
          return wanted;
        },
        buildsOn: ({ configs }) =>
          configs
            .filter(
              ({ configOperation }) => configOperation === Operation.append || configOperation === Operation.subtract,
            )
            .map(({ name }) => name),
        alterLoggers: ({ configs }) => alterLoggers(services, configs, request.validateOnly),
      });
      return { responses };
    },
  };
}

function applyChange(
  services: BrokerServices,
  { resourceType }: IncrementalAlterConfigsRequestAlterConfigsResource,
  { name, configOperation, value }: IncrementalAlterConfigsRequestAlterableConfig,
  wanted: Map<string, string>,
): void {
  if (configOperation === Operation.delete) {
    wanted.delete(name);
    return;
  }
  if (value === null) throw new ApiError(ErrorCode.INVALID_REQUEST, `Null value not supported for: ${name}.`);
  switch (configOperation) {
    case Operation.set:
      wanted.set(name, value);
      return;
    case Operation.append:
    case Operation.subtract: {
      if (!isListConfig(resourceType, name)) {
        const verb = configOperation === Operation.append ? 'append to' : 'subtract from';
        throw new ApiError(ErrorCode.INVALID_CONFIG, `Can't ${verb} ${name}: it is not a list.`);
      }
      const items = splitList(wanted.get(name) ?? inheritedListValue(services.config, resourceType, name));
      const given = splitList(value);
      const result =
        configOperation === Operation.append
          ? [...items, ...given.filter((item) => !items.includes(item))]
          : items.filter((item) => !given.includes(item));
      wanted.set(name, result.join(','));
      return;
    }
    default:
      throw new ApiError(ErrorCode.INVALID_REQUEST, `Unknown operation ${configOperation} for ${name}: use 0 to 3.`);
  }
}
