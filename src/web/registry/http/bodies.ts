import type { FastifyRequest } from 'fastify';
import type { SchemaType } from '../../../schemas/index.ts';
import { SCHEMA_TYPES, type Tagged } from '../../../schemas/index.ts';
import { mergeRuleSets, toMetadata, toRuleSet, withoutRules, withVersion } from '../contract.ts';
import { readMetadata, readRuleSet } from '../contract-checks.ts';
import { errors, InvalidSchemaError } from '../errors.ts';
import type { SchemaRequest } from '../lookup.ts';
import { textOf } from '../registration.ts';
import type { SchemaState, SchemaVersion } from '../state/schema-state.ts';
import type { Reference } from '../storage/records.ts';
import { findVersion, flag, queryOf, VERSION_MAX } from './requests.ts';

type Body = Readonly<Record<string, unknown>>;

export function bodyOf(request: FastifyRequest): Body {
  return (request.body ?? {}) as Body;
}

/** Reads a schema from the body of a request. */
export function schemaOf(request: FastifyRequest): SchemaRequest {
  const body = bodyOf(request);
  const schema = body['schema'] ?? '';
  if (typeof schema !== 'string')
    throw new InvalidSchemaError('the field schema must be a text: send JSON as a string');
  const type = String(body['schemaType'] || 'AVRO').toUpperCase();
  if (!SCHEMA_TYPES.includes(type as SchemaType))
    throw new InvalidSchemaError(`the type ${body['schemaType']} is unknown; there are ${SCHEMA_TYPES.join(', ')}`);
  const [added, removed] = [tagsOf(body, 'schemaTagsToAdd'), tagsOf(body, 'schemaTagsToRemove')];
  const arePropagated = body['propagateSchemaTags'] === true;
  const id = numberOf(body, 'id');
  return {
    type: type as SchemaType,
    schema: schema.trim() === '' ? '' : schema,
    references: referencesOf(body['references']),
    metadata: readMetadata(body['metadata'], 'metadata'),
    ruleSet: readRuleSet(body['ruleSet'], 'ruleSet'),
    id: id === -1 ? undefined : id,
    version: numberOf(body, 'version') ?? (added.length + removed.length > 0 ? -1 : undefined),
    normalize: flag(queryOf(request), 'normalize'),
    isForced: flag(queryOf(request), 'force'),
    tags: added.length + removed.length > 0 || arePropagated ? { added, removed, arePropagated } : undefined,
  };
}

/** Reads a change of tags and rules as the registration of a new version. */
export function retaggedOf(request: FastifyRequest, state: SchemaState, base: SchemaVersion): SchemaRequest {
  const body = bodyOf(request);
  const version = numberOf(body, 'newVersion');
  const merged = readRuleSet(body['rulesToMerge'], 'rulesToMerge');
  const removed = body['rulesToRemove'] ?? undefined;
  if (removed !== undefined && !Array.isArray(removed))
    throw errors.invalidRules('rulesToRemove must be a list of names');
  let ruleSet = readRuleSet(body['ruleSet'], 'ruleSet');
  if (merged !== undefined || removed !== undefined) {
    if (ruleSet !== undefined)
      throw errors.invalidRules('ruleSet should be omitted if specifying rulesToMerge or rulesToRemove');
    const before = findVersion(state, base.subject, version === undefined ? undefined : version - 1, false);
    ruleSet = withoutRules(mergeRuleSets(toRuleSet(before?.value.ruleSet), merged), removed ?? []);
  }
  return {
    ...textOf(base),
    metadata: withVersion(readMetadata(body['metadata'], 'metadata') ?? toMetadata(base.value.metadata), version ?? 0),
    ruleSet: ruleSet ?? toRuleSet(base.value.ruleSet),
    version,
    normalize: false,
    tags: { added: tagsOf(body, 'tagsToAdd'), removed: tagsOf(body, 'tagsToRemove'), arePropagated: false },
  };
}

function referencesOf(list: unknown): readonly Reference[] {
  if (list === undefined || list === null) return [];
  if (!Array.isArray(list)) throw new InvalidSchemaError('references must be a list');
  return list.map((reference) => {
    const { name, subject, version } = reference ?? {};
    if (typeof name !== 'string' || typeof subject !== 'string' || !/^-?\d+$/.test(String(version)))
      throw new InvalidSchemaError('a reference needs name, subject and version');
    return { name, subject, version: Number(version) };
  });
}

function tagsOf(body: Body, name: string): Tagged[] {
  const list = body[name] ?? [];
  const form = `${name} must be a list of { schemaEntity: { entityPath, entityType: sr_field or sr_record }, tags }`;
  if (!Array.isArray(list)) throw new InvalidSchemaError(form);
  return list.map((each) => {
    const { entityPath: path, entityType } = each?.schemaEntity ?? {};
    const type = String(entityType).toLowerCase();
    if (typeof path !== 'string' || !/^sr_(field|record)$/.test(type) || !Array.isArray(each.tags))
      throw new InvalidSchemaError(form);
    return { path, isField: type === 'sr_field', tags: each.tags.map(String) };
  });
}

/** A number from 1 on, or -1. Clients send 0 for none. */
function numberOf(body: Body, name: string): number | undefined {
  const text = String(body[name] ?? 0);
  if (!/^(\d+|-1)$/.test(text) || Number(text) > VERSION_MAX)
    throw new InvalidSchemaError(`${name} is ${text}; it must be a number from 1 to ${VERSION_MAX}`);
  return Number(text) || undefined;
}
