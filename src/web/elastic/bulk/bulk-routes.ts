import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { freeOwnMemory, LongSteps } from '../../../base/index.ts';
import { KafkaError } from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import { requestUtf8 } from '../../api/index.ts';
import { BODY_BYTES_MAX } from '../../ingest/index.ts';
import { SearchError } from '../../search/index.ts';
import { ANSWERS } from '../answer-schemas.ts';
import { sendJson } from '../elastic.ts';
import { answerWriter, type ItemResult } from './bulk-answer.ts';
import { type Action, bulkItems, NO_ACTION, timeIn } from './bulk-lines.ts';
import { Documents, type Placed } from './documents.ts';
import { IndexTargets } from './index-targets.ts';
import { RequestPipelines } from './request-pipelines.ts';

type Request = FastifyRequest<{
  Params: { topic?: string };
  Querystring: { filter_path?: string; pipeline?: string; routing?: string; require_alias?: boolean };
  Body: Buffer | undefined;
}>;

interface Item {
  readonly action: Action;
  readonly index: string;
  readonly placed: Placed;
}

/** Memory for an item and its part of the answer. The batches take the place of the body's second copy. */
const ITEM_BYTES = 256;
/** An item with an id waits with its record, and may be refused without a stack. */
const ITEM_WITH_ID_BYTES = 1_024;
/** A refused item has an error with its stack, and a longer answer. */
const REFUSED_ITEM_BYTES = 2_048;
/**
 * Records are found as soon as they are committed, and the answer waits for that. Every topic is a data stream.
 * Errors never quote a document, and only updates return one.
 */
const WITHOUT_MEANING = [
  'refresh',
  'timeout',
  'wait_for_active_shards',
  'require_data_stream',
  'include_source_on_error',
  '_source',
  '_source_includes',
  '_source_excludes',
  'type',
];
const { TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;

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
            require_alias: { type: 'boolean', description: 'Create no topic. An existing one serves as an alias' },
            pipeline: { type: 'string', description: 'The ingest pipeline of the documents that name none' },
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
  const pipelines = new RequestPipelines(reply);
  const documents = new Documents(request.services);
  const items = await request.keepMemory(collect(request, targets, pipelines, documents));
  await request.keepMemory(documents.send());
  // Otherwise the bodies cause a full garbage collection every few requests.
  if (request.body !== undefined) freeOwnMemory(request.body);
  const results = resultsOf(items, documents);
  return sendJson(reply, write(results, performance.now() - startMs, pipelines.warnings));
}

async function collect(
  { body, params, query, reserveMemory }: Request,
  targets: IndexTargets,
  pipelines: RequestPipelines,
  documents: Documents,
): Promise<Item[]> {
  const items: Item[] = [];
  const steps = new LongSteps();
  for (const { action, document, time } of bulkItems(body ?? Buffer.alloc(0))) {
    const index = action.index ?? params.topic ?? '';
    const pipeline = action.pipeline ?? (query.pipeline || '_none');
    const value =
      pipeline === '_none' || document instanceof Error ? document : await pipelines.run(pipeline, document);
    const mustExist = (action.needsAlias ?? query.require_alias) === true;
    const target =
      value instanceof Error ? value : (targets.known(index, mustExist) ?? (await targets.open(index, mustExist)));
    reserveMemory(
      target instanceof Error ? REFUSED_ITEM_BYTES : action.id === undefined ? ITEM_BYTES : ITEM_WITH_ID_BYTES,
    );
    if (target instanceof Error) items.push({ action, index, placed: { to: target, position: 0, isUpdate: false } });
    else {
      const { delivery, headers, timeOf } = target;
      const key = action.id ?? action.routing ?? query.routing;
      const record = {
        key: key === undefined ? null : Buffer.from(key),
        value: value as Buffer,
        headers,
        timestamp: timeOf(value === document ? time : timeIn(value as Buffer)),
      };
      items.push({
        action,
        index: delivery.topic,
        placed: documents.add(target, record, action.id, action.name === 'create'),
      });
    }
    if (steps.isOver) await steps.next();
  }
  if (items.length === 0) throw new SearchError('the request has no actions', 'action_request_validation_exception');
  // This is another kind of file, such as documents without actions.
  if (items.length === 1 && items[0]!.action === NO_ACTION) throw items[0]!.placed.to;
  return items;
}

function resultsOf(items: readonly Item[], documents: Documents): ItemResult[] {
  // Shippers drop refused items, but repeat a refused request. So nothing is lost while a right or a topic is missing.
  const refusals = items.map(({ placed }) => documents.refusalOf(placed));
  const refusal = refusals.find(
    (each) => each instanceof KafkaError && each.is(TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION),
  );
  if (refusal !== undefined && !refusals.includes(undefined)) throw refusal;
  return items.map(({ action, index, placed }) => ({
    action,
    index,
    outcome: documents.outcomeOf(placed),
    isUpdate: placed.isUpdate,
  }));
}
