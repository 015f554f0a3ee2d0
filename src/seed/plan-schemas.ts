import type { SchemaSource } from '../decoding/index.ts';
import type { SeedSchema } from './seed.ts';
import { at, type Step } from './step.ts';

/** A schema registry, in this process or over HTTP. */
export interface SeedRegistry extends SchemaSource {
  /** Whether a version of the subject has this schema. */
  has(schema: SeedSchema): Promise<boolean>;
  register(schema: SeedSchema): Promise<unknown>;
}

export async function planSchemas(schemas: readonly SeedSchema[], registry: SeedRegistry): Promise<Step[]> {
  const steps: Step[] = [];
  for (const schema of schemas) {
    const { subject, place } = schema;
    const step = { kind: 'schema', name: subject, detail: schema.type.toLowerCase(), place } as const;
    // The registry cannot parse a schema before it has those that it refers to.
    const isWaiting = schema.references.some((each) => steps.some(({ name, run }) => run && name === each.subject));
    if (!isWaiting && (await at(place, () => registry.has(schema)))) steps.push({ ...step, action: 'none' });
    else steps.push({ ...step, action: 'create', run: () => registry.register(schema) });
  }
  return steps;
}
