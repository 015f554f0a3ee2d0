import { randomInt } from 'node:crypto';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { checkJsonLimits } from '../../../base/index.ts';
import { existingTopics, sendBatch } from '../../../client/index.ts';
import { buildBatch, partitionForKey } from '../../../protocol/index.ts';
import { disconnectSignal } from '../../api/index.ts';
import { idOf, placeOf } from '../document/document.ts';
import type { SearchEngine } from '../engine/engine.ts';
import { SearchError } from '../request/search-error.ts';
import { parseBody } from '../request/task.ts';
import { ANSWERS } from './answer-schemas.ts';
import { sendJson } from './elastic.ts';
import { invalidIndexName } from './refused-routes.ts';
import { requestBody } from './search-parameters.ts';

const idParameters = {
  type: 'object',
  properties: { topic: { type: 'string' }, id: { type: 'string', description: 'topic-partition-offset' } },
} as const;

/** Single documents: reading one by its id, and appending one to its topic. */
export function documentRoutes(app: FastifyInstance, engine: SearchEngine): void {
  const tags = ['Search'];
  const config = { parameters: ['_source', '_source_includes', '_source_excludes', 'realtime', 'refresh'] };
  const find = async (topic: string, id: string, reply: FastifyReply): Promise<string | undefined> => {
    const { services, query } = reply.request as FastifyRequest<{ Querystring: Readonly<Record<string, string>> }>;
    if (placeOf(id)?.topic !== topic) return undefined;
    const { realtime: _, refresh: __, ...filter } = query;
    const search = await engine.prepare(services, topic, requestBody(filter, { query: { ids: { values: [id] } } }));
    await engine.run(search, disconnectSignal(reply));
    const { running } = search;
    const [hit] = running.findings().hits;
    if (hit !== undefined) return hit.source ?? '{}';
    if (running.isComplete) return undefined;
    const reason = running.failures[0]?.error.message ?? 'the time is up';
    throw new SearchError(`cannot read the record [${id}]: ${reason}`, 'no_shard_available_action_exception', 503);
  };

  app.get<{ Params: { topic: string; id: string } }>(
    '/:topic/_doc/:id',
    { schema: { tags, summary: 'A record as a document', params: idParameters, response: ANSWERS.document }, config },
    async ({ params: { topic, id } }, reply) => {
      const source = await find(topic, id, reply);
      const head = `"_index":${JSON.stringify(topic)},"_id":${JSON.stringify(id)}`;
      if (source === undefined) return sendJson(reply.code(404), `{${head},"found":false}`);
      const offset = placeOf(id)!.offset;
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
      const source = await find(topic, id, reply);
      if (source === undefined)
        throw new SearchError(
          `there is no record [${id}]: ids are topic-partition-offset`,
          'resource_not_found_exception',
          404,
        );
      return sendJson(reply, source);
    },
  );
  app.post<{ Params: { topic: string }; Querystring: { routing?: string } }>(
    '/:topic/_doc',
    {
      schema: {
        tags,
        summary: 'Append a record with this JSON as its value',
        response: ANSWERS.appended,
        querystring: { type: 'object', properties: { routing: { type: 'string', description: 'Key of the record' } } },
      },
      // The record is found as soon as all replicas in sync have it, and the answer waits for that.
      config: { access: 'change', parameters: ['refresh', 'timeout', 'op_type', 'wait_for_active_shards'] },
    },
    async ({ params, query, body, services: { kafka }, reserveMemory }, reply) => {
      if (params.topic === '_all' || !/^[\w.-]+$/.test(params.topic))
        throw invalidIndexName(params.topic, 'a document needs the name of one topic');
      const text = typeof body === 'string' ? body.replace(/^\ufeff/, '') : '';
      reserveMemory(checkJsonLimits(text));
      if (text.trim() === '' || parseBody(text) === null) throw new SearchError('a document must be JSON');
      const [topic] = await existingTopics(kafka, [params.topic]);
      const key = query.routing === undefined ? null : Buffer.from(query.routing);
      const count = topic!.partitions.length;
      const partition = key === null ? randomInt(count) : partitionForKey(key, count);
      const record = { key, value: Buffer.from(text), timestamp: Date.now() };
      const offset = await sendBatch(kafka, { topic: topic!.name!, partition }, buildBatch([record]));
      const id = idOf({ topic: topic!.name!, partition, offset });
      return reply.code(201).send({
        _index: topic!.name,
        _id: id,
        _version: 1,
        result: 'created',
        _shards: { total: 1, successful: 1, failed: 0 },
        _seq_no: offset,
        _primary_term: 1,
      });
    },
  );
  app.route({
    method: ['PUT', 'POST', 'DELETE'],
    url: '/:topic/_doc/:id',
    schema: { tags, summary: 'Refused: records never change', hide: true },
    config: { access: 'read', ignoresUnknown: true },
    handler: async () => {
      throw new SearchError(
        'records never change, and their ids are their places: append a document with POST /{topic}/_doc, and let a compacted topic keep the newest of each key (routing)',
        'illegal_argument_exception',
      );
    },
  });
}
