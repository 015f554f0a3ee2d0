import { type KafkaClient, KafkaError, mayRead } from '../../client/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { RegistryError } from './errors.ts';
import type { Decision, SchemaStore } from './schema-store.ts';
import type { SchemaState } from './state/schema-state.ts';

/** Applies changes, or only computes them in a dry run. */
export interface Changes {
  change<Result>(decide: (state: SchemaState) => Promise<Decision<Result>>): Promise<Result>;
}

/** The schema registry for one user: it reads the shared store, and writes with the user's client. */
export class SchemaRegistry implements Changes {
  readonly store: SchemaStore;
  readonly #kafka: KafkaClient;
  readonly #isReadOnly: boolean;

  constructor(store: SchemaStore, kafka: KafkaClient, isReadOnly = false) {
    this.store = store;
    this.#kafka = kafka;
    this.#isReadOnly = isReadOnly;
  }

  /** Throws KafkaError unless the user may read the topic of the schemas. */
  async authorize(topic: string): Promise<void> {
    const found = (await this.#kafka.metadata([topic], true)).topics[0]!;
    if (found.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || mayRead(found)) return;
    throw new KafkaError(
      found.errorCode || ErrorCode.TOPIC_AUTHORIZATION_FAILED,
      `this needs Read on the topic ${topic}`,
    );
  }

  change<Result>(decide: (state: SchemaState) => Promise<Decision<Result>>): Promise<Result> {
    if (!this.#isReadOnly) return this.store.change(this.#kafka, decide);
    // Serializers register their schema at every start, which changes nothing if it exists.
    return this.store.read().then(async (state) => {
      const { changes, result } = await decide(state);
      if (changes.length === 0) return result;
      throw new RegistryError(40301, 'The schema registry of this server is read-only: console.changes is none');
    });
  }

  /** Computes changes without applying them. */
  get dryRun(): Changes {
    return { change: async (decide) => (await decide(await this.store.read())).result };
  }
}
