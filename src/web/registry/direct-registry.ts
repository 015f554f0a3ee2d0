import type { KafkaClient } from '../../client/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { SchemaRequest } from './lookup.ts';
import { decideRegistration, register } from './registration.ts';
import { SchemaRegistry } from './schema-registry.ts';
import { SchemaStore } from './schema-store.ts';

type Schema = Pick<SchemaRequest, 'type' | 'schema' | 'references'>;

/** The registry without HTTP, for a node that applies a seed file. */
export class DirectRegistry {
  readonly store: SchemaStore;
  readonly #registry: SchemaRegistry;

  constructor(client: KafkaClient, config: LiveConfig) {
    this.store = new SchemaStore(client, config);
    this.#registry = new SchemaRegistry(this.store, client);
  }

  /** Whether a registration would change nothing. Rejects if it would be refused. */
  async has(subject: string, schema: Schema): Promise<boolean> {
    const { changes } = await decideRegistration(this.#registry, await this.store.read(), subject, requestOf(schema));
    return changes.length === 0;
  }

  register(subject: string, schema: Schema): Promise<unknown> {
    return register(this.#registry, subject, requestOf(schema));
  }
}

function requestOf({ type, schema, references }: Schema): SchemaRequest {
  return { type, schema, references, normalize: false, metadata: undefined, ruleSet: undefined };
}
