import type { FastifyInstance } from 'fastify';
import { listQuery } from '../list.ts';
import { snapshotsOf } from '../snapshot/index.ts';
import { clusterOverview } from './overview.ts';
import { listPartitions, type PartitionsQuery } from './partitions.ts';

const tags = ['cluster'];

/** Read-only routes for the cluster and its nodes. */
export function nodeRoutes(app: FastifyInstance): void {
  app.get(
    '/_api/cluster',
    { schema: { tags, summary: 'Nodes, their state, and what is not as it should be' } },
    ({ services }) => clusterOverview(services),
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
    async ({ query, services }) => listPartitions(await snapshotsOf(services).latest(), query),
  );
}
