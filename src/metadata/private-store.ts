import type { PrivateResource } from './private-resources.ts';
import type { Controller, MetadataView } from './types.ts';

export interface PrivateStoreServices {
  readonly metadata: Pick<MetadataView, 'dynamicConfigs' | 'configuredResources'>;
  readonly controller: Pick<Controller, 'alterConfigs'>;
}

/** Values by key; null stands for none. */
type Entries<Value> = Iterable<readonly [key: string, value: Value | null]>;
type Texts = ReadonlyMap<string, string>;

interface Codec<Value> {
  read(text: string): Value;
  write(value: Value): string;
}

/**
 * The resources of one private type, each with values by key. Reads use this node's metadata, which may be behind.
 * A write is atomic, resolves when this node has applied it, and rejects with ApiError.
 */
export class PrivateStore<Value> {
  readonly #type: PrivateResource;
  readonly #services: PrivateStoreServices;
  readonly #codec: Codec<Value>;
  /** The metadata replaces a resource's map on each change, so the map can serve as a key. */
  readonly #parsed = new WeakMap<Texts, Map<string, Value>>();

  private constructor(type: PrivateResource, services: PrivateStoreServices, codec: Codec<Value>) {
    this.#type = type;
    this.#services = services;
    this.#codec = codec;
  }

  static ofText(type: PrivateResource, services: PrivateStoreServices): PrivateStore<string> {
    return new PrivateStore(type, services, { read: String, write: String });
  }

  static ofJson<Value>(type: PrivateResource, services: PrivateStoreServices): PrivateStore<Value> {
    return new PrivateStore<Value>(type, services, { read: JSON.parse, write: JSON.stringify });
  }

  /** The resources that have any value. */
  names(): readonly string[] {
    return this.#services.metadata.configuredResources(this.#type);
  }

  /** An immutable snapshot of a resource as it is stored, in the order in which its keys were added. */
  texts(name: string): Texts {
    return this.#services.metadata.dynamicConfigs(this.#type, name);
  }

  /** Returns the same object until the resource changes. */
  get(name: string, key: string): Value | undefined {
    const texts = this.texts(name);
    const text = texts.get(key);
    if (text === undefined) return undefined;
    if (!this.#parsed.has(texts)) this.#parsed.set(texts, new Map());
    const parsed = this.#parsed.get(texts)!;
    if (!parsed.has(key)) parsed.set(key, this.#codec.read(text));
    return parsed.get(key);
  }

  /** Sets or deletes values, and keeps the others. */
  put(name: string, changes: Entries<Value>, { validateOnly = false } = {}): Promise<unknown> {
    return this.#services.controller.alterConfigs(this.#type, name, this.#encode(changes), { validateOnly });
  }

  /** Like `put`, but changes nothing and resolves to false unless the controller has the `expected` values. */
  swap(name: string, expected: Entries<Value>, changes: Entries<Value>): Promise<boolean> {
    const options = { validateOnly: false, basis: this.#encode(expected) };
    return this.#services.controller.alterConfigs(this.#type, name, this.#encode(changes), options);
  }

  #encode(entries: Entries<Value>): Map<string, string | null> {
    return new Map(Array.from(entries, ([key, value]) => [key, value === null ? null : this.#codec.write(value)]));
  }
}
