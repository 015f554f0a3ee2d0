import type { FastifyInstance, FastifyReply } from 'fastify';
import { toJson } from '../../../decoding/index.ts';
import { disconnectSignal } from '../../api/index.ts';
import { SCHEMAS } from '../schemas.ts';
import type { Hit } from '../searches.ts';
import { type AroundRequest, around } from './around.ts';
import { type FollowRequest, follow } from './follow.ts';

const config = { access: 'read' } as const;

type Route<Body> = { Body: Body & { readonly values?: 'text' } };

export function followRoutes(app: FastifyInstance): void {
  app.post<Route<FollowRequest>>(
    '/_api/search/follow',
    { schema: SCHEMAS.follow, config },
    async ({ services, body }, reply) =>
      send(reply, await follow(services, body, disconnectSignal(reply)), body.values),
  );
  app.post<Route<AroundRequest>>(
    '/_api/search/around',
    { schema: SCHEMAS.around, config },
    async ({ services, body }, reply) =>
      send(reply, { hits: await around(services, body, disconnectSignal(reply)) }, body.values),
  );
}

/** As text, a browser does not round the numbers of a source. */
function send(
  reply: FastifyReply,
  answer: { readonly hits: readonly Hit[] },
  values: 'text' | undefined,
): FastifyReply {
  const hits =
    values === undefined ? answer.hits : answer.hits.map((hit) => ({ ...hit, _source: toJson(hit._source) }));
  return reply.type('application/json; charset=utf-8').send(toJson({ ...answer, hits }));
}
