import type { Channel } from '../../base/index.ts';
import type { SchemaSource, StoredSchema } from './services.ts';

/** How worker threads and SQL engines reach the schema registry. */
export interface SchemaMethods {
  readonly schema: (asked: SchemaAsked) => Promise<StoredSchema | undefined>;
}

interface SchemaAsked {
  /** An id or a GUID. */
  readonly key: number | string;
  readonly topic?: string | undefined;
}

export function schemaMethods(schemas: SchemaSource): SchemaMethods {
  return {
    schema: async ({ key, topic }) => (typeof key === 'number' ? schemas.byId(key, topic) : schemas.byGuid?.(key)),
  };
}

export function remoteSchemas(channel: Pick<Channel<SchemaMethods>, 'call'>): SchemaSource {
  return {
    byId: (key, topic) => channel.call('schema', { key, topic }),
    byGuid: (key) => channel.call('schema', { key }),
  };
}
