// A link records the ACLs and quotas that it has added to this cluster. It removes only those, since all others belong
// to the operators here. A record is written before its subject, and removed after it.
import { type AclRule, aclKey, entityName, type QuotaEntity } from '../../security/index.ts';
import type { Sides } from './sides.ts';

const KEY_PREFIX = 'copied:';
/** Limits the size of a change of the metadata. */
const RECORDS_AT_ONCE = 500;

export interface Quota {
  readonly entity: QuotaEntity;
  readonly name: string;
  readonly value: number;
}

export function quotaKey({ entity, name }: Quota): string {
  return JSON.stringify([entityName(entity), name]);
}

export function isCopiedKey(key: string): boolean {
  return key.startsWith(KEY_PREFIX);
}

export const copiedAcls = (sides: Sides) => new Copied<AclRule>(sides, 'acl', aclKey);
export const copiedQuotas = (sides: Sides) => new Copied<Quota>(sides, 'quota', quotaKey);

class Copied<Item> {
  readonly #sides: Sides;
  readonly #prefix: string;
  readonly #keyOf: (item: Item) => string;

  constructor(sides: Sides, kind: string, keyOf: (item: Item) => string) {
    this.#sides = sides;
    this.#prefix = `${KEY_PREFIX}${kind}:`;
    this.#keyOf = keyOf;
  }

  all(): Item[] {
    const { store, link } = this.#sides;
    return [...store.values(link.name)].flatMap(([key, text]) =>
      key.startsWith(this.#prefix) ? [JSON.parse(text)] : [],
    );
  }

  record(items: readonly Item[]): Promise<void> {
    return this.#write(items, (item) => JSON.stringify(item));
  }

  forget(items: readonly Item[]): Promise<void> {
    return this.#write(items, () => null);
  }

  async #write(items: readonly Item[], textOf: (item: Item) => string | null): Promise<void> {
    const { store, link } = this.#sides;
    const changes = items.map((item) => [this.#prefix + this.#keyOf(item), textOf(item)] as const);
    for (let at = 0; at < changes.length; at += RECORDS_AT_ONCE)
      if (!(await store.setValues(link.name, changes.slice(at, at + RECORDS_AT_ONCE))))
        throw new Error('the link was changed meanwhile');
  }
}
