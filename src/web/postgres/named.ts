import { stateError } from '../sql/index.ts';

/** The prepared statements or the portals of a connection, within limits on their number and size. */
export class Named<Item extends { readonly size: number; close?(): Promise<void> }> {
  readonly #items = new Map<string, Item>();
  readonly #kind: Kind;

  constructor(kind: Kind) {
    this.#kind = kind;
  }

  /** Throws SqlError. */
  get(name: string): Item {
    const item = this.#items.get(name);
    if (item === undefined) throw stateError(this.#kind.missing, `${this.#kind.noun} "${name}" does not exist`);
    return item;
  }

  /** The item without a name replaces the last one. Throws SqlError. */
  async add(name: string, item: Item): Promise<void> {
    const { noun, duplicate, countMax, bytesMax } = this.#kind;
    if (name === '') await this.remove(name);
    if (this.#items.has(name)) throw stateError(duplicate, `${noun} "${name}" already exists`);
    let bytes = name.length + item.size;
    for (const [other, { size }] of this.#items) bytes += other.length + size;
    if (name !== '' && (this.#items.size >= countMax || bytes > bytesMax))
      throw stateError('54000', `a connection may have ${countMax} ${noun}s with ${bytesMax >> 20} MB`, 'close some');
    this.#items.set(name, item);
  }

  async remove(name: string): Promise<void> {
    const item = this.#items.get(name);
    this.#items.delete(name);
    await item?.close?.();
  }

  async removeAll(isKept: (item: Item) => boolean = () => false): Promise<void> {
    for (const [name, item] of this.#items) if (!isKept(item)) await this.remove(name);
  }
}

interface Kind {
  readonly noun: string;
  /** The SQLSTATEs for a name that is unknown, and for one that is taken. */
  readonly missing: string;
  readonly duplicate: string;
  readonly countMax: number;
  readonly bytesMax: number;
}

const BYTES_MAX = 4 * 1024 * 1024;

export const STATEMENTS: Kind = {
  noun: 'prepared statement',
  missing: '26000',
  duplicate: '42P05',
  countMax: 2_000,
  bytesMax: BYTES_MAX,
};
export const PORTALS: Kind = {
  noun: 'portal',
  missing: '34000',
  duplicate: '42P03',
  countMax: 32,
  bytesMax: BYTES_MAX,
};
