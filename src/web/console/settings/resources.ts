import { HttpError } from '../../../base/index.ts';
import { type KafkaClient, type Resource, ResourceType } from '../../../client/index.ts';
import { listConfigResourcesApi } from '../../../protocol/generated/list-config-resources.ts';

/** The resource types that have settings, named in URLs as in `chronik config`. */
export const resourceTypes = {
  topic: ResourceType.Topic,
  broker: ResourceType.Broker,
  group: ResourceType.Group,
  logger: ResourceType.BrokerLogger,
  'client-metrics': ResourceType.ClientMetrics,
} as const;

export interface ResourceQuery {
  readonly type: keyof typeof resourceTypes;
  /** Empty with the type `broker`: all brokers. */
  readonly name: string;
}

/** JSON schema of ResourceQuery. */
export const resourceQuery = {
  type: { type: 'string', enum: Object.keys(resourceTypes) },
  name: {
    type: 'string',
    default: '',
    maxLength: 1_000,
    description: 'a topic, a group, a subscription, or the id of a node; empty: all brokers',
  },
} as const;

export function toResource({ type, name }: ResourceQuery): Resource {
  if (name === '' && type !== 'broker') throw new HttpError(400, `name the ${type} whose settings are meant`);
  return { resourceType: resourceTypes[type], resourceName: name };
}

/** The resource's name in `chronik config`. */
export function commandName({ type, name }: ResourceQuery): string {
  return `${type}:${name}`;
}

/** The resource's name in a sentence. */
export function spokenName({ type, name }: ResourceQuery): string {
  if (type === 'broker') return name === '' ? 'all brokers' : `node ${name}`;
  if (type === 'logger') return `the log of node ${name}`;
  return type === 'client-metrics' ? `the subscription ${name}` : `${type} ${name}`;
}

/** Groups and subscriptions that have settings of their own. */
export async function configuredResources(client: KafkaClient) {
  const asked = [ResourceType.Group, ResourceType.ClientMetrics];
  const { configResources } = await client.ask(listConfigResourcesApi, { resourceTypes: asked });
  const ofType = (type: number): string[] =>
    configResources
      .filter(({ resourceType }) => resourceType === type)
      .map(({ resourceName }) => resourceName)
      .sort();
  return { groups: ofType(ResourceType.Group), clientMetrics: ofType(ResourceType.ClientMetrics) };
}
