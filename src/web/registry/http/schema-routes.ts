import type { FastifyInstance, FastifyRequest } from 'fastify';
import { SCHEMA_TYPES } from '../../schemas/index.ts';
import { errors } from '../errors.ts';
import type { SchemaState, SchemaVersion } from '../state/schema-state.ts';
import { canonicalSubject, contextOf, DEFAULT_CONTEXT } from '../state/subject-names.ts';
import { schemaAnswer, textOf, versionAnswer } from './answers.ts';
import { flag, idOf, page, parameter, queryOf, registryOf } from './requests.ts';
import { describe, paging, text } from './route-schemas.ts';

const FORMAT = { format: text('Another form of the schema: resolved (Avro), serialized (Protobuf).') };
const PLACE = {
  subject: text('A subject with the schema; its context counts.'),
  deleted: text('true: also deleted ones.'),
};

/** Schemas by their id. */
export function schemaRoutes(app: FastifyInstance): void {
  const contextIn = (request: FastifyRequest): string =>
    contextOf(canonicalSubject(String(queryOf(request)['subject'] ?? ''), parameter(request, 'context') || undefined));

  /** All versions with the id of the address. Ids are never given again, so a known one needs no look into the topic. */
  const withId = async (request: FastifyRequest, isFresh = false): Promise<readonly SchemaVersion[]> => {
    const id = idOf(request);
    const context = contextIn(request);
    const find = (state: SchemaState): readonly SchemaVersion[] => {
      const found = state.withId(context, id);
      return found.length === 0 && context !== DEFAULT_CONTEXT ? state.withId(DEFAULT_CONTEXT, id) : found;
    };
    const known = isFresh ? [] : find(await registryOf(request).store.recent());
    const found = known.length > 0 ? known : find(await registryOf(request).store.read());
    if (found.length === 0) throw errors.noSchema(`Schema ${id}`);
    return found;
  };

  /** The versions with the id that the query asks for. */
  const listed = async (request: FastifyRequest): Promise<readonly SchemaVersion[]> => {
    const query = queryOf(request);
    const all = await withId(request, true);
    const { subject } = query;
    return all.filter(
      (each) =>
        (!each.isDeleted || flag(query, 'deleted')) &&
        (subject === undefined || subject === '' || each.subject === canonicalSubject(String(subject))),
    );
  };

  app.get('/schemas/types', describe('List the types of schemas'), async () => SCHEMA_TYPES);

  app.get(
    '/schemas/ids/:id',
    describe('Read a schema', {
      query: { subject: PLACE.subject, fetchMaxId: text('true: also the highest id.'), ...FORMAT },
    }),
    async (request) => {
      const query = queryOf(request);
      const [found] = await withId(request);
      const answer = await schemaAnswer(registryOf(request), found!, query['format']);
      const maxId = (await registryOf(request).store.recent()).highestId(contextOf(found!.subject));
      return flag(query, 'fetchMaxId') ? { ...answer, maxId } : answer;
    },
  );

  app.get(
    '/schemas/ids/:id/schema',
    describe('Read only the text of a schema', { query: { subject: PLACE.subject, ...FORMAT } }),
    async (request, reply) => {
      const [found] = await withId(request);
      return reply.send(await textOf(registryOf(request), found!, queryOf(request)['format']));
    },
  );

  app.get(
    '/schemas/ids/:id/subjects',
    describe('List the subjects that have a schema', { query: { ...PLACE, ...paging } }),
    async (request) => page([...new Set((await listed(request)).map(({ subject }) => subject))], queryOf(request)),
  );

  app.get(
    '/schemas/ids/:id/versions',
    describe('List the versions that have a schema', { query: { ...PLACE, ...paging } }),
    async (request) => {
      const found = await listed(request);
      return page(
        found.map(({ subject, version }) => ({ subject, version })),
        queryOf(request),
      );
    },
  );

  app.get('/schemas/guids/:guid', describe('Read a schema by its GUID', { query: FORMAT }), async (request) => {
    const guid = parameter(request, 'guid');
    const [found] = (await registryOf(request).store.read()).withGuid(guid);
    if (found === undefined) throw errors.noSchema(`Schema ${guid}`);
    return schemaAnswer(registryOf(request), found, queryOf(request)['format']);
  });

  app.get(
    '/schemas',
    describe('List schemas with their subjects', {
      query: {
        subjectPrefix: text('Only subjects that begin with it.'),
        latestOnly: text('true: only the latest version of each subject.'),
        deleted: PLACE.deleted,
        ...paging,
      },
    }),
    async (request) => {
      const query = queryOf(request);
      const state = await registryOf(request).store.read();
      const prefix = canonicalSubject(String(query['subjectPrefix'] ?? ''), parameter(request, 'context') || undefined);
      const found = state.subjects().flatMap((subject) => {
        if (!subject.startsWith(prefix)) return [];
        const versions = state.versions(subject).filter((each) => !each.isDeleted || flag(query, 'deleted'));
        return flag(query, 'latestOnly') ? versions.slice(-1) : versions;
      });
      return Promise.all(page(found, query).map((each) => versionAnswer(registryOf(request), each, undefined)));
    },
  );
}
