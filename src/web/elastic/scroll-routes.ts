import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { disconnectSignal } from '../api/index.ts';
import type { SearchEngine } from '../search/index.ts';
import { durationMs, listOf, Options, Scroll } from '../search/index.ts';
import { ANSWERS } from './answer-schemas.ts';
import { sendJson } from './elastic.ts';
import { pathFilter } from './filter-path.ts';

type Query = Readonly<Record<string, string | undefined>>;
type Request = FastifyRequest<{ Params: { '*'?: string }; Querystring: Query }>;

/** Continues and clears the scrolls that `_search?scroll=` begins. The id is in the body, a parameter or the path. */
export function scrollRoutes(app: FastifyInstance, engine: SearchEngine): void {
  const next = async ({ query, params, body, services }: Request, reply: FastifyReply): Promise<FastifyReply> => {
    const [parameters, options] = [new Options(query, 'scroll'), new Options(body ?? {}, 'scroll')];
    const id = options.string('scroll_id') ?? parameters.string('scroll_id') ?? params['*'] ?? '';
    // Scroll ids never expire, so the lifetime is only validated.
    durationMs(options.string('scroll') ?? parameters.string('scroll') ?? '1m');
    options.end();
    const filter = pathFilter(parameters.string('filter_path'));
    const scroll = new Scroll(engine, services, disconnectSignal(reply));
    return sendJson(reply, filter(await scroll.next(id, parameters.boolean('rest_total_hits_as_int') === true)));
  };
  const clear = async ({ query, params, body }: Request, reply: FastifyReply): Promise<FastifyReply> => {
    const options = new Options(body ?? {}, 'scroll');
    const ids = listOf(options.any('scroll_id') ?? (query['scroll_id'] ?? params['*'])?.toString().split(','));
    options.end();
    return sendJson(reply, JSON.stringify({ succeeded: true, num_freed: ids.filter((id) => id !== '_all').length }));
  };

  const paging = {
    access: 'read',
    parameters: ['scroll', 'scroll_id', 'rest_total_hits_as_int', 'filter_path'],
  } as const;
  const clearing = { access: 'read', parameters: ['scroll_id'] } as const;
  // Ids are longer than a named parameter may be.
  for (const url of ['/_search/scroll', '/_search/scroll/*']) {
    const shared = { tags: ['Search'], hide: url.endsWith('*') };
    const paged = { ...shared, summary: 'The next page of a scroll', response: ANSWERS.search };
    app.route({ method: ['GET', 'POST'], url, schema: paged, config: paging, handler: next });
    const cleared = { ...shared, summary: 'End a scroll; the server keeps nothing', response: ANSWERS.cleared };
    app.route({ method: 'DELETE', url, schema: cleared, config: clearing, handler: clear });
  }
}
