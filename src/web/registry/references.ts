import type { NamedText, StoredSchema } from '../../schemas/index.ts';
import { InvalidSchemaError } from './errors.ts';
import type { SchemaState, SchemaVersion } from './state/schema-state.ts';
import type { Reference } from './storage/records.ts';

/** Maximum number of direct and indirect references of a schema. */
const REFERENCES_MAX = 1_000;
/** Maximum total length of the referenced schemas; bounds the work of parsing. */
const CHARACTERS_MAX = 10_000_000;

/**
 * Returns all direct and indirect references, each once, in dependency order. The subjects must be qualified by their
 * contexts. Throws InvalidSchemaError if a reference is missing.
 */
export function resolveReferences(state: SchemaState, references: readonly Reference[]): readonly NamedText[] {
  const found: NamedText[] = [];
  const seen = new Set<string>();
  let characters = 0;
  const visit = (reference: Reference): void => {
    const { name, subject, version } = reference;
    const key = JSON.stringify([name, subject, version]);
    if (seen.has(key)) return;
    seen.add(key);
    const referenced = findReferenced(state, reference);
    characters += referenced.value.schema.length;
    if (seen.size > REFERENCES_MAX || characters > CHARACTERS_MAX)
      throw new InvalidSchemaError('it references too many other schemas');
    for (const next of referenced.references) visit(next);
    found.push({ name, schema: referenced.value.schema });
  };
  for (const reference of references) visit(reference);
  return found;
}

/** Also finds soft-deleted versions, since their referrers were registered before the deletion. */
export function findReferenced(state: SchemaState, { subject, version }: Reference): SchemaVersion {
  const versions = state.versions(subject);
  const found =
    version === -1 ? versions.findLast((each) => !each.isDeleted) : versions.find((each) => each.version === version);
  if (found !== undefined) return found;
  throw new InvalidSchemaError(`No schema reference found for subject "${subject}" and version ${version}`);
}

export function toStored(state: SchemaState, { id, type, value, references }: SchemaVersion): StoredSchema {
  return { id, type, schema: value.schema, references: resolveReferences(state, references) };
}
