import type { BufferPool } from '../../base/index.ts';
import type { AppendOptions } from '../../log/index.ts';
import type { Entry, Index } from '../../raft/index.ts';

/** Memory of received entries that the Raft node may still use. */
interface Borrowed {
  readonly lastIndex: Index;
  readonly release: () => void;
}

/**
 * The memory of entries received from a leader. If it comes from the pool, the log keeps it and says when it can be
 * reused. Smaller entries are copied by the log, so that they do not keep a larger buffer; their memory is released
 * when the Raft node no longer uses them, which is when they are durable.
 */
export class ReceivedMemory {
  readonly #pool: BufferPool;
  readonly #borrowed: Borrowed[] = [];
  #incoming: readonly Entry[] | undefined;
  #release: (() => void) | undefined;
  /** Increased when the Raft node may use entries for longer than the log does. */
  #era = 0;

  constructor(pool: BufferPool) {
    this.#pool = pool;
  }

  /** Runs `take`, which appends the entries of a message to the log. */
  whileAppending(entries: readonly Entry[], release: (() => void) | undefined, take: () => void): void {
    this.#incoming = entries;
    this.#release = release;
    take();
    this.#incoming = undefined;
    if (this.#release !== undefined) {
      this.#borrowed.push({ lastIndex: entries[entries.length - 1]!.index, release: this.#release });
    }
    this.#release = undefined;
  }

  /**
   * Options for the append of `added`: the log keeps the memory if these are all entries of the current message, and
   * large enough for the pool. Undefined: the log copies them.
   */
  takeOwnership(added: readonly Entry[]): AppendOptions | undefined {
    const incoming = this.#incoming;
    const release = this.#release;
    if (incoming === undefined || release === undefined || added.length === 0) return undefined;
    if (added.length !== incoming.length || added[0]!.data !== incoming[0]!.data) return undefined;
    let sizeBytes = 0;
    for (const { data } of added) sizeBytes += data.length;
    if (!this.#pool.holds(sizeBytes)) return undefined;
    this.#release = undefined;
    const era = this.#era;
    const onReleased = (): void => {
      if (era === this.#era) release();
    };
    return { owned: true, onReleased };
  }

  /** Releases the entries up to `index`: they are durable, and the Raft node no longer uses them. */
  durable(index: Index): void {
    while (this.#borrowed.length > 0 && this.#borrowed[0]!.lastIndex <= index) this.#borrowed.shift()!.release();
  }

  /** Leaves the memory in use to the garbage collector: the Raft node may use it for longer than the log does. */
  detach(): void {
    this.#era++;
    this.#borrowed.length = 0;
  }
}
