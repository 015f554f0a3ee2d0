import {
  type CoordinatorContext,
  type CoordinatorDefinition,
  CoordinatorRuntime,
  type TransactionalProducer,
} from '../../../src/coordinator/runtime/index.ts';
import { CodecError, ErrorCode } from '../../../src/protocol/index.ts';
import { FakeNode } from './fake-node.ts';

const TOPIC = '__registry';

interface Entry {
  readonly key: string;
  readonly value: string | null;
}

/** The smallest coordinator: it stores a text for each key, at once or in a transaction. */
export class Registry {
  readonly context: CoordinatorContext<Entry>;
  readonly values = new Map<string, string>();
  /** What transactions have written, by producer id and epoch. It counts when its transaction is committed. */
  readonly pending = new Map<string, Entry[]>();
  unloadedWith: number | undefined;

  constructor(context: CoordinatorContext<Entry>) {
    this.context = context;
  }

  set(key: string, value: string, reply: (errorCode: number) => void): void {
    this.apply({ key, value });
    this.context.persist([{ key, value }], reply, true);
  }

  setInTransaction(producer: TransactionalProducer, entries: readonly Entry[], reply: (errorCode: number) => void) {
    this.context.persistInTransaction(producer, entries, (errorCode) => {
      if (errorCode === ErrorCode.NONE) for (const entry of entries) this.apply(entry, producer);
      reply(errorCode);
    });
  }

  endTransaction(producer: TransactionalProducer, committed: boolean, reply: (errorCode: number) => void): void {
    this.context.persistTransactionEnd({ ...producer, committed, coordinatorEpoch: 3 }, (errorCode) => {
      if (errorCode === ErrorCode.NONE) this.applyEnd(producer, committed);
      reply(errorCode);
    });
  }

  apply(entry: Entry, transaction?: TransactionalProducer): void {
    if (transaction !== undefined) {
      const name = nameOf(transaction);
      this.pending.set(name, [...(this.pending.get(name) ?? []), entry]);
    } else if (entry.value === null) this.values.delete(entry.key);
    else this.values.set(entry.key, entry.value);
  }

  applyEnd(producer: TransactionalProducer, committed: boolean): void {
    const entries = this.pending.get(nameOf(producer)) ?? [];
    this.pending.delete(nameOf(producer));
    if (committed) for (const entry of entries) this.apply(entry);
  }
}

function nameOf({ producerId, producerEpoch }: TransactionalProducer): string {
  return `${producerId}/${producerEpoch}`;
}

/** A node with a runtime for registries. */
export class RegistryNode extends FakeNode {
  runtime: CoordinatorRuntime<Registry, Entry>;
  readonly #extensions: Partial<CoordinatorDefinition<Registry, Entry>>;

  private constructor(extensions: Partial<CoordinatorDefinition<Registry, Entry>>) {
    super(TOPIC, 2);
    this.#extensions = extensions;
    this.runtime = this.#newRuntime();
  }

  /** Starts a node on which the topic of the registries exists. */
  static async start(extensions: Partial<CoordinatorDefinition<Registry, Entry>> = {}): Promise<RegistryNode> {
    const node = new RegistryNode(extensions);
    await node.runtime.find('any');
    return node;
  }

  restart(): void {
    this.runtime.stop();
    this.runtime = this.#newRuntime();
  }

  #newRuntime(): CoordinatorRuntime<Registry, Entry> {
    const definition: CoordinatorDefinition<Registry, Entry> = {
      name: 'registry',
      topic: TOPIC,
      contents: 'entries',
      subjectOf: ({ key }) => `the key ${key}`,
      codec: {
        encode: ({ key, value }) => ({ key: Buffer.from(key), value: value === null ? null : Buffer.from(value) }),
        decode: (key, value) => {
          if (value?.toString() === 'damaged') throw new CodecError('a damaged value');
          return { key: key.toString(), value: value === null ? null : value.toString() };
        },
      },
      newTopic: () => ({
        name: TOPIC,
        numPartitions: -1,
        replicationFactor: -1,
        assignments: new Map(),
        configs: new Map(),
      }),
      appendTimeoutMs: () => 5_000,
      newCore: (context) => new Registry(context),
      replay: (registry, entry, transaction) => registry.apply(entry, transaction),
      replayTransactionEnd: (registry, end) => registry.applyEnd(end, end.committed),
      onUnloaded: (registry, errorCode) => {
        registry.unloadedWith = errorCode;
      },
      ...this.#extensions,
    };
    const runtime = new CoordinatorRuntime(definition, this.runtimeOptions());
    runtime.start();
    return runtime;
  }
}
