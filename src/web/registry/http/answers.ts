import type { SchemaRegistry } from '../schema-registry.ts';
import type { SchemaVersion } from '../state/schema-state.ts';
import { plainName } from '../state/subject-names.ts';

/** What all answers with a schema contain. The type of Avro is left out, as older clients expect it. */
function contentOf({ value }: SchemaVersion, schema: string) {
  const { schemaType, references = [], metadata, ruleSet } = value;
  return {
    ...(schemaType === undefined || schemaType === 'AVRO' ? {} : { schemaType }),
    ...(references.length === 0 ? {} : { references }),
    ...(metadata === undefined ? {} : { metadata }),
    ...(ruleSet === undefined ? {} : { ruleSet }),
    schema,
  };
}

/** A schema without its place, as /schemas/ids answers. */
export async function schemaAnswer(registry: SchemaRegistry, version: SchemaVersion, format: unknown) {
  return { guid: version.guid, ...contentOf(version, await textOf(registry, version, format)) };
}

/** A schema as a version of a subject. */
export async function versionAnswer(registry: SchemaRegistry, version: SchemaVersion, format: unknown) {
  const { subject, id, guid, isDeleted } = version;
  const text = await textOf(registry, version, format);
  return {
    subject,
    version: version.version,
    id,
    guid,
    ...contentOf(version, text),
    ...(isDeleted ? { deleted: true } : {}),
  };
}

/** The text of a schema, in another form if the client asks for one that there is. */
export async function textOf(registry: SchemaRegistry, version: SchemaVersion, format: unknown): Promise<string> {
  if (typeof format !== 'string' || format === '') return version.value.schema;
  const parsed = await registry.store.parse(version);
  return parsed.inFormat?.(format) ?? version.value.schema;
}

/** Topics that use a subject, by the strategy that is the default of serializers: TOPIC-key and TOPIC-value. */
export function topicOf(subject: string): string | undefined {
  return /^(.+)-(key|value)$/.exec(plainName(subject))?.[1];
}
