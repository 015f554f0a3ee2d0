import type { FastifyInstance, FastifyRequest } from 'fastify';
import { counted, HttpError, LongSteps } from '../../../base/index.ts';
import { existingTopics } from '../../../client/index.ts';
import { type CsvFile, type CsvOptions, NO_RULES, Outbox, readCsv, topicRules } from '../../../json-records/index.ts';
import { disconnectSignal, statusOf, type WebServices } from '../../api/index.ts';
import { BODY_BYTES_MAX, openTopic } from '../../ingest/index.ts';
import type { MessagesContext } from '../context.ts';
import { NamedSends } from '../writing/named-sends.ts';
import { RecordReader } from '../writing/record-reader.ts';
import { checkCount, inputsOf, parseRecords, type SendBody } from '../writing/send-body.ts';
import { topicParams } from './record-query.ts';
import { sentRecordSchema } from './record-schema.ts';

const UNCHECKED = 'The records are not compared with the settings of the topic, which needs DescribeConfigs on it.';

const offsets = {
  type: 'array',
  description: 'where each record is, in the order of the request',
  items: { type: 'object', properties: { partition: { type: 'integer' }, offset: { type: 'integer' } } },
} as const;

const csvParameters = {
  key: { type: 'string', description: 'CSV: the column that is also the key' },
  separator: { type: 'string', minLength: 1, maxLength: 1, description: 'CSV: between cells; detected by default' },
  decimal: { type: 'string', enum: ['.', ','], description: 'CSV: before the fractions of numbers' },
  quotes: {
    type: 'string',
    enum: ['enclose', 'text'],
    description: 'CSV: whether quotes enclose cells. By default they do; with tabs, only if all of them do',
  },
  heading: {
    type: 'integer',
    minimum: 0,
    description: 'CSV: the line that names the columns, or 0 if there is none; detected by default',
  },
  columns: {
    type: 'array',
    items: { type: 'string' },
    description: 'CSV: names for the columns of a file without a heading; with heading, in place of it',
  },
  number: {
    type: 'array',
    items: { type: 'string' },
    description: 'CSV: a column of numbers that look like codes, as 1.234.567 does',
  },
  text: {
    type: 'array',
    items: { type: 'string' },
    description: 'CSV: a column that is text although it has only numbers',
  },
} as const;

