import type { FastifyInstance } from 'fastify';
import { version } from '../../base/index.ts';
import type { Assets } from './assets.ts';
import type { ApiDescription } from './openapi.ts';

/** The console's page, and what every client may want to know first. */
export function nodeRoutes(app: FastifyInstance, description: ApiDescription, assets: Assets): void {
  assets.routes(app);

  const rootSchema = { tags: ['node'], summary: 'The console for browsers; name and version for programs' };
  // Mail programs and chats add parameters to links.
  app.get('/', { schema: rootSchema, config: { ignoresUnknown: true } }, async (request, reply) => {
    // Programs that ask for the root want to know what runs here; Elasticsearch's client is one.
    if (String(request.headers.accept).includes('text/html')) return assets.sendPage(request, reply);
    const { clusterId, nodeId } = request.services.node.facts;
    reply.header('x-elastic-product', 'Elasticsearch');
    return {
      name: `node-${nodeId}`,
      cluster_name: 'chronik',
      cluster_uuid: clusterId,
      // The version of the Elasticsearch API that search imitates: some clients reject older ones.
      version: {
        number: '8.0.0',
        chronik: version(),
        // Typed clients, such as that for Java, reject a response without these fields. Chronik has no build date.
        build_flavor: 'default',
        build_type: 'chronik',
        build_hash: version(),
        build_date: new Date(0).toISOString(),
        build_snapshot: false,
        lucene_version: '9.0.0',
        minimum_wire_compatibility_version: '7.17.0',
        minimum_index_compatibility_version: '7.0.0',
      },
      tagline: 'You Know, for Search',
    };
  });

  const healthSchema = { tags: ['node'], summary: 'Whether this node serves Kafka clients; status 503 if not' };
  app.get('/health', { schema: healthSchema }, async ({ services }, reply) => {
    const { notReady } = await services.node.ask('health', null);
    const facts = {
      version: version(),
      search_enabled: app.hasRoute({ method: 'POST', url: '/_search' }),
      sql_enabled: app.hasRoute({ method: 'POST', url: '/_sql' }),
    };
    if (notReady === null) return { status: 'ok', ...facts };
    return reply.code(503).send({ status: 'not ready', reason: notReady, ...facts });
  });

  app.get('/openapi.json', { schema: { tags: ['node'], summary: 'This description' } }, async () => description);
}
