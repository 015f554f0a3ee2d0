import { Readable } from 'node:stream';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { memoryPlan } from '../../config/index.ts';
import { disconnectSignal, type MakeWebModule, type WebHost, type WebServices } from '../api/index.ts';
import { errorBody, eventAnswer, jsonAnswer, plainAnswer } from './answers.ts';
import { timeoutMsMax } from './engines.ts';
import { type QueryEvent, runQuery } from './hints.ts';
import type { EngineQuery, RowFormat } from './messages.ts';
import { METADATA_TABLES } from './metadata-names.ts';
import { readParametersExactly } from './parameters.ts';
import { type AnswerFormat, describe, explain, type QueryInput, queryByGet, queryByPost, tables } from './routes.ts';
import { queryError, SqlError } from './sql-error.ts';
import { bareStatement } from './statement-text.ts';
import { quoted, tableEntries } from './table-names.ts';
import { readTimeZone } from './time-zone.ts';

interface TablesQuery {
  readonly filter?: string;
  readonly readable?: boolean;
  readonly limit?: number;
}

const MIB = 1024 * 1024;
/** Maximum size of a response that is buffered completely, here or in a browser. */
const KEPT_BYTES_MAX = 64 * MIB;

const TYPES: Readonly<Record<AnswerFormat, string>> = {
  json: 'application/json; charset=utf-8',
  ndjson: 'application/x-ndjson',
  csv: 'text/csv; charset=utf-8',
  parquet: 'application/vnd.apache.parquet',
  events: 'application/x-ndjson',
};
const ROW_FORMATS: Readonly<Record<AnswerFormat, RowFormat>> = {
  json: 'json',
  ndjson: 'ndjson',
  csv: 'csv',
  parquet: 'parquet',
  events: 'cells',
};

/** SQL over topics. */
export const sqlModule: MakeWebModule = (host) => {
  return {
    routes(app) {
      app.setErrorHandler((error, _, reply) => {
        if (!(error instanceof SqlError)) throw error;
        void reply.code(error.statusCode).send(errorBody(error));
      });
      readParametersExactly(app);
      const queries = new QueryRoutes(host);
      app.post('/_sql', { schema: queryByPost, config: { access: 'read' } }, (request, reply) =>
        queries.answer(request.body as QueryInput, request, reply),
      );
      // Not 'read': other web pages could make browsers run expensive queries through an image URL.
      app.get('/_sql', { schema: queryByGet, config: { access: 'program' } }, (request, reply) =>
        queries.answer(request.query as QueryInput, request, reply),
      );
      addTableRoutes(app, queries);
    },
  };
};

class QueryRoutes {
  readonly #host: WebHost;

  constructor(host: WebHost) {
    this.#host = host;
  }

