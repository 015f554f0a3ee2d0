import type { FastifyRequest } from 'fastify';
import { assert } from '../../../base/index.ts';
import { actorOf } from '../../api/index.ts';
import { errors, RegistryError } from '../errors.ts';
import { checkSubject } from '../lookup.ts';
import { SchemaRegistry } from '../schema-registry.ts';
import { SchemaStore } from '../schema-store.ts';
import { aliased } from '../state/contexts.ts';
import type { SchemaState, SchemaVersion } from '../state/schema-state.ts';
import { canonicalSubject } from '../state/subject-names.ts';

export const VERSION_MAX = 2 ** 31 - 1;

export type Query = Readonly<Record<string, string | readonly string[] | undefined>>;

/** The registry for the user of a request. */
export function registryOf(request: FastifyRequest): SchemaRegistry {
  const { services } = request;
  const actor = { ...actorOf(request), via: 'registry', clientId: null, forwardedFor: null } as const;
  assert(services.schemas instanceof SchemaStore, 'the schemas of the web process come from its registry');
  return new SchemaRegistry(
    services.schemas,
    services.kafka,
    services.host.config.string('console.changes') === 'none',
    (changes) =>
      services.host.ownNode.ask('recordChanges', { actor, changes }).catch((error: unknown) => {
        services.logger.warn({ err: error, ...actor, changes }, 'cannot add a change of schemas to the audit');
      }),
  );
}

export function queryOf(request: FastifyRequest): Query {
  return request.query as Query;
}

/** Clients write true, True or 1. */
export function flag(query: Query, name: string): boolean {
  return /^(true|1)$/i.test(String(query[name] ?? ''));
}

export function parameter(request: FastifyRequest, name: string): string {
  return (request.params as Readonly<Record<string, string>>)[name] ?? '';
}

/** The subject of the address, in the context of the address. */
export function subjectOf(request: FastifyRequest): string {
  return canonicalSubject(parameter(request, 'subject'), parameter(request, 'context') || undefined);
}

/** The present state, and the subject whose schemas the address means. */
export async function readSubject(request: FastifyRequest): Promise<{ state: SchemaState; subject: string }> {
  const state = await registryOf(request).store.read();
  return { state, subject: aliased(state, subjectOf(request)) };
}

/** `subjectPrefix`, in the context of the address. */
export function prefixOf(request: FastifyRequest, fallback: string): string {
  const context = parameter(request, 'context');
  const prefix = String(queryOf(request)['subjectPrefix'] ?? (context === '' ? fallback : ''));
  return /^:(\.|\*:)/.test(prefix) ? prefix : canonicalSubject(prefix, context);
}

/** A parameter that may be given several times. */
export function listOf(query: Query, name: string): readonly string[] {
  return [query[name] ?? []].flat();
}

/** Part of a list, by `offset` and `limit`; everything without a limit. */
export function page<Item>(items: readonly Item[], query: Query): readonly Item[] {
  const offset = Math.max(0, Number(query['offset'] ?? 0) || 0);
  const limit = Number(query['limit'] ?? -1);
  return limit > 0 ? items.slice(offset, offset + limit) : items.slice(offset);
}

/** The number in the address; undefined for `latest`, which is also -1. */
export function versionNumberOf(request: FastifyRequest): number | undefined {
  const text = parameter(request, 'version');
  if (/^(latest|-1)$/i.test(text)) return undefined;
  const number = /^\+?\d+$/.test(text) ? Number(text) : 0;
  if (number < 1 || number > VERSION_MAX) throw errors.invalidVersion(text);
  return number;
}

/** The latest version is never a deleted one. */
export function findVersion(
  state: SchemaState,
  subject: string,
  number: number | undefined,
  withDeleted: boolean,
): SchemaVersion | undefined {
  if (number === undefined) return state.latest(subject);
  return state.versions(subject).find(({ version, isDeleted }) => version === number && (withDeleted || !isDeleted));
}

/** The version of the address, from the first of the subjects that has it. */
export function versionOf(
  request: FastifyRequest,
  state: SchemaState,
  subjects: readonly string[],
  withDeleted: boolean,
): SchemaVersion {
  const number = versionNumberOf(request);
  const found = subjects.map((subject) => findVersion(state, subject, number, withDeleted)).find(Boolean);
  if (found !== undefined) return found;
  checkSubject(state, subjects[0]!, withDeleted);
  throw errors.noVersion(number ?? -1);
}

/** The id in the address. */
export function idOf(request: FastifyRequest): number {
  const text = parameter(request, 'id');
  if (!/^\d{1,10}$/.test(text)) throw new RegistryError(404, `HTTP 404 Not Found: ${text} is no id`);
  return Number(text);
}
