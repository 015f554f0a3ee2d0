import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { HttpError } from '../../base/index.ts';
import { existingTopics, KafkaError } from '../../client/index.ts';
import { JsonText, toJson } from '../../decoding/index.ts';
import {
  completeDefinition,
  type Definition,
  durationMs,
  isAlert,
  type ListedQuery,
  type ResumePosition,
} from '../../saved-queries/index.ts';
import { actorOf, disconnectSignal, statusOf } from '../api/index.ts';
import { errorBody, SqlError } from '../sql/index.ts';
import { checkQuery } from './check.ts';
import { listQueries } from './listing.ts';
import { receiversOf } from './notifying/deliveries.ts';
import { previewAlert } from './preview.ts';
import { RUN_LIMITS, type Run, searchOf, sqlRows } from './results.ts';
import { openOutput } from './running/output.ts';
import { SCHEMAS } from './schemas.ts';
import { find } from './searches.ts';

const PATH = '/_api/queries/:name';
const MUTE_MS_MAX = 366 * 86_400_000;
const [READ, CHANGE] = [{ access: 'read' }, { access: 'change' }] as const;

interface Named<Body = unknown> {
  Params: { name: string };
  Querystring: { dryRun?: boolean; ifAbsent?: boolean };
  Body: Body;
}

type Saving = Named<Definition & { owner?: string; position?: ResumePosition }>;

export function queryRoutes(app: FastifyInstance): void {
  app.setErrorHandler((error, _, reply) => {
    // The server would take the name of the query for that of the refused topic.
    if (error instanceof KafkaError) throw new HttpError(statusOf(error), error.message);
    if (!(error instanceof SqlError)) throw error;
    void reply.code(error.statusCode).send(errorBody(error));
  });
  app.get('/_api/queries', { schema: SCHEMAS.list }, async ({ services }) => ({
    ...(await listQueries(services, null)),
    receivers: receiversOf(services.config).map(({ name, kind }) => ({ name, kind })),
  }));
  app.get<Named>(PATH, { schema: SCHEMAS.get }, existing);
  app.put<Saving>(PATH, { schema: SCHEMAS.save, config: CHANGE }, save);
  app.delete<Named>(PATH, { schema: SCHEMAS.remove, config: CHANGE }, async (request) => {
    const { host, user } = request.services;
    await host.ownNode.ask('deleteQuery', { name: request.params.name, user });
    await audit(request, 'delete');
    return {};
  });
  app.post<Named<{ for: string }>>(`${PATH}/mute`, { schema: SCHEMAS.mute, config: CHANGE }, async (request) => {
    const { host, user } = request.services;
    const forMs = durationMs(request.body.for);
    if (!(forMs <= MUTE_MS_MAX)) throw new HttpError(400, 'for must be a duration up to 366d, such as 30m or 2h');
    const { name, state } = await existing(request);
    if (state === null) throw new HttpError(400, `${name} has no schedule, so there is nothing to mute`);
    const untilMs = forMs === 0 ? null : Date.now() + forMs;
    await host.ownNode.ask('muteQuery', { name, user, untilMs });
    await audit(request, untilMs === null ? 'unmute' : 'mute');
    return { mutedUntilMs: untilMs };
  });
  app.post<Named<{ limit: number }>>(`${PATH}/run`, { schema: SCHEMAS.run, config: READ }, runOnce);
  app.post<{ Body: Definition }>(
    '/_api/alert-preview',
    { schema: SCHEMAS.preview, config: READ },
    ({ body }, reply) => {
      if (!isAlert(body)) throw new HttpError(400, 'a preview needs a condition: above, below or silent');
      return previewAlert(runFor(reply, '', completeDefinition('preview', body)));
    },
  );
}

async function save(request: FastifyRequest<Saving>, reply: FastifyReply) {
  const { services, params, query, body } = request;
  const [{ name }, { owner, position, ...given }, { host, user }] = [params, body, services];
  const definition = completeDefinition(name, given);
  const exists = (await host.ownNode.ask('savedQueries', { name })).length > 0;
  if (exists && query.ifAbsent) throw new HttpError(409, `there is a saved query ${name} already`);
  if (exists && position !== undefined) throw new HttpError(400, `position is for a new query: delete ${name} first`);
  const { reads, warnings } = await checkQuery(runFor(reply, name, definition));
  const known = reads.filter((topic) => position !== undefined && Object.hasOwn(position.offsets, topic));
  const topics = known.length === 0 ? [] : await existingTopics(services.kafka, known);
  const positions = Object.fromEntries(
    topics.map(({ name, topicId }) => [name, { topicId, offsets: position!.offsets[name!] }]),
  );
  const progress = position && { serial: 0, lastMs: position.lastMs, positions };
  const saving = { name, user, definition, reads, owner, progress };
  await host.ownNode.ask('saveQuery', { ...saving, validateOnly: true });
  if (query.dryRun !== true) {
    await openOutput(services.kafka, definition);
    await host.ownNode.ask('saveQuery', saving);
    await audit(request, exists ? 'alter' : 'create');
  }
  return { name, definition, warnings };
}

async function runOnce(request: FastifyRequest<Named<{ limit: number }>>, reply: FastifyReply) {
  const { name, definition } = await existing(request);
  const [{ limit }, toMs] = [request.body, Date.now()];
  const window = definition.window === undefined ? undefined : { fromMs: toMs - durationMs(definition.window), toMs };
  const run = { ...runFor(reply, name, definition), scope: { window } };
  const send = (answer: object) => reply.type('application/json; charset=utf-8').send(toJson(answer));
  if (definition.sql !== undefined) {
    const { rows, columns, isTruncated: truncated, warnings } = await sqlRows(run, { ...RUN_LIMITS, rowsMax: limit });
    return send({
      columns: columns.map((each) => each.name),
      rows: rows.map((row) => new JsonText(row)),
      truncated,
      warnings,
    });
  }
  const { hits, warnings = [] } = await find(run.services, searchOf(run), { size: limit + 1 }, run.signal);
  return send({
    rows: hits.hits.slice(0, limit).map((hit) => hit._source),
    truncated: hits.hits.length > limit,
    warnings,
  });
}

async function existing({ services, params: { name } }: FastifyRequest<Named>): Promise<ListedQuery> {
  const [query] = (await listQueries(services, name)).queries;
  if (query !== undefined) return query;
  throw new HttpError(404, `there is no saved query ${name}${services.user ? ' whose topics you may read' : ''}`);
}

function runFor(reply: FastifyReply, name: string, definition: Definition): Run {
  return { services: reply.request.services, name, definition, scope: {}, signal: disconnectSignal(reply) };
}

/** The text of a query stays out of the audit, whose readers may not be allowed to see it. */
async function audit(request: FastifyRequest<Named>, action: string): Promise<void> {
  const changes = [{ kind: 'broker', name: `query:${request.params.name}`, action, values: [] } as const];
  await request.services.host.ownNode.ask('recordChanges', {
    actor: { ...actorOf(request), via: 'http', clientId: null, forwardedFor: null },
    changes,
  });
}
