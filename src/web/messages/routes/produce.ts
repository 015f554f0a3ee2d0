import { setImmediate } from 'node:timers/promises';
import type { FastifyInstance } from 'fastify';
import { checkJsonLimits, counted, HttpError } from '../../../base/index.ts';
import { existingTopics } from '../../../client/index.ts';
import { parseJsonAsWritten } from '../../../decoding/index.ts';
import { NO_RULES, Outbox, readInputRecord, topicRules } from '../../../json-records/index.ts';
import { disconnectSignal, type WebServices } from '../../api/index.ts';
import type { MessagesContext } from '../context.ts';
import { NamedSends } from '../writing/named-sends.ts';
import { textLines } from '../writing/text-lines.ts';
import { topicParams } from './record-query.ts';
import { sentRecordSchema } from './record-schema.ts';

/** Of an imported file. Larger ones are for `chronik produce`, which does not keep them in memory. */
const FILE_BYTES_MAX = 64 * 1024 * 1024;
/** The answer has an entry for each. */
const RECORDS_MAX = 1_000_000;
/** Other requests get their turn after this much work. */
const TURN_MS = 10;
const UNCHECKED = 'The records are not compared with the settings of the topic, which needs DescribeConfigs on it.';

const offsets = {
  type: 'array',
  description: 'where each record is, in the order of the request',
  items: { type: 'object', properties: { partition: { type: 'integer' }, offset: { type: 'integer' } } },
} as const;

const schema = {
  tags: ['records'],
  summary: 'Sends records',
  description:
    'The body is {"records":[…]}, a single record, or a file with one record a line, which may have a byte-order mark, UTF-16 and Windows line ends. Nothing is sent if one of them is wrong.',
  consumes: ['application/json', 'application/x-ndjson'],
  body: { type: 'object', properties: { records: { type: 'array', items: sentRecordSchema } } },
  response: {
    200: { type: 'object', properties: { offsets, warnings: { type: 'array', items: { type: 'string' } } } },
  },
  params: topicParams,
  querystring: {
    type: 'object',
    properties: {
      dryRun: { type: 'boolean', default: false, description: 'only checks the records' },
      check: { type: 'boolean', default: false, description: 'the same as dryRun' },
      id: {
        type: 'string',
        minLength: 1,
        maxLength: 100,
        description: 'names the request, so that it can be cancelled, and this node refuses a repetition',
      },
    },
  },
};

type Body = { readonly lines: string } | { readonly json: unknown };

/** Sends records. */
export async function produceRoutes(app: FastifyInstance, context: MessagesContext): Promise<void> {
  const sends = new NamedSends();
  await app.register(async (scope) => sendRoute(scope, context, sends));
  app.delete<{ Params: { topic: string; id: string } }>(
    '/_api/topics/:topic/sends/:id',
    {
      config: { access: 'change' },
      schema: {
        tags: ['records'],
        summary: 'Cancels the request that sends records with this id; its answer says which were stored',
      },
    },
    async ({ params: { topic, id }, services }) => {
      await existingTopics(services.kafka, [topic]);
      sends.cancel(nameOf(services, topic, id));
      return {};
    },
  );
}

/** Needs a scope of its own, because it parses all bodies. */
function sendRoute(app: FastifyInstance, { sides }: MessagesContext, sends: NamedSends): void {
  parseRecords(app);
  app.post<{
    Params: { topic: string };
    Body: Body | null;
    Querystring: { dryRun: boolean; check: boolean; id?: string };
  }>(
    '/_api/topics/:topic/records',
    {
      bodyLimit: FILE_BYTES_MAX,
      config: { access: 'change', checksBody: true },
      schema,
    },
    async ({ params: { topic }, body, query, services, reserveMemory, keepMemory }, reply) => {
      if (body === null || body === undefined) throw new HttpError(400, 'the request has no records');
      const { kafka } = services;
      const isDryRun = query.dryRun || query.check;
      const [found] = await existingTopics(kafka, [topic]);
      // The broker refuses a single record by itself.
      const rules = isDryRun || hasSeveral(body) ? await topicRules(kafka, topic) : undefined;
      const outbox = new Outbox(topic, found!.partitions.length, { rules: rules ?? NO_RULES });
      const work = async (signal: AbortSignal): Promise<object> => {
        let count = 0;
        let turnMs = performance.now();
        for (const { json, place } of inputsOf(body)) {
          reserveMemory(outbox.add(await readInputRecord(json, topic, sides.forTopic(topic), place), place));
          count++;
          if (performance.now() - turnMs < TURN_MS) continue;
          await setImmediate();
          if (signal.aborted) throw new HttpError(409, 'the request was cancelled before it stored a record');
          turnMs = performance.now();
        }
        if (count === 0) throw new HttpError(400, 'the request has no records');
        const warnings = [
          ...(outbox.expiredCount > 0 ? [expiredWarning(topic, outbox.expiredCount)] : []),
          ...(isDryRun && rules === undefined ? [UNCHECKED] : []),
        ];
        const answer = isDryRun ? { count } : { offsets: await keepMemory(outbox.send(kafka, signal)) };
        return { ...answer, ...(warnings.length > 0 && { warnings }) };
      };
      const left = disconnectSignal(reply);
      if (isDryRun || query.id === undefined) return work(left);
      const name = nameOf(services, topic, query.id);
      return sends.run(
        name,
        (cancelled) => work(AbortSignal.any([left, cancelled])),
        () => outbox.mayHaveStored,
      );
    },
  );
}

