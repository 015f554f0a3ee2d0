import type { FastifyRequest } from 'fastify';
import { errors } from '../errors.ts';
import type { SchemaVersion } from '../state/schema-state.ts';
import { plainName } from '../state/subject-names.ts';
import { listOf, queryOf, registryOf } from './requests.ts';

/** A schema without its place. The type of Avro is left out, as older clients expect it. Fields that are undefined are not sent. */
export async function schemaAnswer(request: FastifyRequest, version: SchemaVersion) {
  const query = queryOf(request);
  const { guid, type, isDeleted, value } = version;
  const references = query['referenceFormat'] === 'qualified' ? version.references : (value.references ?? []);
  const tags = listOf(query, 'findTags');
  return {
    guid,
    schemaType: type === 'AVRO' ? undefined : type,
    references: references.length === 0 ? undefined : references,
    metadata: value.metadata,
    ruleSet: value.ruleSet,
    schema: await textOf(request, version),
    schemaTags: tags.length === 0 ? undefined : await tagsOf(request, version, tags),
    ts: value.ts,
    deleted: isDeleted,
  };
}

/** A schema as a version of a subject. */
export async function versionAnswer(request: FastifyRequest, found: SchemaVersion) {
  const { subject, version, id } = found;
  return { subject, version, id, ...(await schemaAnswer(request, found)) };
}

/** Clients ask for their format whatever the type of a schema is, so one that the type does not have gives the stored text. */
export function formatOf(request: FastifyRequest): string {
  const format = String(queryOf(request)['format'] ?? '')
    .trim()
    .toLowerCase();
  if (format === 'logical') throw errors.notSupported('format=logical');
  return format;
}

/** The text of a schema, in another form if the client asks for one that there is. */
export async function textOf(request: FastifyRequest, version: SchemaVersion): Promise<string> {
  const format = formatOf(request);
  if (format === '') return version.value.schema;
  const parsed = await registryOf(request).store.parse(version);
  return parsed.inFormat?.(format) ?? version.value.schema;
}

async function tagsOf(request: FastifyRequest, version: SchemaVersion, wanted: readonly string[]) {
  return (await registryOf(request).store.parse(version))
    .tags()
    .filter(({ tags }) => wanted.includes('*') || tags.some((tag) => wanted.includes(tag)))
    .map(({ path, isField, tags }) => ({
      schemaEntity: { entityPath: path, entityType: isField ? 'sr_field' : 'sr_record' },
      tags,
    }));
}

/** Topics that use a subject, by the strategy that is the default of serializers: TOPIC-key and TOPIC-value. */
export function topicOf(subject: string): string | undefined {
  return /^(.+)-(key|value)$/.exec(plainName(subject))?.[1];
}
