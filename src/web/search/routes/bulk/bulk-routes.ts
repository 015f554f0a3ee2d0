import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { KafkaError } from '../../../../client/index.ts';
import type { SentRecord } from '../../../../json-records/index.ts';
import { requestUtf8 } from '../../../api/index.ts';
import { BODY_BYTES_MAX, type Delivery, finalRefusal, Turns } from '../../../ingest/index.ts';
import { SearchError } from '../../request/search-error.ts';
import { ANSWERS } from '../answer-schemas.ts';
import { sendJson } from '../elastic.ts';
import { warnOfNoEffect } from '../setup-routes.ts';
import { answerWriter, type ItemResult } from './bulk-answer.ts';
import { type Action, bulkItems, NO_ACTION } from './bulk-lines.ts';
import { IndexTargets } from './index-targets.ts';

type Request = FastifyRequest<{
  Params: { topic?: string };
  Querystring: { filter_path?: string; pipeline?: string; routing?: string };
  Body: Buffer | undefined;
}>;

/** An item, and its position in the delivery to its topic. */
interface Item {
  readonly action: Action;
  readonly index: string;
  readonly to: Delivery | Error;
  readonly position: number;
}

/** Memory for an item and its part of the answer. The batches take the place of the body's second copy. */
const ITEM_BYTES = 256;
/** A refused item has an error with its stack, and a longer answer. */
const REFUSED_ITEM_BYTES = 2_048;
/** Pipelines that one answer warns of. */
const PIPELINES_MAX = 10;
/** Records are found as soon as they are committed, and the answer waits for that. */
const WITHOUT_MEANING = ['refresh', 'timeout', 'wait_for_active_shards', 'require_data_stream'];

/** Elasticsearch's `_bulk`. Needs a scope of its own, because it takes all bodies as bytes. */
export async function bulkRoutes(app: FastifyInstance): Promise<void> {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', { parseAs: 'buffer' }, async ({ headers }: FastifyRequest, bytes: Buffer) => {
    const type = headers['content-type'] ?? '';
    // Otherwise the lines are checked one by one, so that a wrong byte costs only its own.
    const needsConversion = bytes[0]! >= 0xef || bytes[1] === 0 || /charset=(?!"?utf-?8)/i.test(type);
    return needsConversion ? requestUtf8(bytes, type) : bytes;
  });
  for (const prefix of ['', '/:topic'])
    app.route({
      method: ['POST', 'PUT'],
      url: `${prefix}/_bulk`,
      bodyLimit: BODY_BYTES_MAX,
      schema: {
        tags: ['Search'],
        summary: 'Append documents, each after a line with the action index or create',
        consumes: ['application/x-ndjson'],
        response: ANSWERS.bulk,
        querystring: {
          type: 'object',
          properties: {
            filter_path: { type: 'string', description: 'The parts of the answer to keep, such as errors' },
            routing: { type: 'string', description: 'Key of the documents that have no _id' },
            pipeline: { type: 'string', description: 'Has no effect, and causes a warning' },
          },
        },
      },
      config: { access: 'change', takesBytes: true, takesLogs: true, parameters: WITHOUT_MEANING },
      handler: bulk,
    });
}

async function bulk(request: Request, reply: FastifyReply): Promise<FastifyReply> {
  const startMs = performance.now();
  const write = answerWriter(request.query.filter_path);
  const targets = new IndexTargets(reply);
  const items = await request.keepMemory(collect(request, targets));
  const results = await send(items, targets.deliveries);
  const pipelines = new Set([request.query.pipeline]);
  for (const { action } of items) if (pipelines.size <= PIPELINES_MAX) pipelines.add(action.pipeline);
  const warnings = [...pipelines].flatMap((name) =>
    name === undefined || name === '' || name === '_none' ? [] : warnOfNoEffect(reply, 'pipeline', name),
  );
  return sendJson(reply, write(results, performance.now() - startMs, warnings));
}

async function collect({ body, params, query, reserveMemory }: Request, targets: IndexTargets): Promise<Item[]> {
  const items: Item[] = [];
  const timestamp = Date.now();
  const turns = new Turns();
  for (const { action, document } of bulkItems(body ?? Buffer.alloc(0))) {
    const index = action.index ?? params.topic ?? '';
    const target = document instanceof Error ? document : (targets.known(index) ?? (await targets.open(index)));
    reserveMemory(target instanceof Error ? REFUSED_ITEM_BYTES : ITEM_BYTES);
    if (target instanceof Error) items.push({ action, index, to: target, position: 0 });
    else {
      const { delivery, headers } = target;
      const key = action.id ?? action.routing ?? query.routing;
      const record = {
        key: key === undefined ? null : Buffer.from(key),
        value: document as Buffer,
        headers,
        timestamp,
      };
      items.push({ action, index: delivery.topic, to: delivery, position: delivery.add(record) });
    }
    if (turns.isOver()) await turns.next();
  }
  if (items.length === 0) throw new SearchError('the request has no actions', 'action_request_validation_exception');
  // This is another kind of file, such as documents without actions.
  if (items.length === 1 && items[0]!.action === NO_ACTION) throw items[0]!.to;
  return items;
}

async function send(items: readonly Item[], deliveries: readonly Delivery[]): Promise<ItemResult[]> {
  const sent = new Map<Delivery | Error, readonly (SentRecord | Error)[] | Error>();
  await Promise.all(deliveries.map(async (each) => sent.set(each, await each.send().catch(finalRefusal))));
  const resultOf = ({ to }: Item) => sent.get(to) ?? (to as Error);
  // Shippers drop refused items, but repeat a refused request. So nothing is lost while a right or a topic is missing.
  const refusal = items.map(resultOf).find((result) => result instanceof KafkaError);
  if (refusal !== undefined && items.every((item) => resultOf(item) instanceof Error)) throw refusal;
  return items.map((item) => {
    const result = resultOf(item);
    return {
      action: item.action,
      index: item.index,
      outcome: result instanceof Error ? result : result[item.position]!,
    };
  });
}