const schema = {
  tags: ['records'],
  summary: 'Sends records',
  description:
    'The body is {"records":[…]}, a single record, an array of them, a file with one record a line, or CSV. A file may have a byte-order mark, UTF-16 and Windows line ends. Nothing is sent if one of them is wrong.',
  consumes: ['application/json', 'application/x-ndjson', 'text/csv'],
  body: { type: 'object', properties: { records: { type: 'array', items: sentRecordSchema } } },
  response: {
    200: {
      type: 'object',
      properties: {
        offsets,
        notes: {
          type: 'array',
          description: 'CSV: the heading, and the columns that are converted',
          items: { type: 'string' },
        },
        warnings: { type: 'array', items: { type: 'string' } },
      },
    },
  },
  params: topicParams,
  querystring: {
    type: 'object',
    properties: {
      format: {
        type: 'string',
        enum: ['records', 'values', 'csv'],
        description:
          'values: each line, or each item of an array, is only a value. The default is csv for text/csv, and else records',
      },
      ...csvParameters,
      useSchemas: {
        type: 'boolean',
        default: false,
        description: 'encodes keys and values that name no format with the newest schemas of the topic, if it has some',
      },
      repartition: { type: 'boolean', default: false, description: 'ignores the partitions that the records name' },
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

interface Send {
  Params: { topic: string };
  Body: SendBody | null | undefined;
  Querystring: CsvOptions & {
    format?: string;
    useSchemas: boolean;
    repartition: boolean;
    dryRun: boolean;
    check: boolean;
    id?: string;
  };
}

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
function sendRoute(app: FastifyInstance, context: MessagesContext, sends: NamedSends): void {
  parseRecords(app);
  app.post<Send>(
    '/_api/topics/:topic/records',
    { bodyLimit: BODY_BYTES_MAX, config: { access: 'change', checksBody: true }, schema },
    async (request, reply) => {
      const {
        params: { topic },
        body,
        query,
        services,
      } = request;
      if (body === null || body === undefined) throw new HttpError(400, 'the request has no records');
      const isDryRun = query.dryRun || query.check;
      const reader = new RecordReader(context, topic, query.useSchemas);
      const input =
        'csv' in body ? await csvInput(request, body.csv, reader, isDryRun) : await jsonInput(request, body, reader);
      const layout = input.csv && { notes: input.csv.notes, ...(isDryRun && { columns: input.csv.columns }) };
      // The broker refuses a single record by itself.
      const needsRules = input.partitions !== undefined && (isDryRun || input.hasSeveral);
      const rules = needsRules ? await topicRules(services.kafka, topic) : NO_RULES;
      const outbox = new Outbox(topic, input.partitions ?? 1, { rules: rules ?? NO_RULES });
      const work = async (signal: AbortSignal): Promise<object> => {
        const steps = new LongSteps();
        let count = 0;
        for await (const { record, place } of input.records) {
          request.reserveMemory(outbox.add(record, place));
          count++;
          if (!steps.isOver) continue;
          await steps.next();
          if (signal.aborted) throw new HttpError(409, 'the request was cancelled before it stored a record');
        }
        if (count === 0) throw new HttpError(400, 'the request has no records');
        const warnings = [
          ...(input.csv?.warnings ?? []),
          ...(isDryRun || input.hasSeveral ? await reader.warnings() : []),
          ...(outbox.expiredCount > 0 ? [expiredWarning(topic, outbox.expiredCount)] : []),
          ...(isDryRun && rules === undefined ? [UNCHECKED] : []),
        ];
        const answer = isDryRun
          ? { count }
          : { offsets: await request.keepMemory(outbox.send(services.kafka, signal)) };
        return { ...answer, ...layout, ...(warnings.length > 0 && { warnings }) };
      };
      const left = disconnectSignal(reply);
      if (isDryRun)
        return work(left).catch((error: unknown) => {
          if (!(error instanceof HttpError) || layout === undefined) throw error;
          // The remedy is often to name one of the columns.
          return reply.code(error.statusCode).send({ error: error.message, ...layout });
        });
      if (query.id === undefined) return work(left);
      return sends.run(
        nameOf(services, topic, query.id),
        (cancelled) => work(AbortSignal.any([left, cancelled])),
        () => outbox.mayHaveStored,
      );
    },
  );
}

/** The records of a request, each with the text that begins the messages of its errors. */
interface Input {
  /** Undefined for a missing topic that a dry run does not create. */
  readonly partitions: number | undefined;
  readonly hasSeveral: boolean;
  readonly records: AsyncIterable<{ readonly record: Parameters<Outbox['add']>[0]; readonly place: string }>;
  readonly csv?: CsvFile;
}

async function jsonInput(
  { params: { topic }, query, services }: FastifyRequest<Send>,
  body: Exclude<SendBody, { csv: Buffer }>,
  reader: RecordReader,
): Promise<Input> {
  const misplaced = Object.keys(csvParameters).find((name) => name in query);
  if (misplaced !== undefined)
    throw new HttpError(
      400,
      `the parameter [${misplaced}] needs CSV: add format=csv, or send the content type text/csv`,
    );
  const [found] = await existingTopics(services.kafka, [topic]);
  const areValues = query.format === 'values';
  const [, second] = inputsOf(body, areValues);
  const records = async function* () {
    for (const { json, place } of inputsOf(body, areValues)) {
      const record = await reader.ofJson(json, place);
      yield { record: query.repartition ? { ...record, partition: undefined } : record, place };
    }
  };
  return { partitions: found!.partitions.length, hasSeveral: second !== undefined, records: records() };
}

async function csvInput(
  { params: { topic }, query, services }: FastifyRequest<Send>,
  bytes: Buffer,
  reader: RecordReader,
  isDryRun: boolean,
): Promise<Input> {
  const csv = await readCsv(bytes, query);
  checkCount(csv.count);
  const existing = (): Promise<number | undefined> =>
    existingTopics(services.kafka, [topic]).then(
      ([found]) => found!.partitions.length,
      (error: unknown) => (statusOf(error) === 404 ? undefined : Promise.reject(error)),
    );
  const records = async function* () {
    const timestamp = Date.now();
    for await (const rows of csv.records())
      for (const row of rows) {
        const place = `line ${row.line}: `;
        const { key, value } = query.useSchemas ? await reader.ofRow(row, csv.keyColumn, place) : reader.plain(row);
        yield { record: { key, value, timestamp, partition: undefined }, place };
      }
  };
  return {
    partitions: await (isDryRun ? existing() : openTopic(services, topic)),
    hasSeveral: true,
    records: records(),
    csv,
  };
}

function nameOf({ user }: WebServices, topic: string, id: string): string {
  return JSON.stringify([user?.name, topic, id]);
}

function expiredWarning(topic: string, count: number): string {
  return `${counted(count, 'record is', 'records are')} older than the retention of ${topic}, and can be deleted within minutes. Raise retention.ms, or remove the timestamps.`;
}
