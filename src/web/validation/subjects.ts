import type { RecordSide, SchemaRule } from '../../api/index.ts';
import { type SchemaChecks, type SchemaMark, schemaChecks } from '../../decoding/index.ts';
import type { StoredSchema } from '../../schemas/index.ts';
import { type SchemaState, type SchemaStore, versionsIn, versionsWith } from '../registry/index.ts';

export interface Place {
  readonly topic: string;
  readonly side: RecordSide;
  readonly rule: SchemaRule;
}

/** Why a mark is refused, or its schema and the number of bytes after the id on which the verdict depends. */
export type Membership = { readonly fault: string } | { readonly schema: StoredSchema; readonly indexBytes: number };

const checksBySchema = new WeakMap<StoredSchema, Promise<SchemaChecks>>();

/** Rejects for a schema that cannot be parsed, which an import can store. */
export function checksOf(schema: StoredSchema): Promise<SchemaChecks> {
  const checks = checksBySchema.get(schema) ?? schemaChecks(schema);
  checksBySchema.set(schema, checks);
  return checks;
}

/**
 * Whether the schema that a mark names is a version of the subject for that place. Soft-deleted versions count, as in
 * Redpanda: running producers have cached their ids, and consumers can still read them.
 */
export async function membership(
  store: SchemaStore,
  state: SchemaState,
  { topic, side, rule }: Place,
  mark: SchemaMark,
): Promise<Membership> {
  const key = mark.schema;
  const candidates = versionsWith(state, key);
  if (candidates.length === 0) return { fault: `names schema ${key}, which the registry does not have` };
  let subjects = [`${topic}-${side}`];
  if (rule.strategy !== 'topic') {
    subjects = [];
    let reason = 'has no record name or title for the subject name strategy';
    // Each context gives out ids anew, so an id can stand for several schemas.
    for (const version of new Map(candidates.map((each) => [each.guid, each])).values()) {
      try {
        const named = (await checksOf(store.stored(version))).recordNames(mark);
        for (const name of named.names) {
          const subject = rule.strategy === 'record' ? name : `${topic}-${name}`;
          if (versionsIn(state, subject, key).some(({ guid }) => guid === version.guid))
            return { schema: store.stored(version), indexBytes: named.indexBytes };
          subjects.push(subject);
        }
      } catch (error) {
        reason = `it does not fit: ${(error as Error).message}`;
      }
    }
    if (subjects.length === 0) return { fault: `names schema ${key}, which ${reason}` };
  }
  const [version] = rule.strategy === 'topic' ? versionsIn(state, `${topic}-${side}`, key) : [];
  if (version !== undefined) return { schema: store.stored(version), indexBytes: 0 };
  // The subjects that do have it are not named: the producer may have no right to read them.
  return { fault: `names schema ${key}, which is not registered under the subject ${subjects[0]}` };
}
