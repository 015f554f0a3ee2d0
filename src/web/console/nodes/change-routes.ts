import type { FastifyInstance } from 'fastify';
import { type DryRunQuery, dryRunQuery } from '../preview.ts';
import { snapshotsOf } from '../snapshot/index.ts';
import { findTopic } from '../topics/find-topic.ts';
import { electPreferred, type TransferBody, transferBody, transferLeader } from './leaders.ts';
import { addNode, cancelRemoval, removeNode } from './members.ts';
import { type Move, reassign, reassignBody } from './moves.ts';
import { operationsOf } from './operations.ts';
import { type RebalanceBody, rebalance, rebalanceBody } from './rebalance.ts';

interface NodeRoute {
  Querystring: DryRunQuery;
  Params: { node: number };
}

const tags = ['cluster'];
const querystring = { type: 'object', properties: dryRunQuery } as const;
const config = { access: 'change' } as const;
const idParams = (name: string) => ({
  type: 'object',
  properties: { [name]: { type: 'integer', minimum: 0 } },
  required: [name],
});

/** Routes that change the cluster. Long changes run in the background; /_api/operations reports their progress. */
export function nodeChangeRoutes(app: FastifyInstance): void {
  const onNode = (summary: string) => ({
    config,
    schema: { tags, summary, querystring, params: idParams('node') },
  });

  app.get(
    '/_api/operations',
    { schema: { tags, summary: 'Long changes and their progress' } },
    async ({ services }) => ({
      operations: operationsOf(services).list(),
    }),
  );

  app.delete<{ Params: { id: number } }>(
    '/_api/operations/:id',
    { config, schema: { tags, summary: 'Stops a long change; what has begun is completed', params: idParams('id') } },
    async ({ params, services }) => {
      operationsOf(services).stop(params.id);
      return { operations: operationsOf(services).list() };
    },
  );

  app.post<{ Querystring: DryRunQuery }>(
    '/_api/cluster/preferred-leaders',
    { config, schema: { tags, summary: 'Lets preferred leaders lead again', querystring } },
    ({ query, services }) => electPreferred(services, query.dryRun),
  );

  app.post<{ Querystring: DryRunQuery; Body: TransferBody }>(
    '/_api/cluster/leader',
    { config, schema: { tags, summary: 'Lets another replica lead a partition', querystring, body: transferBody } },
    async ({ query, body, services }) => {
      const { topic } = await findTopic(services.kafka, snapshotsOf(services), body.topic);
      return transferLeader(services, topic, body, query.dryRun);
    },
  );

  app.post<{ Querystring: DryRunQuery; Body: { moves: readonly Move[] } }>(
    '/_api/cluster/reassignments',
    { config, schema: { tags, summary: 'Places replicas by hand', querystring, body: reassignBody } },
    ({ query, body, services }) => reassign(services, body.moves, query.dryRun),
  );

  app.post<{ Querystring: DryRunQuery; Body: RebalanceBody }>(
    '/_api/cluster/rebalance',
    { config, schema: { tags, summary: 'Spreads replicas and leaders evenly', querystring, body: rebalanceBody } },
    ({ query, body, services }) => rebalance(services, operationsOf(services), body, query.dryRun),
  );

  app.post<NodeRoute>('/_api/nodes/:node', onNode('Waits for another node to join'), ({ query, params, services }) =>
    addNode(services, operationsOf(services), params.node, query.dryRun),
  );

  app.delete<NodeRoute>('/_api/nodes/:node', onNode('Empties a node and removes it'), ({ query, params, services }) =>
    removeNode(services, operationsOf(services), params.node, query.dryRun),
  );

  app.delete<NodeRoute>(
    '/_api/nodes/:node/removal',
    onNode('Ends the removal of a node'),
    ({ query, params, services }) => cancelRemoval(services, params.node, query.dryRun),
  );
}
