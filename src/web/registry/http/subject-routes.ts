import type { FastifyInstance } from 'fastify';
import { toMetadata } from '../contract.ts';
import { deleteSubject } from '../deletion.ts';
import { errors } from '../errors.ts';
import { checkSubject, lookUp } from '../lookup.ts';
import { hasPrefix } from '../state/subject-names.ts';
import { answers } from './answer-schemas.ts';
import { versionAnswer } from './answers.ts';
import { schemaOf } from './bodies.ts';
import { flag, listOf, page, prefixOf, type Query, queryOf, readSubject, registryOf } from './requests.ts';
import { deleted, describe, format, paging, permanent, schemaBody, text } from './route-schemas.ts';

const LISTED = {
  ...deleted,
  deletedOnly: text('true: only what was deleted.'),
  deleted_only: text('The same, as the client for Python sends it.'),
  ...paging,
};

function isOnlyDeleted(query: Query): boolean {
  return flag(query, 'deletedOnly') || flag(query, 'deleted_only');
}

function isListed(query: Query, isDeleted: boolean): boolean {
  return isOnlyDeleted(query) ? isDeleted : !isDeleted || flag(query, 'deleted');
}

/** Subjects as a whole. */
export function subjectRoutes(app: FastifyInstance): void {
  const subjectPrefix = text('Only subjects of one context that begin with it; after :*: those of all contexts.');
  app.get(
    '/subjects',
    describe('List the subjects', answers.names, { query: { subjectPrefix, ...LISTED } }),
    async (request) => {
      const query = queryOf(request);
      const state = await registryOf(request).store.read();
      const prefix = prefixOf(request, ':*:');
      return page(
        state.subjects().filter((each) => hasPrefix(each, prefix) && isListed(query, state.latest(each) === undefined)),
        query,
      );
    },
  );

  app.post(
    '/subjects/:subject',
    describe('Find the version that has a schema', answers.version, {
      query: { normalize: text('true: order and spelling do not count.'), ...deleted, ...format },
      body: schemaBody,
    }),
    async (request) => {
      const { subject } = await readSubject(request);
      return versionAnswer(
        request,
        await lookUp(registryOf(request).store, subject, schemaOf(request), flag(queryOf(request), 'deleted')),
      );
    },
  );

  app.delete(
    '/subjects/:subject',
    describe('Delete a subject with all versions', answers.numbers, { access: 'program', query: permanent }),
    async (request) =>
      deleteSubject(registryOf(request), (await readSubject(request)).subject, flag(queryOf(request), 'permanent')),
  );

  const deletedAsNegative = text('true: all versions, the deleted ones with a minus.');
  app.get(
    '/subjects/:subject/versions',
    describe('List the versions of a subject', answers.numbers, { query: { ...LISTED, deletedAsNegative } }),
    async (request) => {
      const query = queryOf(request);
      const { state, subject } = await readSubject(request);
      checkSubject(state, subject, isOnlyDeleted(query) || flag(query, 'deleted'));
      const isSigned = flag(query, 'deletedAsNegative');
      const found = state.versions(subject).filter(({ isDeleted }) => isSigned || isListed(query, isDeleted));
      return page(
        found.map(({ version, isDeleted }) => (isSigned && isDeleted ? -version : version)),
        query,
      );
    },
  );

  app.get(
    '/subjects/:subject/metadata',
    {
      ...describe('Read the latest version with given metadata', answers.version, {
        query: {
          key: text('Name of a property; once for each.'),
          value: text('Its value.'),
          ...deleted,
          ...format,
        },
      }),
      // A parameter that is given several times is a list, which its schema would refuse.
      attachValidation: true,
    },
    async (request) => {
      const query = queryOf(request);
      const { state, subject } = await readSubject(request);
      checkSubject(state, subject, flag(query, 'deleted'));
      const [keys, values] = [listOf(query, 'key'), listOf(query, 'value')];
      const found = state.versions(subject).findLast(({ isDeleted, value }) => {
        const metadata = toMetadata(value.metadata);
        const hasAll =
          metadata !== undefined && keys.every((key, index) => metadata.properties?.[key] === (values[index] ?? null));
        return hasAll && (!isDeleted || flag(query, 'deleted'));
      });
      if (found === undefined) throw errors.noSchema();
      return versionAnswer(request, found);
    },
  );
}
