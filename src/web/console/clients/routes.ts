import type { FastifyInstance } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import { cutList, type ListQuery, listQuery } from '../list.ts';
import { snapshotsOf } from '../snapshot/index.ts';
import { type ClientsWithMetrics, clientsOf } from './list-clients.ts';

const tags = ['clients'];
const NO_METRICS: ClientsWithMetrics = { clients: [] };

/** The clients that are connected to the cluster. */
export function clientRoutes(app: FastifyInstance): void {
  app.get<{ Querystring: ListQuery }>(
    '/_api/clients',
    {
      schema: {
        tags,
        summary: 'Clients that are connected to the cluster, with their software and groups',
        querystring: { type: 'object', properties: listQuery },
      },
    },
    async ({ query, services }) => {
      const [connections, { groups }, metrics] = await Promise.all([
        services.node.ask('connections', null),
        snapshotsOf(services).latest(),
        services.node.ask('clientMetrics', null).catch(() => null),
      ]);
      const described = new Map([...groups].map(([id, { description }]) => [id, description]));
      const clients = clientsOf(connections, described, (metrics as ClientsWithMetrics | null) ?? NO_METRICS);
      const { items, ...page } = cutList(
        clients,
        query,
        // The filter also matches host, software and group.
        ({ clientId, host, software, version, groups: mine }) =>
          [clientId, host, software, version, ...mine.map(({ group }) => group)].join(' '),
        {
          clientId: ({ clientId }) => clientId,
          host: ({ host }) => host,
          software: ({ software, version }) => `${software} ${version}`,
          connections: ({ connections: count }) => count,
          idleMs: ({ idleMs }) => idleMs,
          groups: ({ groups: mine }) => mine.length,
        },
      );
      return { ...page, nodes: connections.nodes, connectionCount: connections.total, clients: items };
    },
  );

  app.get<{ Params: { readonly instance: string } }>(
    '/_api/clients/metrics/:instance',
    {
      schema: {
        tags,
        summary: 'The metrics that a client sends (KIP-714)',
        params: { type: 'object', properties: { instance: { type: 'string' } } },
      },
    },
    async ({ params: { instance }, services }) => {
      const page = await services.node.ask('clientMetrics', instance);
      if (page === null) throw new HttpError(404, 'this client does not send metrics any more');
      return page;
    },
  );
}
