import type { FastifyInstance, FastifyRequest } from 'fastify';
import { errors } from '../errors.ts';
import { effectiveConfig, effectiveMode, LEVELS, MODES } from '../state/settings.ts';
import { contextOf } from '../state/subject-names.ts';
import { schemaOf } from './bodies.ts';
import {
  changeSettingsInConsole,
  type Deletion,
  deleteSubjectInConsole,
  deleteVersionInConsole,
  registerInConsole,
  type SettingsChange,
} from './console-changes.ts';
import { type ListQuery, listSubjects, rowOf } from './console-list.ts';
import { parameter, registryOf } from './requests.ts';
import { schemaBody } from './route-schemas.ts';

const listQuery = {
  filter: { type: 'string', default: '', description: 'words that the name must contain' },
  sort: { type: 'string', default: 'subject', description: 'a property of the subjects; -versions is descending' },
  offset: { type: 'integer', minimum: 0, default: 0 },
  limit: { type: 'integer', minimum: 1, maximum: 1000, default: 100 },
  type: { type: 'string', default: '', enum: ['', 'AVRO', 'JSON', 'PROTOBUF'] },
  deleted: { type: 'boolean', default: false, description: 'only deleted subjects, instead of the others' },
};
const dryRunQuery = { dryRun: { type: 'boolean', default: false, description: 'only says what would happen' } };
const deletionQuery = {
  ...dryRunQuery,
  permanent: { type: 'boolean', default: false, description: 'removes for good what was deleted before' },
};
const settings = {
  compatibility: { type: 'string', nullable: true, enum: [...LEVELS, null] },
  mode: { type: 'string', nullable: true, enum: [...MODES, null] },
};

/** What the page for schemas needs besides Confluent's interface. */
export function consoleRoutes(app: FastifyInstance): void {
  const base = '/_api/schemas';
  const schema = (summary: string, query: object, body?: object) => ({
    tags: ['console: schemas'],
    summary,
    querystring: { type: 'object', properties: query },
    ...(body === undefined ? {} : { body: { type: 'object', properties: body } }),
  });
  const isDryRun = (request: FastifyRequest): boolean => (request.query as { readonly dryRun: boolean }).dryRun;
  const change = { config: { access: 'change' } } as const;

  app.get(`${base}/subjects`, { schema: schema('List the subjects', listQuery) }, subjectsAnswer);

  app.get(`${base}/subjects/:subject`, { schema: schema('Read a subject with its versions', {}) }, subjectAnswer);

  app.post(
    `${base}/subjects/:subject/versions`,
    { ...change, schema: schema('Register a schema', dryRunQuery, schemaBody) },
    (request) =>
      registerInConsole(registryOf(request), parameter(request, 'subject'), schemaOf(request), isDryRun(request)),
  );
  app.delete(`${base}/subjects/:subject`, { ...change, schema: schema('Delete a subject', deletionQuery) }, (request) =>
    deleteSubjectInConsole(registryOf(request), parameter(request, 'subject'), request.query as Deletion),
  );
  app.delete(
    `${base}/subjects/:subject/versions/:version`,
    {
      ...change,
      schema: {
        ...schema('Delete a version', deletionQuery),
        params: {
          type: 'object',
          properties: { subject: { type: 'string' }, version: { type: 'string', pattern: '^[0-9]+$' } },
        },
      },
    },
    (request) => {
      const version = Number(parameter(request, 'version'));
      return deleteVersionInConsole(
        registryOf(request),
        parameter(request, 'subject'),
        version,
        request.query as Deletion,
      );
    },
  );
  for (const path of ['/settings', '/subjects/:subject/settings'])
    app.put(
      `${base}${path}`,
      { ...change, schema: schema('Set compatibility level and mode', dryRunQuery, settings) },
      (request) => {
        const subject = parameter(request, 'subject') || null;
        return changeSettingsInConsole(registryOf(request), subject, request.body as SettingsChange, isDryRun(request));
      },
    );
}

async function subjectsAnswer(request: FastifyRequest) {
  const state = await registryOf(request).store.read();
  const list = listSubjects(registryOf(request), state, request.query as ListQuery);
  const topics = new Set((await request.services.kafka.metadata(null)).topics.map(({ name }) => name));
  return {
    ...list,
    subjects: list.subjects.map((row) => ({ ...row, topic: topics.has(row.topic) ? row.topic : null })),
    compatibility: effectiveConfig(state, null, registryOf(request).store.defaultLevel).config.compatibilityLevel,
    mode: effectiveMode(state, null).mode,
  };
}

async function subjectAnswer(request: FastifyRequest) {
  const subject = parameter(request, 'subject');
  const state = await registryOf(request).store.read();
  const versions = state.versions(subject);
  if (versions.length === 0) throw errors.noSubject(subject);
  const row = rowOf(registryOf(request), state, subject);
  const { topics } = await request.services.kafka.metadata(row.topic === null ? [] : [row.topic]);
  return {
    ...row,
    topic: topics[0]?.errorCode === 0 ? row.topic : null,
    modeSource: effectiveMode(state, subject).source,
    ownCompatibility: state.config(subject)?.compatibilityLevel ?? null,
    ownMode: state.mode(subject) ?? null,
    versions: versions.toReversed().map(({ version, id, type, isDeleted, references, value }) => ({
      version,
      id,
      type,
      isDeleted,
      schema: value.schema,
      references,
      metadata: value.metadata ?? null,
      ruleSet: value.ruleSet ?? null,
      referencedBy: state
        .referrers(subject, version)
        .map((each) => ({ subject: each.subject, version: each.version, isDeleted: each.isDeleted })),
      alsoIn: [...new Set(state.withId(contextOf(subject), id).map((each) => each.subject))].filter(
        (each) => each !== subject,
      ),
    })),
  };
}

/** For the browser. */
export type SubjectsAnswer = Awaited<ReturnType<typeof subjectsAnswer>>;
export type SubjectAnswer = Awaited<ReturnType<typeof subjectAnswer>>;
