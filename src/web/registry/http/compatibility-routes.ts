import type { FastifyInstance, FastifyRequest } from 'fastify';
import { compareWith } from '../compatibility.ts';
import { errors, InvalidSchemaError } from '../errors.ts';
import { checkUsable, completeContract, targetOf, toCandidate } from '../lookup.ts';
import type { SchemaState, SchemaVersion } from '../state/schema-state.ts';
import { answers } from './answer-schemas.ts';
import { schemaOf } from './bodies.ts';
import { findVersion, flag, queryOf, readSubject, registryOf, versionNumberOf } from './requests.ts';
import { describe, schemaBody, text } from './route-schemas.ts';

/** Whether a schema could be registered. */
export function compatibilityRoutes(app: FastifyInstance): void {
  const query = {
    verbose: text('true: say why it is not compatible, or not valid.'),
    normalize: text('true or false.'),
  };
  app.post(
    '/compatibility/subjects/:subject/versions',
    describe('Test a schema against a subject, as its level asks for', answers.verdict, { query, body: schemaBody }),
    (request) => verdict(request, (state, subject) => state.versions(subject).filter((each) => !each.isDeleted)),
  );
  app.post(
    '/compatibility/subjects/:subject/versions/:version',
    describe('Test a schema against one version', answers.verdict, { query, body: schemaBody }),
    (request) =>
      verdict(request, (state, subject) => {
        const number = versionNumberOf(request);
        const found = findVersion(state, subject, number, false);
        if (found === undefined && number !== undefined) throw errors.noVersion(number);
        // The first schema of a subject is compatible with its latest version.
        return found === undefined ? [] : [found];
      }),
  );
}

async function verdict(
  request: FastifyRequest,
  choose: (state: SchemaState, subject: string) => readonly SchemaVersion[],
) {
  const { store } = registryOf(request);
  const { state, subject } = await readSubject(request);
  const versions = choose(state, subject);
  const target = targetOf(store, state, subject);
  const isVerbose = flag(queryOf(request), 'verbose');
  try {
    const candidate = await toCandidate(target, schemaOf(request), true);
    await checkUsable(target, candidate);
    // In the compatibility group that its registration would have.
    const { metadata } = completeContract(target, candidate);
    const { isCompatible, messages } = await compareWith(store, target.config, candidate.parsed, metadata, versions);
    return { is_compatible: isCompatible, messages: isVerbose ? messages : undefined };
  } catch (error) {
    if (!isVerbose || !(error instanceof InvalidSchemaError)) throw error;
    return { is_compatible: false, messages: [error.message] };
  }
}
