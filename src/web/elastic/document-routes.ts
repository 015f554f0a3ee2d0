import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { checkJsonLimits } from '../../base/index.ts';
import { disconnectSignal } from '../api/index.ts';
import type { SearchEngine } from '../search/index.ts';
import { idOf, parseBody, SearchError } from '../search/index.ts';
import { ANSWERS } from './answer-schemas.ts';
import { timeIn } from './bulk/bulk-lines.ts';
import { Documents } from './bulk/documents.ts';
import { IndexTargets } from './bulk/index-targets.ts';
import { withinDays } from './days.ts';
import { sendJson } from './elastic.ts';
import { requestBody } from './search-parameters.ts';

type Append = FastifyRequest<{
  Params: { topic: string; id?: string };
  Querystring: { routing?: string; op_type?: string };
}>;

const idParameters = {
  type: 'object',
  properties: {
    topic: { type: 'string' },
    id: { type: 'string', description: 'The id that the document was given, or topic-partition-offset' },
  },
} as const;

/** Single documents: reading one by its id, and appending one to its topic. */
export function documentRoutes(app: FastifyInstance, engine: SearchEngine): void {
  const tags = ['Search'];
  const config = { parameters: ['_source', '_source_includes', '_source_excludes', 'realtime', 'refresh'] };
  const find = async (
    topic: string,
    id: string,
    reply: FastifyReply,
  ): Promise<{ source: string; offset: number } | undefined> => {
    const { services, query } = reply.request as FastifyRequest<{ Querystring: Readonly<Record<string, string>> }>;
    const { realtime: _, refresh: __, ...filter } = query;
    const body = await withinDays(services, topic, requestBody(filter, { query: { ids: { values: [id] } } }));
    const search = await engine.prepare(services, topic, body);
    await engine.run(search, disconnectSignal(reply));
    const { running } = search;
    const { hits } = running.findings();
    // An id that was given can also be the place of another record.
    const hit = hits.find((each) => each.id === id) ?? hits[0];
    if (hit !== undefined) return { source: hit.source ?? '{}', offset: hit.offset };
    if (running.isComplete) return undefined;
    const reason = running.failures[0]?.error.message ?? 'the time is up';
    throw new SearchError(`cannot read the record [${id}]: ${reason}`, 'no_shard_available_action_exception', 503);
  };

  app.get<{ Params: { topic: string; id: string } }>(
    '/:topic/_doc/:id',
    { schema: { tags, summary: 'A record as a document', params: idParameters, response: ANSWERS.document }, config },
    async ({ params: { topic, id } }, reply) => {
      const found = await find(topic, id, reply);
      const head = `"_index":${JSON.stringify(topic)},"_id":${JSON.stringify(id)}`;
      if (found === undefined) return sendJson(reply.code(404), `{${head},"found":false}`);
      const { source, offset } = found;
      return sendJson(
        reply,
        `{${head},"_version":1,"_seq_no":${offset},"_primary_term":1,"found":true,"_source":${source}}`,
      );
    },
  );
  app.get<{ Params: { topic: string; id: string } }>(
    '/:topic/_source/:id',
    { schema: { tags, summary: 'The content of a record', params: idParameters, response: ANSWERS.source }, config },
    async ({ params: { topic, id } }, reply) => {
      const found = await find(topic, id, reply);
      if (found === undefined) throw new SearchError(`there is no record [${id}]`, 'resource_not_found_exception', 404);
      return sendJson(reply, found.source);
    },
  );
  const querystring = { type: 'object', properties: { routing: { type: 'string', description: 'Key of the record' } } };
  // The record is found as soon as all replicas in sync have it, and the answer waits for that.
  const change = { access: 'change', parameters: ['refresh', 'timeout', 'op_type', 'wait_for_active_shards'] } as const;
  const summary = 'Append a record with this JSON as its value';
  app.post(
    '/:topic/_doc',
    { schema: { tags, summary, response: ANSWERS.appended, querystring }, config: change },
    (request: Append, reply) => append(request, reply, false),
  );
  app.post(
    '/:topic/events',
    {
      schema: { tags, summary: 'Append a document, as rsyslog sends it', response: ANSWERS.appended, querystring },
      config: { ...change, takesLogs: true },
    },
    (request: Append, reply) => append(request, reply, true),
  );
  for (const name of ['_doc', '_create'])
    app.route({
      method: ['PUT', 'POST'],
      url: `/:topic/${name}/:id`,
      schema: {
        tags,
        summary: 'Append a document with an id',
        params: idParameters,
        response: ANSWERS.indexed,
        querystring,
      },
      config: change,
      handler: (request: Append, reply) =>
        append(request, reply, true, name === '_create' || request.query.op_type === 'create'),
    });
  app.route({
    method: 'DELETE',
    url: '/:topic/_doc/:id',
    schema: { tags, summary: 'Refused: records never change', hide: true },
    config: { access: 'read', ignoresUnknown: true },
    handler: async () => {
      throw new SearchError(
        'records never change: a document is deleted by retention, or replaced by one with its id',
        'illegal_argument_exception',
      );
    },
  });
}

/** `isDocument`: the record is marked as those of `_bulk` are. */
async function append(
  request: Append,
  reply: FastifyReply,
  isDocument: boolean,
  mustBeNew = false,
): Promise<FastifyReply> {
  const { params, query, body, reserveMemory } = request;
  const text = typeof body === 'string' ? body.replace(/^\ufeff/, '') : '';
  reserveMemory(checkJsonLimits(text));
  if (text.trim() === '' || parseBody(text) === null) throw new SearchError('a document must be JSON');
  const target = await new IndexTargets(reply).open(params.topic);
  if (target instanceof Error) throw target;
  const { delivery, headers, timeOf } = target;
  const { topic } = delivery;
  const keyText = params.id ?? query.routing;
  const key = keyText === undefined ? null : Buffer.from(keyText);
  // A daily topic needs the day of each record.
  const isMarked = isDocument || topic !== params.topic;
  const value = Buffer.from(text);
  const record = { key, value, headers: isMarked ? headers : [], timestamp: timeOf(timeIn(value)) };
  const documents = new Documents(request.services);
  const placed = documents.add(target, record, params.id, mustBeNew);
  await documents.send();
  const outcome = documents.outcomeOf(placed);
  if (outcome instanceof Error) throw outcome;
  return reply.code(placed.isUpdate ? 200 : 201).send({
    _index: topic,
    _id: params.id ?? idOf({ topic, ...outcome }),
    _version: 1,
    result: placed.isUpdate ? 'updated' : 'created',
    _shards: { total: 1, successful: 1, failed: 0 },
    _seq_no: outcome.offset,
    _primary_term: 1,
  });
}
