import type { KafkaClient } from '../../client/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { SeedRegistry } from '../../seed/index.ts';
import type { DirectRegistry } from '../../web/registry/index.ts';

/**
 * The schema registry inside the node, loaded at its first use. The web process would take longer to start than the
 * node, may be switched off, and may need a login.
 */
export function localRegistry(client: KafkaClient, config: LiveConfig): SeedRegistry {
  let loading: Promise<DirectRegistry> | undefined;
  const loaded = (): Promise<DirectRegistry> => {
    loading ??= import('../../web/registry/index.ts').then(({ DirectRegistry }) => new DirectRegistry(client, config));
    return loading;
  };
  return {
    has: async (schema) => (await loaded()).has(schema.subject, schema),
    register: async (schema) => (await loaded()).register(schema.subject, schema),
    byId: async (id, topic) => (await loaded()).store.byId(id, topic),
    byGuid: async (guid) => (await loaded()).store.byGuid(guid),
    latest: async (subject) => (await loaded()).store.latest(subject),
  };
}
