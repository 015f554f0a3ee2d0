import type { FastifyInstance, FastifyRequest } from 'fastify';
import { SCHEMA_TYPES } from '../../../schemas/index.ts';
import { PHASES, toRuleSet } from '../contract.ts';
import { errors } from '../errors.ts';
import { aliased, findById } from '../state/contexts.ts';
import type { SchemaState, SchemaVersion } from '../state/schema-state.ts';
import { canonicalSubject, contextOf, hasPrefix } from '../state/subject-names.ts';
import { answers } from './answer-schemas.ts';
import { schemaAnswer, textOf, versionAnswer } from './answers.ts';
import { flag, idOf, page, parameter, prefixOf, queryOf, registryOf } from './requests.ts';
import { deleted, describe, details, format, paging, text } from './route-schemas.ts';

const subject = text('A subject with the schema, or a context such as :.sales:. Each context has its own ids.');
/** Filters by the resources that Confluent's cloud associates with subjects. */
const ASSOCIATION_FILTERS = ['resourceType', 'associationType', 'lifecycle'];

/** Schemas by their id. */
export function schemaRoutes(app: FastifyInstance): void {
  app.get('/schemas/types', describe('List the types of schemas', answers.types), async () => SCHEMA_TYPES);

  app.get(
    '/schemas/ids/:id',
    describe('Read a schema', answers.schema, {
      query: { subject, fetchMaxId: text('true: also the highest id.'), ...details },
    }),
    async (request) => {
      const { state, found } = await withId(request);
      const maxId = flag(queryOf(request), 'fetchMaxId') ? state.highestId(contextOf(found.subject)) : undefined;
      return { subject: found.subject, version: found.version, ...(await schemaAnswer(request, found)), maxId };
    },
  );

  app.get(
    '/schemas/ids/:id/schema',
    describe('Read only the text of a schema', answers.text, { query: { subject, ...format } }),
    async (request, reply) => reply.send(await textOf(request, (await withId(request)).found)),
  );

  const listed = { query: { subject, ...deleted, ...paging } };
  app.get(
    '/schemas/ids/:id/subjects',
    describe('List the subjects that have a schema', answers.names, listed),
    async (request) => page([...new Set((await placesOf(request)).map((each) => each.subject))], queryOf(request)),
  );
  app.get(
    '/schemas/ids/:id/versions',
    describe('List the versions that have a schema', answers.places, listed),
    async (request) => page(await placesOf(request), queryOf(request)),
  );

  app.get(
    '/schemas/guids/:guid',
    describe('Read a schema by its GUID', answers.schema, { query: format }),
    async (request) => {
      const guid = parameter(request, 'guid');
      const found = (await registryOf(request).store.read()).byGuid(guid);
      if (found === undefined) throw errors.noSchema(`Schema ${guid}`);
      return schemaAnswer(request, found);
    },
  );

  app.get(
    '/schemas/guids/:guid/ids',
    describe('List the ids that a schema has in each context', answers.ids),
    async (request) => {
      const state = await registryOf(request).store.read();
      const versions = state.withGuid(state.byGuid(parameter(request, 'guid'))?.guid ?? '');
      const ids = new Map(versions.map((each) => [contextOf(each.subject), each.id]));
      return [...ids.keys()].sort().map((context) => ({ context, id: ids.get(context) }));
    },
  );

  app.get(
    '/schemas',
    describe('List schemas with their subjects', answers.versions, {
      query: {
        subjectPrefix: text('Only subjects of one context that begin with it; after :*: those of all contexts.'),
        latestOnly: text('true: only the latest version of each subject.'),
        aliases: text('true: also subjects with an alias that has the prefix, and the aliases of each.'),
        ruleType: text('Only schemas with a rule of this type.'),
        ...deleted,
        ...paging,
      },
    }),
    listSchemas,
  );
}

/** The schema with the id of the address. */
async function withId(request: FastifyRequest, isFresh = false): Promise<{ state: SchemaState; found: SchemaVersion }> {
  const id = idOf(request);
  const { store } = registryOf(request);
  const named = canonicalSubject(String(queryOf(request)['subject'] ?? ''), parameter(request, 'context'));
  const find = (state: SchemaState) => findById(state, id, aliased(state, named));
  const recent = isFresh ? undefined : await store.recent();
  const known = recent && find(recent);
  // A known id needs no look into the topic, unless the subject may just have got it in another context.
  if (known !== undefined && (known.subject === named || named === '')) return { state: recent!, found: known };
  const state = await store.read().catch((error) => (known === undefined ? Promise.reject(error) : recent!));
  const found = find(state);
  if (found === undefined) throw errors.noSchema(`Schema ${id}`);
  return { state, found };
}

async function placesOf(request: FastifyRequest) {
  const { state, found } = await withId(request, true);
  return state
    .withId(contextOf(found.subject), found.id)
    .filter(({ isDeleted }) => !isDeleted || flag(queryOf(request), 'deleted'))
    .map(({ subject, version }) => ({ subject, version }));
}

async function listSchemas(request: FastifyRequest) {
  const query = queryOf(request);
  const filter = ASSOCIATION_FILTERS.find((name) => query[name] !== undefined);
  if (filter !== undefined) throw errors.notSupported(`The parameter ${filter}`);
  const state = await registryOf(request).store.read();
  const prefix = prefixOf(request, '');
  const names = flag(query, 'aliases') ? state.configured().filter((each) => hasPrefix(each, prefix)) : [];
  const aliases = Map.groupBy(names.filter((each) => aliased(state, each) !== each).sort(), (each) =>
    aliased(state, each),
  );
  const hasRule = ({ value }: SchemaVersion): boolean =>
    PHASES.some((phase) => toRuleSet(value.ruleSet)?.[phase]?.some(({ type }) => type === query['ruleType']));
  const found = state.subjects().flatMap((name) => {
    if (!hasPrefix(name, prefix) && !aliases.has(name)) return [];
    const versions = state.versions(name).filter((each) => !each.isDeleted || flag(query, 'deleted'));
    return flag(query, 'latestOnly') ? versions.slice(-1) : versions;
  });
  const listed = page(query['ruleType'] ? found.filter(hasRule) : found, query);
  return Promise.all(
    listed.map(async (each) => ({ ...(await versionAnswer(request, each)), aliases: aliases.get(each.subject) })),
  );
}
