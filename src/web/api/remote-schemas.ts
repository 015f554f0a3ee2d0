import type { Channel } from '../../base/index.ts';
import type { SchemaSource, StoredSchema } from './services.ts';

/** How worker threads and SQL engines reach the schema registry. */
export interface SchemaMethods {
  /** By id or GUID. */
  readonly schema: (key: number | string) => Promise<StoredSchema | undefined>;
}

export function schemaMethods(schemas: SchemaSource): SchemaMethods {
  return { schema: async (key) => (typeof key === 'number' ? schemas.byId(key) : schemas.byGuid?.(key)) };
}

export function remoteSchemas(channel: Pick<Channel<SchemaMethods>, 'call'>): SchemaSource {
  return { byId: (id) => channel.call('schema', id), byGuid: (guid) => channel.call('schema', guid) };
}
