import {
  type DescribeConfigsResponseDescribeConfigsResourceResult,
  describeConfigsApi,
} from '../../protocol/generated/describe-configs.ts';
import { incrementalAlterConfigsApi } from '../../protocol/generated/incremental-alter-configs.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { KafkaConnection } from '../connection/broker-connection.ts';
import { ExplainedError, KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';

/** Kafka's codes for the types of configurable resources. */
export const ResourceType = { Topic: 2, Broker: 4, BrokerLogger: 8, ClientMetrics: 16, Group: 32 } as const;

export interface Resource {
  readonly resourceType: number;
  /** Empty for the default of all brokers. */
  readonly resourceName: string;
}

export type Setting = DescribeConfigsResponseDescribeConfigsResourceResult;

/** Names of Kafka's ConfigSource codes. */
export const settingSources: Readonly<Record<number, string>> = {
  1: 'topic',
  2: 'broker (dynamic)',
  3: 'cluster (dynamic)',
  4: 'static',
  5: 'default',
  6: 'broker logger',
  7: 'client metrics',
  8: 'group',
};

/** ConfigSource of a setting made on the topic itself. */
export const SOURCE_TOPIC = 1;

const OPERATION_SET = 0;
const OPERATION_DELETE = 1;

/**
 * Returns the settings of each resource: those in `names`, or all. `details` adds their documentation and the values of
 * all levels, the effective one first.
 */
export function describeSettings(
  client: KafkaClient,
  resources: readonly Resource[],
  names: readonly string[] | null = null,
  details = false,
): Promise<(readonly Setting[])[]> {
  return Promise.all(
    resources.map((resource) =>
      client.retry(async () => {
        const request = { ...resource, configurationKeys: names };
        const broker = await responsibleBroker(client, resource);
        const result = (
          await broker.ask(describeConfigsApi, {
            resources: [request],
            includeSynonyms: details,
            includeDocumentation: details,
          })
        ).results[0]!;
        const error =
          result.errorCode === ErrorCode.NONE ? undefined : new KafkaError(result.errorCode, result.errorMessage);
        if (error?.is(ErrorCode.TOPIC_AUTHORIZATION_FAILED) === true)
          throw new KafkaError(
            error.code,
            `Authorization failed: reading the settings of ${resource.resourceName} needs DescribeConfigs on it`,
          );
        if (error !== undefined) throw error;
        return result.configs;
      }),
    ),
  );
}

/** Sets and deletes settings one by one, leaving the others as they are. */
export function changeSettings(
  client: KafkaClient,
  resource: Resource,
  set: readonly (readonly [string, string])[],
  remove: readonly string[],
  validateOnly = false,
): Promise<void> {
  const configs = [
    ...set.map(([name, value]) => ({ name, configOperation: OPERATION_SET, value })),
    ...remove.map((name) => ({ name, configOperation: OPERATION_DELETE, value: null })),
  ];
  return client.retry(async () => {
    const broker = await responsibleBroker(client, resource);
    const request = { resources: [{ ...resource, configs }], validateOnly };
    const { errorCode, errorMessage } = (await broker.ask(incrementalAlterConfigsApi, request)).responses[0]!;
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, errorMessage);
  });
}

/** Requests about one broker go to that broker; other requests go to any broker. */
async function responsibleBroker(client: KafkaClient, resource: Resource): Promise<KafkaConnection> {
  const { resourceType, resourceName } = resource;
  const isOfBroker = resourceType === ResourceType.Broker || resourceType === ResourceType.BrokerLogger;
  if (!isOfBroker || resourceName === '') return client.anyBroker();
  const { brokers } = await client.metadata([]);
  const broker = brokers.find(({ nodeId }) => String(nodeId) === resourceName);
  if (broker !== undefined) return client.broker(broker);
  const known = brokers.map(({ nodeId }) => nodeId).join(', ');
  throw new ExplainedError(ErrorCode.RESOURCE_NOT_FOUND, `there is no broker ${resourceName}; there are ${known}`);
}

/** Topics have their times in milliseconds, and brokers some of them in hours or minutes. */
export function inMilliseconds(source: string, value: string | null, name: string): string | null {
  const unitMs = source.endsWith('.hours') ? 3_600_000 : source.endsWith('.minutes') ? 60_000 : 1;
  if (value === null || !name.endsWith('.ms') || unitMs === 1) return value;
  return Number(value) < 0 ? '-1' : String(Number(value) * unitMs);
}
