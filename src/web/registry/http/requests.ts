import type { FastifyRequest } from 'fastify';
import { assert } from '../../../base/index.ts';
import type { SchemaType } from '../../api/index.ts';
import { SCHEMA_TYPES } from '../../schemas/index.ts';
import { errors, InvalidSchemaError, RegistryError } from '../errors.ts';
import type { SchemaRequest } from '../registration.ts';
import { SchemaRegistry } from '../schema-registry.ts';
import { SchemaStore } from '../schema-store.ts';
import type { SchemaState, SchemaVersion } from '../state/schema-state.ts';
import { canonicalSubject } from '../state/subject-names.ts';
import type { Reference } from '../storage/records.ts';

const VERSION_MAX = 2 ** 31 - 1;

export type Query = Readonly<Record<string, string | readonly string[] | undefined>>;

/** The registry for the user of a request. */
export function registryOf({ services }: FastifyRequest): SchemaRegistry {
  assert(services.schemas instanceof SchemaStore, 'the schemas of the web process come from its registry');
  return new SchemaRegistry(services.schemas, services.kafka);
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

/** Part of a list, by `offset` and `limit`; everything without a limit. */
export function page<Item>(items: readonly Item[], query: Query): readonly Item[] {
  const offset = Math.max(0, Number(query['offset'] ?? 0) || 0);
  const limit = Number(query['limit'] ?? -1);
  return limit >= 0 ? items.slice(offset, offset + limit) : items.slice(offset);
}

/** Finds a version by its number, `latest` or -1. */
export function versionOf(state: SchemaState, subject: string, text: string, withDeleted: boolean): SchemaVersion {
  const isLatest = text === 'latest' || text === '-1';
  const number = Number(text);
  if (!isLatest && !(Number.isInteger(number) && number >= 1 && number <= VERSION_MAX))
    throw errors.invalidVersion(text);
  const versions = state.versions(subject).filter((each) => withDeleted || !each.isDeleted);
  if (versions.length === 0) throw errors.noSubject(subject);
  const found = isLatest ? versions.at(-1) : versions.find((each) => each.version === number);
  if (found === undefined) throw errors.noVersion(number);
  return found;
}

/** Reads a schema from the body of a request. */
export function schemaOf(request: FastifyRequest): SchemaRequest {
  const body = (request.body ?? {}) as Readonly<Record<string, unknown>>;
  const { schema, schemaType = 'AVRO', metadata, ruleSet } = body;
  if (typeof schema !== 'string' || schema.trim() === '') throw new InvalidSchemaError('the field schema has no text');
  const type = String(schemaType ?? 'AVRO').toUpperCase();
  if (!SCHEMA_TYPES.includes(type as SchemaType))
    throw new InvalidSchemaError(`the type ${schemaType} is unknown; there are ${SCHEMA_TYPES.join(', ')}`);
  return {
    type: type as SchemaType,
    schema,
    references: referencesOf(body['references']),
    ...(metadata === undefined || metadata === null ? {} : { metadata }),
    ...(ruleSet === undefined || ruleSet === null ? {} : { ruleSet }),
    id: positive(body['id']),
    version: positive(body['version']),
    normalize: flag(queryOf(request), 'normalize'),
  };
}

function referencesOf(list: unknown): readonly Reference[] {
  if (list === undefined || list === null) return [];
  if (!Array.isArray(list)) throw new InvalidSchemaError('references must be a list');
  return list.map(({ name, subject, version }) => {
    if (typeof name !== 'string' || typeof subject !== 'string' || !Number.isInteger(version))
      throw new InvalidSchemaError('a reference needs name, subject and version');
    return { name, subject: canonicalSubject(subject), version };
  });
}

function positive(value: unknown): number | undefined {
  return Number.isInteger(value) && (value as number) > 0 ? (value as number) : undefined;
}

/** The id in the address. */
export function idOf(request: FastifyRequest): number {
  const text = parameter(request, 'id');
  if (!/^\d{1,10}$/.test(text)) throw new RegistryError(404, `HTTP 404 Not Found: ${text} is no id`);
  return Number(text);
}
