import type { FastifyInstance } from 'fastify';
import type { WebServices } from '../../api/index.ts';
import { type DryRunQuery, dryRunQuery, type Preview } from '../preview.ts';
import { snapshotsOf } from '../snapshot/index.ts';
import { type DeleteRecordsBody, deleteRecords, deleteRecordsBody, deleteTopic, growTopic } from './change.ts';
import { type CreateBody, createBody, createTopic } from './create.ts';
import { type FoundTopic, findTopic } from './find-topic.ts';
import { topicParams } from './routes.ts';

const querystring = { type: 'object', properties: dryRunQuery } as const;

/** Routes that change topics, other than their settings. */
export function topicChangeRoutes(app: FastifyInstance): void {
  const find = (services: WebServices, name: string): Promise<FoundTopic> =>
    findTopic(services.kafka, snapshotsOf(services), name);
  /** After a change, lists must show it at once. */
  const renewed = async (services: WebServices, preview: Preview, { dryRun }: DryRunQuery): Promise<Preview> => {
    if (!dryRun) await snapshotsOf(services).renew();
    return preview;
  };
  const schema = (summary: string) => ({ tags: ['topics'], summary, querystring, params: topicParams });
  const config = { access: 'change' } as const;

  app.post<{ Querystring: DryRunQuery; Body: CreateBody }>(
    '/_api/topics',
    { config, schema: { tags: ['topics'], summary: 'Creates a topic', querystring, body: createBody } },
    async ({ query, body, services }) => renewed(services, await createTopic(services, body, query.dryRun), query),
  );

  app.delete<{ Querystring: DryRunQuery; Params: { topic: string } }>(
    '/_api/topics/:topic',
    { config, schema: schema('Deletes a topic and its records') },
    async ({ query, params, services }) =>
      renewed(services, await deleteTopic(services, await find(services, params.topic), query.dryRun), query),
  );

  app.post<{ Querystring: DryRunQuery; Params: { topic: string }; Body: { count: number } }>(
    '/_api/topics/:topic/partitions',
    {
      config,
      schema: {
        ...schema('Adds partitions to a topic'),
        body: {
          type: 'object',
          required: ['count'],
          properties: { count: { type: 'integer', minimum: 1, description: 'the new number of partitions' } },
        },
      },
    },
    async ({ query, params, body, services }) =>
      renewed(services, await growTopic(services, await find(services, params.topic), body.count, query.dryRun), query),
  );

  app.post<{ Querystring: DryRunQuery; Params: { topic: string }; Body: DeleteRecordsBody }>(
    '/_api/topics/:topic/delete-records',
    { config, schema: { ...schema('Deletes the oldest records of a topic'), body: deleteRecordsBody } },
    async ({ query, params, body, services }) =>
      renewed(services, await deleteRecords(services, await find(services, params.topic), body, query.dryRun), query),
  );
}
