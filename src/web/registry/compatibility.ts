import type { ParsedSchema, Policy, Problem } from '../../schemas/index.ts';
import { type Metadata, toMetadata } from './contract.ts';
import type { SchemaStore } from './schema-store.ts';
import type { SchemaVersion } from './state/schema-state.ts';
import type { EffectiveConfig } from './state/settings.ts';

export interface Verdict {
  readonly isCompatible: boolean;
  /** Reasons why the schema is incompatible. */
  readonly messages: readonly string[];
}

const COMPATIBLE: Verdict = { isCompatible: true, messages: [] };

/** An earlier version, and how to parse it. */
interface Earlier {
  readonly version: SchemaVersion;
  readonly parse: () => Promise<ParsedSchema>;
}

/** Compares a schema with versions of its subject (oldest first), as the configuration requires. */
export async function compareWith(
  store: SchemaStore,
  {
    compatibilityLevel: level,
    compatibilityPolicy,
    compatibilityGroup: group,
    validateFields = false,
  }: EffectiveConfig,
  parsed: ParsedSchema,
  metadata: Metadata | undefined,
  versions: readonly SchemaVersion[],
): Promise<Verdict> {
  const groupOf = (each: Metadata | undefined) => (group === undefined ? undefined : each?.properties?.[group]);
  // Versions in other compatibility groups may be incompatible by design.
  const earlier = versions
    .filter(({ value }) => group === undefined || groupOf(toMetadata(value.metadata)) === groupOf(metadata))
    .map((version) => ({ version, parse: () => store.parse(version) }));
  const messages = [
    ...(validateFields ? reservedProblems(parsed, metadata, toMetadata(versions.at(-1)?.value.metadata)) : []),
    ...(await checkCompatibility(parsed, earlier, level, compatibilityPolicy)).messages,
  ];
  if (messages.length === 0) return COMPATIBLE;
  return {
    isCompatible: false,
    messages: [...messages, `{validateFields: '${validateFields}', compatibility: '${level}'}`],
  };
}

/** Checks that no name was removed from the property `confluent:reserved`, and that no field has a reserved name. */
function reservedProblems(
  parsed: ParsedSchema,
  metadata: Metadata | undefined,
  before: Metadata | undefined,
): string[] {
  const namesIn = (each: Metadata | undefined): string[] =>
    (each?.properties?.['confluent:reserved'] ?? '')
      .split(',')
      .map((name) => name.trim())
      .filter(Boolean);
  const reserved = new Set(namesIn(metadata));
  const problem = (errorType: string, description: string): string => describe({ errorType, description, path: '' });
  return [
    ...namesIn(before)
      .filter((name) => !reserved.has(name))
      .map((name) =>
        problem('RESERVED_FIELD_REMOVED', `The name ${name} is no longer reserved in the metadata of the new schema`),
      ),
    ...[...reserved]
      .filter((name) => parsed.hasField(name))
      .map((name) =>
        problem('FIELD_CONFLICTS_WITH_RESERVED_FIELD', `The new schema has the field ${name}, whose name is reserved`),
      ),
  ];
}

/**
 * Compares a schema with earlier ones, the oldest first. BACKWARD: the new one reads data of the earlier ones. FORWARD:
 * they read data of the new one. FULL: both. Without _TRANSITIVE only the latest one counts.
 */
export async function checkCompatibility(
  schema: ParsedSchema,
  earlier: readonly Earlier[],
  level: string,
  policy?: Policy,
): Promise<Verdict> {
  if (level === 'NONE') return COMPATIBLE;
  const compared = level.endsWith('_TRANSITIVE') ? earlier.toReversed() : earlier.slice(-1);
  for (const { version, parse } of compared) {
    const messages = await problemsWith(schema, version, parse, level, policy);
    if (messages.length === 0) continue;
    const context = [`{oldSchemaVersion: ${version.version}}`, `{oldSchema: '${version.value.schema}'}`];
    return { isCompatible: false, messages: [...messages, ...context] };
  }
  return COMPATIBLE;
}

async function problemsWith(
  schema: ParsedSchema,
  { type, version }: SchemaVersion,
  parse: Earlier['parse'],
  level: string,
  policy: Policy | undefined,
): Promise<string[]> {
  if (type !== schema.type)
    return [
      describe({ errorType: 'TYPE_CHANGED', path: '/', description: `Version ${version} is of the type ${type}` }),
    ];
  const other = await parse().catch((error: Error) => error);
  if (other instanceof Error) {
    const description = `Version ${version} cannot be compared with (${other.message}); delete it, or register with force=true`;
    return [describe({ errorType: 'EARLIER_SCHEMA_INVALID', path: '/', description })];
  }
  const earlier = `version ${version}`;
  const messages: string[] = [];
  if (!level.startsWith('FORWARD'))
    messages.push(
      ...schema.problemsReading(other, policy).map((each) => describe(name(each, 'the new schema', earlier))),
    );
  if (!level.startsWith('BACKWARD'))
    messages.push(
      ...other.problemsReading(schema, policy).map((each) => describe(name(each, earlier, 'the new schema'))),
    );
  return messages;
}

/** Names the two schemas in a problem; the compatibility checks know them only as reader and writer. */
function name(problem: Problem, reader: string, writer: string): Problem {
  const description = problem.description
    .replaceAll('the reading schema', reader)
    .replaceAll('the writing schema', writer);
  return { ...problem, description };
}

function describe({ errorType, description, path }: Problem): string {
  return `{errorType:'${errorType}', description:'${description}', additionalInfo:'${path === '' ? '/' : path}'}`;
}