  async answer(input: QueryInput, request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
    const format = input.format ?? acceptedFormat(request.headers.accept);
    const events = this.#run(input, ROW_FORMATS[format], reply);
    // Set this content type only for rows; a failure is always JSON.
    const type = TYPES[format];
    if (format === 'json') {
      const text = await jsonAnswer(events);
      return reply.type(type).send(text);
    }
    if (format === 'events')
      return reply.type(type).send(Readable.from(eventAnswer(events, (error) => this.#explain(error, reply))));
    const pieces = plainAnswer(events, (kind, texts) => reply.header(`chronik-${kind}`, texts));
    // A failure before the first row gets an error status; a later one aborts the response.
    const first = await pieces.next();
    if (request.method === 'GET') reply.header('content-disposition', `attachment; filename="query.${format}"`);
    const all = async function* (): AsyncGenerator<Uint8Array, void> {
      if (first.done !== true) yield first.value;
      yield* pieces;
    };
    return reply.type(type).send(Readable.from(all(), { objectMode: false }));
  }

  /** Runs a short internal query and returns its rows as strings. */
  async rows(input: QueryInput, reply: FastifyReply): Promise<(string | null)[][]> {
    let text = '';
    for await (const event of this.#run(input, 'cells', reply))
      if (event.kind === 'rows') text += Buffer.from(event.bytes).toString();
    return JSON.parse(`[${text.trimEnd().replaceAll('\n', ',')}]`) as (string | null)[][];
  }

  #run(input: QueryInput, format: RowFormat, reply: FastifyReply): AsyncGenerator<QueryEvent, void> {
    const { query: sql, parameters = [], limit = null, allow_partial: allowsPartial = false } = input;
    const timeZone = readTimeZone(input.time_zone);
    const { config } = this.#host;
    const isKept = format === 'json' || format === 'cells';
    const keptBytes = Math.floor(KEPT_BYTES_MAX * memoryPlan(config).scale);
    const bytesMax = isKept ? keptBytes : format === 'parquet' ? config.number('sql.spill.bytes') : Infinity;
    const query: EngineQuery = { sql, parameters, format, rowsMax: limit, bytesMax, allowsPartial, timeZone };
    const timeoutMs = (input.timeout_secs ?? config.number('query.timeout.secs')) * 1_000 || timeoutMsMax(config);
    if (timeoutMs > timeoutMsMax(config))
      throw queryError(`timeout_secs can be at most ${timeoutMsMax(config) / 1_000} here`, {
        hint: 'an administrator can raise query.timeout.max.secs',
      });
    return runQuery(reply.request.services, query, timeoutMs, disconnectSignal(reply));
  }

  #explain(error: unknown, reply: FastifyReply): object {
    if (error instanceof SqlError) return errorBody(error);
    // A client stops its query by closing the connection.
    if (!reply.raw.destroyed) this.#host.logger.error({ err: error }, 'cannot run a SQL query');
    return { error: (error as Error).message, error_type: 'QueryError', status: 500 };
  }
}

function addTableRoutes(app: FastifyInstance, queries: QueryRoutes): void {
  app.post('/_sql/explain', { schema: explain, config: { access: 'read' } }, async (request, reply) => {
    const { query, parameters = [], physical = false } = request.body as QueryInput & { readonly physical?: boolean };
    const rows = await queries.rows({ query: `explain ${bareStatement(query)}`, parameters }, reply);
    const plans = new Map(rows.map(([name, plan]) => [name, plan]));
    return {
      logical_plan: plans.get('logical_opt'),
      ...(physical ? { physical_plan: plans.get('physical_plan') } : {}),
    };
  });
  app.get('/_sql/tables', { schema: tables }, async (request) => {
    const { filter = '', readable = false, limit = Infinity } = request.query as TablesQuery;
    const { topics } = await request.services.kafka.metadata(null);
    const names = topics.filter(({ isInternal }) => !isInternal).map(({ name }) => name ?? '');
    const unreadable = new Set(readable ? await unreadableTopics(request.services, names) : []);
    const { host, user } = request.services;
    const views = (await host.ownNode.ask('savedViews', { user })).filter(([name]) => !names.includes(name));
    const all = [
      ...tableEntries(names.sort())
        .filter(({ topic }) => !unreadable.has(topic))
        .map((each) => ({ ...each, table_type: 'TOPIC' })),
      ...views.map(([name]) => ({ name: tableEntries([name])[0]!.name, topic: null, table_type: 'VIEW' })),
      ...METADATA_TABLES.map((name) => ({ name: `chronik.${name}`, topic: null, table_type: 'METADATA' })),
    ];
    const wanted = filter.toLowerCase();
    const found = all.filter(({ name, topic }) => `${name} ${topic}`.toLowerCase().includes(wanted));
    return { total: found.length, tables: found.slice(0, limit) };
  });
  app.get('/_sql/describe/:table', { schema: describe }, async (request, reply) => {
    const { table } = request.params as { readonly table: string };
    const metadata = /^chronik\.(\w+)$/.exec(table);
    const name = metadata === null ? quoted(table.replace(/^"(.*)"$/, '$1')) : `chronik.${metadata[1]}`;
    const columns = await queries.rows({ query: `describe select * from ${name}` }, reply);
    return { table, columns: columns.map(([name, type]) => ({ name, data_type: type, nullable: true })) };
  });
}

async function unreadableTopics({ node }: WebServices, topics: readonly string[]): Promise<string[]> {
  if (node.facts.login === undefined) return [];
  const asked = topics.map((topic) => ['Topic', topic] as const);
  const { operations } = await node.ask('permissions', asked);
  return topics.filter((_, at) => !operations[at]!.includes('Read'));
}

function acceptedFormat(accept = ''): AnswerFormat {
  if (accept.includes('ndjson') || accept.includes('jsonlines')) return 'ndjson';
  if (accept.includes('text/csv')) return 'csv';
  return accept.includes('parquet') ? 'parquet' : 'json';
}
