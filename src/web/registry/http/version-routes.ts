import type { FastifyInstance, FastifyRequest } from 'fastify';
import { deleteVersion } from '../deletion.ts';
import { register } from '../registration.ts';
import { inAnyContext } from '../state/contexts.ts';
import type { SchemaState } from '../state/schema-state.ts';
import { answers } from './answer-schemas.ts';
import { formatOf, textOf, versionAnswer } from './answers.ts';
import { retaggedOf, schemaOf } from './bodies.ts';
import { flag, page, queryOf, readSubject, registryOf, versionNumberOf, versionOf } from './requests.ts';
import { deleted, describe, details, format, paging, permanent, schemaBody, text } from './route-schemas.ts';

const VERSION = '/subjects/:subject/versions/:version';
const TAGS_BODY = {
  newVersion: { description: 'The number that the new version must get.' },
  tagsToAdd: schemaBody['schemaTagsToAdd']!,
  tagsToRemove: schemaBody['schemaTagsToRemove']!,
  metadata: { description: 'Replaces that of the version.' },
  ruleSet: { description: 'Replaces that of the version.' },
  rulesToMerge: { description: 'Rules to add to those of the latest version.' },
  rulesToRemove: { description: 'Names of rules to take from them.' },
};

async function readVersion(request: FastifyRequest, withDeleted = flag(queryOf(request), 'deleted')) {
  const { state, subject } = await readSubject(request);
  // The only way to ask for the last version of a deleted subject.
  const isLastAsked = withDeleted && versionNumberOf(request) === undefined && state.latest(subject) === undefined;
  const last = isLastAsked ? state.versions(subject).at(-1) : undefined;
  return { state, subject, found: last ?? versionOf(request, state, inAnyContext(state, subject), withDeleted) };
}

/** Single versions of a subject. */
export function versionRoutes(app: FastifyInstance): void {
  app.post(
    '/subjects/:subject/versions',
    describe('Register a schema', answers.registered, {
      access: 'program',
      query: {
        normalize: text('true: store the schema in its normal form.'),
        force: text('true: do not check its compatibility.'),
        ...format,
      },
      body: schemaBody,
    }),
    async (request) => {
      const { subject } = await readSubject(request);
      const sent = schemaOf(request);
      const isFormAsked = formatOf(request) !== '';
      const answer = await versionAnswer(request, await register(registryOf(request), subject, sent));
      // A client that sent a descriptor would keep the text in its place, and could not read it.
      const isDescriptor = sent.type === 'PROTOBUF' && /^[\w+/=]+$/.test(sent.schema);
      return isDescriptor && !isFormAsked ? { ...answer, schema: undefined } : answer;
    },
  );

  app.post(
    `${VERSION}/tags`,
    describe('Register a version again with other tags or rules', answers.version, {
      access: 'program',
      body: TAGS_BODY,
    }),
    async (request) => {
      const { state, subject, found } = await readVersion(request, false);
      return versionAnswer(request, await register(registryOf(request), subject, retaggedOf(request, state, found)));
    },
  );

  app.get(
    VERSION,
    describe('Read a version', answers.version, { query: { ...deleted, ...details } }),
    async (request) => versionAnswer(request, (await readVersion(request)).found),
  );

  app.get(
    `${VERSION}/schema`,
    describe('Read only the text of a version', answers.text, { query: { ...deleted, ...format } }),
    async (request, reply) => reply.send(await textOf(request, (await readVersion(request)).found)),
  );

  app.get(
    `${VERSION}/referencedby`,
    describe('List the ids of schemas that reference a version', answers.numbers, { query: { ...deleted, ...paging } }),
    async (request) => {
      const query = queryOf(request);
      const { state, found } = await readVersion(request, true);
      const referrers = state
        .referrers(found.subject, found.version)
        .filter((each) => !each.isDeleted || flag(query, 'deleted'));
      return page(
        [...new Set(referrers.map(({ id }) => id))].sort((a, b) => a - b),
        query,
      );
    },
  );

  app.delete(
    VERSION,
    describe('Delete a version', answers.number, { access: 'program', query: permanent }),
    async (request) => {
      const { subject } = await readSubject(request);
      const choose = (state: SchemaState) => versionOf(request, state, [subject], true);
      return deleteVersion(registryOf(request), subject, choose, flag(queryOf(request), 'permanent'));
    },
  );
}
