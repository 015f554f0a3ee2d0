import type { Uuid } from '../../base/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { parseTopicKey } from '../../tiering/index.ts';
import { parseSourceAddress } from './source-address.ts';

/** Maximum number of open stores of other clusters; beyond it, the one opened first is closed. */
const STORES_MAX = 32;

/** The stores of other clusters whose topics are attached here. */
export class AttachedSources {
  readonly #openStore: (url: string) => Promise<ObjectStore>;
  readonly #stores = new Map<string, Promise<ObjectStore>>();
  #metadata: Metadata | undefined;
  /** Store URLs by source topic id. Reset to undefined when topics change. */
  #addresses: Map<Uuid, string> | undefined;
  #stopListening: (() => void) | undefined;

  constructor(openStore: (url: string) => Promise<ObjectStore>) {
    this.#openStore = openStore;
  }

  /** Starts following the metadata. Until then, the keys of attached topics cannot be resolved. */
  follow(metadata: Metadata): void {
    this.#metadata = metadata;
    this.#stopListening = metadata.onChange(({ kind }) => {
      if (kind === 'topic-created' || kind === 'topic-deleted' || kind === 'replaced') this.#addresses = undefined;
    });
  }

  /** Rejects with ObjectStoreError. */
  open(url: string): Promise<ObjectStore> {
    const present = this.#stores.get(url);
    if (present !== undefined) return present;
    const opening = this.#openStore(url);
    this.#stores.set(url, opening);
    opening.catch(() => this.#stores.delete(url));
    const [oldest] = this.#stores.keys();
    if (this.#stores.size > STORES_MAX && oldest !== undefined) void this.#close(oldest);
    return opening;
  }

  /** The URL of the store from which another cluster's topic is attached. */
  addressOf(topicId: Uuid): string | undefined {
    this.#addresses ??= this.#findAddresses();
    return this.#addresses.get(topicId);
  }

  /** Wraps `own` so that segments of attached topics are read from their source stores. */
  routed(own: ObjectStore): ObjectStore {
    return {
      description: own.description,
      get: async (key, range, signal) => {
        const topic = parseTopicKey(key);
        const url = topic && this.addressOf(topic.topicId);
        return (url === undefined ? own : await this.open(url)).get(key, range, signal);
      },
      put: (key, body, signal) => own.put(key, body, signal),
      upload: (key, sizeBytes, parts, signal) => own.upload(key, sizeBytes, parts, signal),
      list: (prefix, after) => own.list(prefix, after),
      remove: (keys) => own.remove(keys),
      copy: (from, to) => own.copy(from, to),
      close: () => own.close(),
    };
  }

  async close(): Promise<void> {
    this.#stopListening?.();
    await Promise.all([...this.#stores.keys()].map((url) => this.#close(url)));
  }

  async #close(url: string): Promise<void> {
    const store = this.#stores.get(url);
    this.#stores.delete(url);
    await store?.then((each) => each.close()).catch(() => {});
  }

  #findAddresses(): Map<Uuid, string> {
    const addresses = new Map<Uuid, string>();
    for (const { configs } of this.#metadata?.state.topics() ?? []) {
      const source = parseSourceAddress(configs.get('remote.source') ?? '');
      if (source !== undefined) addresses.set(source.topicId, source.url);
    }
    return addresses;
  }
}
