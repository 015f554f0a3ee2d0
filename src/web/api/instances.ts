/** Optional lifecycle members of an instance. */
interface Instance {
  /** True while background work continues without a connected client. */
  readonly isBusy?: boolean;
  /** True while background work changes the cluster; the instance must not be evicted then. */
  readonly isChanging?: boolean;
  close?(): void | Promise<void>;
}

/** State that belongs to the process or to a user: one instance for each factory, created at its first use. */
export class Instances<Owner> {
  readonly #owner: () => Owner;
  readonly #all = new Map<(owner: Owner) => object, Instance>();

  constructor(owner: () => Owner) {
    this.#owner = owner;
  }

  get isBusy(): boolean {
    return [...this.#all.values()].some(({ isBusy }) => isBusy === true);
  }

  get isChanging(): boolean {
    return [...this.#all.values()].some(({ isChanging }) => isChanging === true);
  }

  /** `create` is the key, so it must be the same function each time. */
  get<Value extends object>(create: (owner: Owner) => Value): Value {
    const value = (this.#all.get(create) as Value | undefined) ?? create(this.#owner());
    this.#all.set(create, value);
    return value;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#all.values()].map((instance) => instance.close?.()));
  }
}
