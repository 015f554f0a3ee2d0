import { type FormerNames, formerNames, schemaFingerprint } from '../../../decoding/index.ts';
import type { SchemaSource, StoredSchema } from '../../../schemas/index.ts';

/** The newest versions of a topic's subjects. */
export interface TopicSchemas {
  readonly key: StoredSchema | undefined;
  readonly value: StoredSchema | undefined;
  readonly formerNames: FormerNames;
}

export const NO_SCHEMAS: TopicSchemas = { key: undefined, value: undefined, formerNames: new Map() };

/** Returns `known` while it is up to date. */
export async function topicSchemas(source: SchemaSource, topic: string, known?: TopicSchemas): Promise<TopicSchemas> {
  const newest = async (side: string) => (await source.newest?.(`${topic}-${side}`, 1))?.[0];
  const [key, value] = await Promise.all([newest('key'), newest('value')]);
  const isSame = (a?: StoredSchema, b?: StoredSchema): boolean => schemaFingerprint(a) === schemaFingerprint(b);
  if (known !== undefined && isSame(known.key, key) && isSame(known.value, value)) return known;
  return { key, value, formerNames: await formerNames(source, topic) };
}
