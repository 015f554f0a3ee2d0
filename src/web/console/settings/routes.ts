import type { FastifyInstance } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import { KafkaError } from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { WebServices } from '../../api/index.ts';
import { type DryRunQuery, dryRunQuery } from '../preview.ts';
import { snapshotsOf } from '../snapshot/index.ts';
import { applySettings, previewSettings, type SettingChanges } from './change-settings.ts';
import { listSettings } from './list-settings.ts';
import { configuredResources, type ResourceQuery, resourceQuery } from './resources.ts';

/** Settings of brokers, topics, groups, subscriptions and loggers, and their changes. */
export function settingRoutes(app: FastifyInstance): void {
  app.get<{ Querystring: ResourceQuery }>(
    '/_api/settings',
    {
      schema: {
        tags: ['settings'],
        summary: 'All settings of a resource, with their source and meaning',
        querystring: { type: 'object', properties: resourceQuery, required: ['type'] },
      },
    },
    async ({ query, services }) => ({
      settings: await listSettings(services.kafka, query).catch((error: unknown) => failAsDown(services, query, error)),
    }),
  );

  app.get(
    '/_api/settings/resources',
    { schema: { tags: ['settings'], summary: 'Groups and client metrics subscriptions with settings of their own' } },
    ({ services }) => configuredResources(services.kafka),
  );

  app.patch<{ Querystring: ResourceQuery & DryRunQuery; Body: SettingChanges }>(
    '/_api/settings',
    {
      config: { access: 'change' },
      schema: {
        tags: ['settings'],
        summary: 'Changes settings',
        querystring: { type: 'object', properties: { ...resourceQuery, ...dryRunQuery }, required: ['type'] },
        body: {
          type: 'object',
          minProperties: 1,
          maxProperties: 500,
          additionalProperties: { type: ['string', 'null'], maxLength: 100_000 },
          description: 'new values by name; null removes a setting',
        },
      },
    },
    async ({ query, body, services }) => {
      const preview = await previewSettings(services, query, body);
      if (!query.dryRun && preview.effects.length > 0) {
        await applySettings(services, query, body);
        await snapshotsOf(services).renew();
      }
      return preview;
    },
  );
}

/** Kafka's metadata leaves out the nodes that are down, as if they did not exist. */
async function failAsDown({ node }: WebServices, { type, name }: ResourceQuery, error: unknown): Promise<never> {
  const isOfNode = type === 'broker' || type === 'logger';
  if (!isOfNode || !(error instanceof KafkaError && error.is(ErrorCode.RESOURCE_NOT_FOUND))) throw error;
  // The user may lack Describe on the cluster.
  const { members } = await node.ask('clusterStatus', null).catch(() => Promise.reject(error));
  if (!members.some(({ nodeId }) => String(nodeId) === name)) throw error;
  throw new HttpError(503, `Node ${name} is down, and only the node itself knows its settings.`);
}
