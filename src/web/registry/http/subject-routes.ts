import type { FastifyInstance, FastifyRequest } from 'fastify';
import { deleteSubject, deleteVersion } from '../deletion.ts';
import { errors } from '../errors.ts';
import { lookUp, register, testCompatibility } from '../registration.ts';
import type { SchemaState } from '../state/schema-state.ts';
import { canonicalSubject } from '../state/subject-names.ts';
import { textOf, versionAnswer } from './answers.ts';
import { flag, page, parameter, queryOf, registryOf, schemaOf, subjectOf, versionOf } from './requests.ts';
import { describe, paging, schemaBody, text } from './route-schemas.ts';

const DELETED = { deleted: text('true: also what was deleted, but not permanently.') };
const FORMAT = { format: text('Another form of the schema: resolved (Avro), serialized (Protobuf).') };

/** Subjects and their versions. */
export function subjectRoutes(app: FastifyInstance): void {
  /** A subject may have an alias for another one, whose schemas it then has. */
  const aliased = (state: SchemaState, subject: string): string => {
    const alias = state.config(subject)?.alias;
    return alias === undefined || alias === '' ? subject : canonicalSubject(alias);
  };
  const read = async (request: FastifyRequest) => {
    const state = await registryOf(request).store.read();
    return { state, subject: aliased(state, subjectOf(request)) };
  };

  const listed = {
    subjectPrefix: text('Only subjects that begin with it.'),
    deleted_only: text('true: only what was deleted.'),
    ...DELETED,
    ...paging,
  };
  app.get('/subjects', describe('List the subjects', { query: listed }), async (request) => {
    const query = queryOf(request);
    const state = await registryOf(request).store.read();
    const context = parameter(request, 'context');
    // `:*:` stands for all contexts, which are listed anyway.
    const prefix = canonicalSubject(String(query['subjectPrefix'] ?? '').replace(/^:\*:/, ''), context || undefined);
    const isListed = (subject: string): boolean => {
      if (!subject.startsWith(prefix)) return false;
      const isActive = state.versions(subject).some((each) => !each.isDeleted);
      return flag(query, 'deleted_only') ? !isActive : isActive || flag(query, 'deleted');
    };
    return page(state.subjects().filter(isListed), query);
  });

  app.post(
    '/subjects/:subject',
    describe('Find the version that has a schema', {
      access: 'read',
      query: { normalize: text('true: order and spelling do not count.'), ...DELETED, ...FORMAT },
      body: schemaBody,
    }),
    async (request) => {
      const query = queryOf(request);
      const { subject } = await read(request);
      const found = await lookUp(registryOf(request), subject, schemaOf(request), flag(query, 'deleted'));
      return versionAnswer(registryOf(request), found, query['format']);
    },
  );

  const permanent = { permanent: text('true: remove what was deleted before, for good.') };
  app.delete(
    '/subjects/:subject',
    describe('Delete a subject with all versions', { access: 'program', query: permanent }),
    (request) => deleteSubject(registryOf(request), subjectOf(request), flag(queryOf(request), 'permanent')),
  );

  app.get(
    '/subjects/:subject/versions',
    describe('List the versions of a subject', { query: { deleted_only: listed.deleted_only, ...DELETED, ...paging } }),
    async (request) => {
      const query = queryOf(request);
      const { state, subject } = await read(request);
      const found = state
        .versions(subject)
        .filter(({ isDeleted }) => (flag(query, 'deleted_only') ? isDeleted : !isDeleted || flag(query, 'deleted')));
      if (found.length === 0) throw errors.noSubject(subject);
      return page(
        found.map(({ version }) => version),
        query,
      );
    },
  );

  app.post(
    '/subjects/:subject/versions',
    describe('Register a schema', {
      access: 'program',
      query: { normalize: text('true: store the schema in its normal form.') },
      body: schemaBody,
    }),
    async (request) => {
      const { subject } = await read(request);
      const { id, version, guid } = await register(registryOf(request), subject, schemaOf(request));
      // Without the text: clients would keep it in place of the form that they have sent.
      return { id, version, guid };
    },
  );

  app.get(
    '/subjects/:subject/versions/:version',
    describe('Read a version', { query: { ...DELETED, ...FORMAT } }),
    async (request) => {
      const query = queryOf(request);
      const { state, subject } = await read(request);
      const found = versionOf(state, subject, parameter(request, 'version'), flag(query, 'deleted'));
      return versionAnswer(registryOf(request), found, query['format']);
    },
  );

  app.get(
    '/subjects/:subject/versions/:version/schema',
    describe('Read only the text of a version', { query: { ...DELETED, ...FORMAT } }),
    async (request, reply) => {
      const query = queryOf(request);
      const { state, subject } = await read(request);
      const found = versionOf(state, subject, parameter(request, 'version'), flag(query, 'deleted'));
      return reply.send(await textOf(registryOf(request), found, query['format']));
    },
  );

  app.get(
    '/subjects/:subject/versions/:version/referencedby',
    describe('List the ids of schemas that reference a version', { query: paging }),
    async (request) => {
      const { state, subject } = await read(request);
      const { version } = versionOf(state, subject, parameter(request, 'version'), true);
      const referrers = state.referrers(subject, version).filter((each) => !each.isDeleted);
      return page([...new Set(referrers.map(({ id }) => id))], queryOf(request));
    },
  );

  app.delete(
    '/subjects/:subject/versions/:version',
    describe('Delete a version', { access: 'program', query: permanent }),
    (request) => {
      const subject = subjectOf(request);
      const isPermanent = flag(queryOf(request), 'permanent');
      const choose = (state: SchemaState) => versionOf(state, subject, parameter(request, 'version'), true);
      return deleteVersion(registryOf(request), subject, choose, isPermanent);
    },
  );

  app.get(
    '/subjects/:subject/metadata',
    describe('Read the latest version with given metadata', {
      query: { key: text('Name of a property; once for each.'), value: text('Its value.'), ...DELETED, ...FORMAT },
    }),
    async (request) => {
      const query = queryOf(request);
      const { state, subject } = await read(request);
      const keys = [query['key'] ?? []].flat();
      const values = [query['value'] ?? []].flat();
      const found = state.versions(subject).findLast(({ isDeleted, value }) => {
        const { properties = {} } = (value.metadata ?? {}) as { readonly properties?: Record<string, string> };
        return (!isDeleted || flag(query, 'deleted')) && keys.every((key, index) => properties[key] === values[index]);
      });
      if (found === undefined) throw errors.noSchema();
      return versionAnswer(registryOf(request), found, query['format']);
    },
  );

  const compatibility = { verbose: text('true: say why it is not compatible.'), normalize: text('true or false.') };
  const answer = ({ isCompatible, messages }: Awaited<ReturnType<typeof testCompatibility>>, isVerbose: boolean) => ({
    is_compatible: isCompatible,
    ...(isVerbose ? { messages } : {}),
  });
  app.post(
    '/compatibility/subjects/:subject/versions',
    describe('Test a schema against a subject, as its level asks for', {
      access: 'read',
      query: compatibility,
      body: schemaBody,
    }),
    async (request) => {
      const { state, subject } = await read(request);
      const versions = state.versions(subject).filter((each) => !each.isDeleted);
      return answer(
        await testCompatibility(registryOf(request), subject, schemaOf(request), versions),
        flag(queryOf(request), 'verbose'),
      );
    },
  );
  app.post(
    '/compatibility/subjects/:subject/versions/:version',
    describe('Test a schema against one version', { access: 'read', query: compatibility, body: schemaBody }),
    async (request) => {
      const { state, subject } = await read(request);
      const version = versionOf(state, subject, parameter(request, 'version'), false);
      return answer(
        await testCompatibility(registryOf(request), subject, schemaOf(request), [version]),
        flag(queryOf(request), 'verbose'),
      );
    },
  );
}
