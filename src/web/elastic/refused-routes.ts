import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { chosenTopics, SearchError } from '../search/index.ts';
import { errorAnswer } from './elastic.ts';

/** Elasticsearch's routes have a part that begins with an underscore, first or after the index. */
const ELASTIC_PATH = /^(?!\/_(?:api|sql|session|vector)(?:\/|$))(?:\/[^/]+)?\/_/;
const NO_CHANGES = 'records never change';
const USE_CATALOGUE = 'use /_cat/indices/{topic}, or /{topic}/_mapping';

/** Common Elasticsearch routes that are not supported, each with an alternative. */
const REFUSED: readonly (readonly [url: string, advice: string])[] = [
  ['/_alias', 'topics have no aliases'],
  ['/_settings', USE_CATALOGUE],
  ['/_stats', USE_CATALOGUE],
  ['/_mget', 'search with the query [ids]'],
  ['/_update_by_query', NO_CHANGES],
  ['/_delete_by_query', NO_CHANGES],
];

/** Refuses these routes in Elasticsearch's format, since its clients take a plain 404 for a missing index. */
export function refusedRoutes(app: FastifyInstance): void {
  const schema = { tags: ['Search'], summary: 'Refused', hide: true };
  app.get<{ Params: { topic: string } }>(
    '/:topic',
    { schema, config: { ignoresUnknown: true }, exposeHeadRoute: false },
    async ({ params, services }, reply) => {
      // Every unknown address of one level comes here.
      const topics = await chosenTopics(services.kafka, params.topic, { ignoresUnavailable: true });
      if (topics.length === 0) return reply.callNotFound();
      throw new SearchError(`[get index] is not supported: ${USE_CATALOGUE}`, 'illegal_argument_exception');
    },
  );
  for (const [url, advice] of REFUSED)
    for (const prefix of ['', '/:topic'])
      app.route({
        method: ['GET', 'POST', 'PUT', 'DELETE'],
        url: prefix + url,
        schema,
        config: { access: 'read', ignoresUnknown: true },
        handler: async () => {
          throw new SearchError(`[${url.slice(1)}] is not supported: ${advice}`, 'illegal_argument_exception');
        },
      });
}

/** Answers a request without a route as Elasticsearch does, with status 400. Returns false if it is not meant for it. */
export function refuseUnknownElasticRoute({ method, url }: FastifyRequest, reply: FastifyReply): boolean {
  const path = url.split('?')[0]!;
  if (!ELASTIC_PATH.test(path)) return false;
  const reason = `no handler found for uri [${path}] and method [${method}]: /openapi.json lists what is supported`;
  const answer = errorAnswer(new SearchError(reason, 'illegal_argument_exception'));
  void reply.code(answer.status).header('x-elastic-product', 'Elasticsearch').send(answer);
  return true;
}

export function invalidIndexName(name: string, reason: string): SearchError {
  return new SearchError(`Invalid index name [${name}], ${reason}`, 'invalid_index_name_exception');
}
