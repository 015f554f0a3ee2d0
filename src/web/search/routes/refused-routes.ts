import type { FastifyInstance } from 'fastify';
import { SearchError } from '../request/search-error.ts';

const NO_CHANGES = 'records never change';

/** Common Elasticsearch routes that are not supported, each with an alternative. */
const REFUSED: readonly (readonly [url: string, advice: string])[] = [
  ['/_bulk', 'append each document with POST /{topic}/_doc, or use a Kafka producer'],
  ['/_mget', 'search with the query [ids]'],
  ['/_pit', 'use [scroll], or continue behind the last hit with [search_after]'],
  ['/_update_by_query', NO_CHANGES],
  ['/_delete_by_query', NO_CHANGES],
];

/** Refuses these routes in Elasticsearch's format, since its clients take a plain 404 for a missing index. */
export function refusedRoutes(app: FastifyInstance): void {
  for (const [url, advice] of REFUSED)
    for (const prefix of ['', '/:topic'])
      app.route({
        method: ['GET', 'POST', 'PUT', 'DELETE'],
        url: prefix + url,
        schema: { tags: ['Search'], summary: 'Refused', hide: true },
        config: { access: 'read' },
        handler: async () => {
          throw new SearchError(`[${url.slice(1)}] is not supported: ${advice}`, 'illegal_argument_exception');
        },
      });
}