function parseRecords(app: FastifyInstance): void {
  // JSON.parse would change large numbers.
  app.removeContentTypeParser(['application/json', 'text/plain']);
  app.addContentTypeParser('*', { parseAs: 'buffer', bodyLimit: FILE_BYTES_MAX }, (request, bytes, done) => {
    const type = request.headers['content-type'] ?? '';
    // What curl says of any data, unless it is told better.
    const isForm = type.startsWith('application/x-www-form-urlencoded');
    const compression = request.headers['content-encoding'] ?? 'identity';
    if (compression !== 'identity')
      return done(
        new HttpError(415, `the content-encoding ${compression} is not supported: send the records as they are`),
      );
    // The server has converted other encodings.
    const text = bytes.toString('utf8');
    // An export in the format json is an array.
    if (!isForm && !/^application\/(.+\+)?json\b/.test(type) && !/^\s*\[[ \t]*[\r\n]/.test(text))
      return done(null, { lines: text });
    try {
      request.reserveMemory(checkJsonLimits(text));
      done(null, { json: parseJsonAsWritten(text) });
    } catch (error) {
      if (isForm) done(null, { lines: text });
      else if (error instanceof HttpError) done(error);
      else done(new HttpError(400, `the request is no JSON: ${(error as Error).message}`));
    }
  });
}

function hasSeveral(body: Body): boolean {
  const [, second] = inputsOf(body);
  return second !== undefined;
}

function nameOf({ user }: WebServices, topic: string, id: string): string {
  return JSON.stringify([user?.name, topic, id]);
}

function expiredWarning(topic: string, count: number): string {
  return `${counted(count, 'record is', 'records are')} older than the retention of ${topic}, and can be deleted within minutes. Raise retention.ms, or remove the timestamps.`;
}

/** The records of a body as JSON values. `place` begins the messages of errors. */
function* inputsOf(body: Body): Generator<{ readonly json: unknown; readonly place: string }, void> {
  if ('lines' in body) {
    let count = 0;
    for (const _ of textLines(body.lines)) checkCount(++count);
    for (const { number, text } of textLines(body.lines)) {
      const place = `line ${number}: `;
      yield { json: parseLine(text, place), place };
    }
    return;
  }
  const { json } = body;
  const list = Array.isArray(json) ? json : ((json as { readonly records?: unknown } | null)?.records ?? [json]);
  if (!Array.isArray(list)) throw new HttpError(400, 'records must be an array');
  const other =
    list[0] === json || list === json ? undefined : Object.keys(json as object).find((name) => name !== 'records');
  if (other !== undefined) throw new HttpError(400, `the field [${other}] is not supported: the body has records`);
  checkCount(list.length);
  for (const [index, each] of list.entries())
    yield { json: each, place: list.length === 1 ? '' : `record ${index + 1}: ` };
}

function parseLine(text: string, place: string): unknown {
  try {
    checkJsonLimits(text);
    return parseJsonAsWritten(text);
  } catch (error) {
    if (error instanceof HttpError) throw new HttpError(error.statusCode, `${place}${error.message}`);
    throw new HttpError(400, `${place}this is no JSON: ${(error as Error).message}`);
  }
}

function checkCount(count: number): void {
  if (count <= RECORDS_MAX) return;
  const limit = RECORDS_MAX.toLocaleString('en-US');
  throw new HttpError(413, `an import may have ${limit} records: split the file, or use chronik produce`);
}
