import type { ParsedSchema, Policy, Problem } from '../schemas/index.ts';
import type { SchemaVersion } from './state/schema-state.ts';

export interface Verdict {
  readonly isCompatible: boolean;
  /** For people and programs that want to know why not. */
  readonly messages: readonly string[];
}

export const COMPATIBLE: Verdict = { isCompatible: true, messages: [] };

/** An earlier version, and how to parse it. */
export interface Earlier {
  readonly version: SchemaVersion;
  readonly parse: () => Promise<ParsedSchema>;
}

/**
 * Compares a schema with earlier ones, the oldest first. BACKWARD: the new one reads data of the earlier ones. FORWARD: they read data
 * of the new one. FULL: both. Without _TRANSITIVE only the latest one counts.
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
    const context = [
      `{oldSchemaVersion: ${version.version}}`,
      `{oldSchema: '${version.value.schema}'}`,
      `{compatibility: '${level}'}`,
    ];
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
  const other = await parse();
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

/** Engines only know which schema reads and which one writes. */
function name(problem: Problem, reader: string, writer: string): Problem {
  const description = problem.description
    .replaceAll('the reading schema', reader)
    .replaceAll('the writing schema', writer);
  return { ...problem, description };
}

function describe({ errorType, description, path }: Problem): string {
  return `{errorType:'${errorType}', description:'${description}', additionalInfo:'${path === '' ? '/' : path}'}`;
}
