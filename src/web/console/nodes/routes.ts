import type { FastifyInstance } from 'fastify';
import type { WebServices } from '../../api/index.ts';
import { listQuery } from '../list.ts';
import { picturesOf } from '../picture/index.ts';
import { clusterOverview } from './overview.ts';
import { listPartitions, type PartitionsQuery } from './partitions.ts';

const tags = ['cluster'];

/** What can be read about the cluster and its nodes. */
export function nodeRoutes(app: FastifyInstance, services: WebServices): void {
  app.get('/_api/cluster', { schema: { tags, summary: 'Nodes, their state, and what is not as it should be' } }, () =>
    clusterOverview(services),
  );

  app.get<{ Querystring: PartitionsQuery }>(
    '/_api/partitions',
    {
      schema: {
        tags,
        summary: 'Partitions of all topics, or of one node',
        querystring: {
          type: 'object',
          properties: {
            ...listQuery,
            node: { type: 'integer', minimum: 0 },
            led: { type: 'boolean', default: false, description: 'only those that the node leads' },
          },
        },
      },
    },
    async ({ query }) => listPartitions(await picturesOf(services).latest(), query),
  );
}
