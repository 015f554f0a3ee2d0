import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import { DELETE_FIELDS, EncodeError, Encoder, isDelete } from '../../../decoding/index.ts';
import { disconnectSignal, FairLimiter } from '../../api/index.ts';
import { type KeyResult, lookUpKey } from '../../keys/index.ts';
import { gapError, type ScanHit } from '../../scan/index.ts';
import type { MessagesContext } from '../context.ts';
import { foundHit } from '../reading/matches.ts';
import { decodeRecord } from '../reading/preview.ts';
import { recordJson } from '../reading/record-json.ts';
import { type RecordQuery, topicParams, viewQuery } from './record-query.ts';
import { foundRecordSchema, pageSchema } from './record-schema.ts';

/** Maximum number of concurrent look-ups; others wait. */
const LOOK_UPS_MAX = 16;
const LIMIT_MAX = 1_000;
const ENCODINGS = ['text', 'hex', 'base64', 'int16', 'int32', 'int64', 'float32', 'float64'] as const;

interface KeyQuery extends Pick<RecordQuery, 'values' | 'valueFormat' | 'maxLength' | 'limit'> {
  readonly key: string;
  readonly keyEncoding?: (typeof ENCODINGS)[number];
  readonly timeoutMs: number;
}

type Request = FastifyRequest<{ Params: { topic: string }; Querystring: KeyQuery }>;

const keyQuery = {
  key: { type: 'string', description: 'as it is shown: a text, a number, JSON, or the value of its only field' },
  keyEncoding: { type: 'string', enum: ENCODINGS, description: 'finds only the bytes that `key` has in this encoding' },
  timeoutMs: { type: 'integer', minimum: 1, maximum: 3_600_000, default: 25_000 },
  values: viewQuery.values,
  valueFormat: viewQuery.valueFormat,
} as const;

const { gaps, warnings, hints } = pageSchema.properties;

/** The current record of a key, and its history. */
export function keyRoutes(app: FastifyInstance, context: MessagesContext): void {
  const limiter = new FairLimiter(LOOK_UPS_MAX);
  const lookUp = (request: Request, reply: FastifyReply, countMax: number): Promise<KeyResult> =>
    limiter.run(request.services.user?.name, () => find(context, request, disconnectSignal(reply), countMax));

  app.get(
    '/_api/topics/:topic/key',
    {
      schema: {
        tags: ['records'],
        summary: 'The current record of a key',
        params: topicParams,
        querystring: {
          type: 'object',
          properties: { ...keyQuery, maxLength: { ...viewQuery.maxLength, default: 200_000_000 } },
          required: ['key'],
          additionalProperties: false,
        },
        response: {
          200: {
            type: 'object',
            properties: {
              record: { ...foundRecordSchema, type: ['object', 'null'], description: 'null if the key has no value' },
              tombstone: {
                ...foundRecordSchema,
                description: "the record that has deleted the key, if there is one: a tombstone, or Debezium's delete",
              },
              gaps,
              warnings,
              hints,
            },
          },
        },
      },
    },
    async (request: Request, reply) => {
      const result = await lookUp(request, reply, 1);
      const [hit] = result.hits;
      if (hit === undefined) return send(reply, '"record":null', result);
      const json = await jsonOf(context, request, hit);
      const { decoder } = context.sides.forTopic(request.params.topic);
      const isDeleted = hit.value === null || isDelete((await decoder.value(hit, undefined, DELETE_FIELDS)).value);
      return send(reply, isDeleted ? `"record":null,"tombstone":${json}` : `"record":${json}`, result);
    },
  );

  app.get(
    '/_api/topics/:topic/key/history',
    {
      schema: {
        tags: ['records'],
        summary: 'The records of a key, the newest first',
        params: topicParams,
        querystring: {
          type: 'object',
          properties: {
            ...keyQuery,
            maxLength: viewQuery.maxLength,
            limit: { type: 'integer', minimum: 1, maximum: LIMIT_MAX, default: 50 },
          },
          required: ['key'],
          additionalProperties: false,
        },
        response: {
          200: {
            type: 'object',
            properties: {
              records: pageSchema.properties.records,
              hasMore: {
                type: 'boolean',
                description: 'the limit or 16 MB was reached, and older records are left out',
              },
              gaps,
              warnings,
              hints,
            },
          },
        },
      },
    },
    async (request: Request, reply) => {
      const { limit } = request.query;
      const result = await lookUp(request, reply, limit + 1);
      const records: string[] = [];
      for (const hit of result.hits.slice(0, limit)) records.push(await jsonOf(context, request, hit));
      return send(
        reply,
        `"records":[${records.join(',')}],"hasMore":${result.hits.length > limit || result.isFull}`,
        result,
      );
    },
  );
}

async function find(
  { schemas }: MessagesContext,
  { params: { topic }, query, services }: Request,
  disconnected: AbortSignal,
  countMax: number,
): Promise<KeyResult> {
  const { keyEncoding: format, timeoutMs } = query;
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), timeoutMs);
  try {
    const key = format === undefined ? query.key : (await new Encoder(schemas).encode(query.key, { format }))!;
    const result = await lookUpKey(services, { topic, key, countMax }, AbortSignal.any([disconnected, late.signal]));
    // A key that may be in an offline partition is unknown, not absent.
    if (result.hits.length === 0 && result.gaps.length > 0)
      throw gapError(topic, result.gaps, 'The other partitions do not have the key');
    return result;
  } catch (error) {
    if (error instanceof EncodeError) throw new HttpError(400, `the key: ${error.message}`);
    if (!late.signal.aborted) throw error;
    throw new HttpError(
      504,
      `the look-up took more than ${timeoutMs / 1_000} s: give it more time, or make ${topic} searchable and ask a node that has replicas of it`,
    );
  } finally {
    clearTimeout(timer);
  }
}

async function jsonOf(
  { sides }: MessagesContext,
  { params: { topic }, query }: Request,
  hit: ScanHit,
): Promise<string> {
  const { keyEncoding, valueFormat, maxLength } = query;
  const keyFormat = keyEncoding === 'hex' || keyEncoding === 'base64' ? undefined : keyEncoding;
  const formats = { keyFormat, valueFormat, maxLength };
  const decoded = await decodeRecord(sides.forTopic(topic).decoder, foundHit(hit), formats, true);
  return recordJson(decoded, { topic, form: query.values === 'text' ? 'text' : 'details', lengthMax: maxLength });
}

function send(reply: FastifyReply, members: string, result: KeyResult): FastifyReply {
  const caveats = (['gaps', 'warnings', 'hints'] as const)
    .filter((name) => result[name].length > 0)
    .map((name) => `,"${name}":${JSON.stringify(result[name])}`);
  return reply.type('application/json; charset=utf-8').send(`{${members}${caveats.join('')}}`);
}
