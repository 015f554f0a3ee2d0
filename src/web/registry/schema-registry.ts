import type { AuditChange } from '../../api/index.ts';
import { type KafkaClient, KafkaError, mayRead } from '../../client/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { auditChanges } from './audit-changes.ts';
import { RegistryError } from './errors.ts';
import type { Decision, SchemaStore } from './schema-store.ts';
import type { SchemaState } from './state/schema-state.ts';

/** Applies changes, or only computes them in a dry run. */
export interface Changes {
  change<Result>(decide: (state: SchemaState) => Promise<Decision<Result>>): Promise<Result>;
}

/** Adds entries to the audit. Does not reject. */
type RecordChanges = (changes: readonly AuditChange[]) => Promise<unknown>;

/** The schema registry for one user: it reads the shared store, and writes with the user's client. */
export class SchemaRegistry implements Changes {
  readonly store: SchemaStore;
  readonly #kafka: KafkaClient;
  readonly #isReadOnly: boolean;
  readonly #record: RecordChanges | undefined;

  constructor(store: SchemaStore, kafka: KafkaClient, isReadOnly = false, record?: RecordChanges) {
    this.store = store;
    this.#kafka = kafka;
    this.#isReadOnly = isReadOnly;
    this.#record = record;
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
    if (!this.#isReadOnly) return this.#write(decide);
    // Serializers register their schema at every start, which changes nothing if it exists.
    return this.store.read().then(async (state) => {
      const { changes, result } = await decide(state);
      if (changes.length === 0) return result;
      throw new RegistryError(40301, 'The schema registry of this server is read-only: console.changes is none');
    });
  }

  async #write<Result>(decide: (state: SchemaState) => Promise<Decision<Result>>): Promise<Result> {
    const { result, described } = await this.store.change(this.#kafka, async (state) => {
      const { changes, result } = await decide(state);
      return { changes, result: { result, described: auditChanges(state, changes) } };
    });
    if (described.length > 0) await this.#record?.(described);
    return result;
  }

  /** Computes changes without applying them. */
  get dryRun(): Changes {
    return { change: async (decide) => (await decide(await this.store.read())).result };
  }
}
