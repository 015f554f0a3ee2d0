// Commits the rows of a run together with its progress: see docs/internals/saved-queries.md.
import { randomUUID } from 'node:crypto';
import { KeyedQueue } from '../../base/index.ts';
import { createTopics, type KafkaClient, Transaction, type TransactionHandle } from '../../client/index.ts';
import { ALERTS_TOPIC, type Commit } from '../../saved-queries/index.ts';
import type { Entry, QueryStore } from './query-store.ts';

/** A run whose transaction is not committed within this time is aborted, and runs again. */
const TRANSACTION_MS = 60_000;

/** A run whose rows are written. The outcome of its transaction decides whether it counts. */
interface Prepared {
  readonly transaction: TransactionHandle;
  readonly commit: Omit<Commit, 'output'>;
}

export class RunCommits {
  readonly #store: QueryStore;
  readonly #client: KafkaClient;
  readonly #queue = new KeyedQueue();
  /** By query: a transactional id of this process whose last commit has ended without doubt. */
  readonly #writers = new Map<string, string>();

  /** `client` has the node's rights. */
  constructor(store: QueryStore, client: KafkaClient) {
    this.#store = store;
    this.#client = client;
  }

  close(): void {
    this.#client.close();
  }

  /** Completes the commit that a crash or a failure has interrupted, if there is one. */
  settle(name: string): Promise<unknown> {
    return this.#queue.run(name, async () => {
      const prepared = this.#store.values.get(name, 'prepared') as Prepared | undefined;
      if (prepared !== undefined) await this.#complete(prepared);
    });
  }

  /** Resolves with false if the run has no effect. After a rejection, `settle` finds out whether it has one. */
  commit({ output, ...commit }: Commit): Promise<boolean> {
    return this.#queue.run(commit.name, async () => {
      const { name, savedMs, progress } = commit;
      const query = this.#store.get(name);
      if (query?.savedMs !== savedMs || query.progress.serial !== progress.serial - 1) return false;
      const { values } = this.#store;
      const basis: Entry[] = [...this.#store.basis(name, 'saved', 'progress'), ['prepared', null]];
      if (output === undefined) return values.swap(name, basis, this.#store.entriesOf(commit));
      const writer = await this.#takeWriter(name, basis);
      if (writer === undefined) return false;
      const transaction = await this.#write(writer, output);
      const prepared: Prepared = { transaction: transaction.handle, commit };
      if (!(await values.swap(name, [...basis, ['writer', writer]], [['prepared', prepared]]))) {
        await transaction.abort();
        return false;
      }
      const isDone = await this.#complete(prepared);
      if (isDone) this.#writers.set(name, writer);
      return isDone;
    });
  }

  /** Undefined if the basis is outdated. */
  async #takeWriter(name: string, basis: readonly Entry[]): Promise<string | undefined> {
    const { values } = this.#store;
    const former = (values.get(name, 'writer') ?? null) as string | null;
    const isOwn = this.#writers.get(name) === former;
    this.#writers.delete(name);
    if (isOwn) return former!;
    const writer = `chronik-query-${name}-${randomUUID()}`;
    if (!(await values.swap(name, [...basis, ['writer', former]], [['writer', writer]]))) return undefined;
    // The former writer can prepare nothing more. This aborts what it has left open, which holds up consumers.
    if (former !== null) await Transaction.begin(this.#client, former, TRANSACTION_MS);
    return writer;
  }

  async #write(writer: string, { topic, batches }: NonNullable<Commit['output']>): Promise<Transaction> {
    if (topic === ALERTS_TOPIC && (await this.#client.metadata([topic])).topics[0]!.partitions.length === 0)
      await createTopics(this.#client, [{ name: topic, partitions: 1, replicationFactor: -1, settings: [] }]);
    const transaction = await Transaction.begin(this.#client, writer, TRANSACTION_MS);
    try {
      for (const [partition, text] of batches)
        await transaction.send({ topic, partition }, Buffer.from(text, 'base64'));
    } catch (error) {
      // If this fails too, the next writer aborts it.
      await transaction.abort().catch(() => {});
      throw error;
    }
    return transaction;
  }

  async #complete(prepared: Prepared): Promise<boolean> {
    const { transaction, commit } = prepared;
    const isCommitted = await new Transaction(this.#client, transaction).commit();
    const changes: Entry[] = [['prepared', null], ...(isCommitted ? this.#store.entriesOf(commit) : [])];
    return (await this.#store.values.swap(commit.name, [['prepared', prepared]], changes)) && isCommitted;
  }
}
